namespace FastLog.Platform.Memory;

/// <summary>The room that the sender of a request has for new state.</summary>
public interface IStateRoom
{
    /// <summary>Takes room, unless the client is to be refused and to come again.</summary>
    /// <param name="kind">What is to be kept.</param>
    /// <param name="name">The topic, group or transactional id that it is kept for.</param>
    /// <param name="bytes">What it takes.</param>
    /// <param name="isRunning">Whether it is for a further partition of a known group or session. That gets more room
    /// than a newcomer.</param>
    bool TryTake(StateKind kind, string name, long bytes, bool isRunning = false);
}
