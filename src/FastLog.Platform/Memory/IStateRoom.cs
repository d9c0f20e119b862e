namespace FastLog.Platform.Memory;

/// <summary>The room that the sender of a request has for new state.</summary>
internal interface IStateRoom
{
    /// <summary>Takes room, unless the client is to be refused and to come again.</summary>
    /// <param name="kind">What is to be kept.</param>
    /// <param name="name">The topic, group or transactional id that it is kept for.</param>
    /// <param name="bytes">What it takes.</param>
    bool TryTake(StateKind kind, string name, long bytes);

    /// <summary>Takes room for a running client, which is never refused.</summary>
    /// <inheritdoc cref="TryTake" path="/param"/>
    void Take(StateKind kind, string name, long bytes);
}
