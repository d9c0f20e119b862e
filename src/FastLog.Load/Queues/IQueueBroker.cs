namespace FastLog.Load.Queues;

/// <summary>A broker with one work queue, as <see cref="QueueLoad"/> drives it. Disposing closes its connections.
/// </summary>
internal interface IQueueBroker : IAsyncDisposable
{
    /// <summary>Creates the queue and connects the workers, each by itself.</summary>
    Task OpenAsync(CancellationToken cancellationToken);

    /// <summary>Adds records to the queue and waits until they are stored.</summary>
    Task AddAsync(IReadOnlyList<byte[]> values, CancellationToken cancellationToken);

    /// <summary>Lets one worker take and acknowledge records until <see cref="QueueTally.Ended"/>. It must take no
    /// record before this call or after it.</summary>
    Task WorkAsync(int worker, QueueTally tally);
}
