namespace FastLog.Broker.Producers;

/// <summary>
/// The produces of one connection that cannot be appended yet: those that wait for a coordinator or the registry, and
/// all behind them. They ask side by side, and each appends when the one before it has. Only the read loop uses it.
/// </summary>
public sealed class ProduceLine
{
    // Each keeps a copy of its request, and no disk has counted those bytes yet.
    private const long BytesMax = 2 * 1024 * 1024;
    private const long ChargedBytesMin = 8 * 1024;

    private long _bytes;

    /// <summary>Completes when all that have joined are appended or refused. Whoever joins replaces it.</summary>
    public Task Last { get; set; } = Task.CompletedTask;

    public bool IsEmpty => Last.IsCompleted;

    /// <summary>Whether one of those in the line may wait for a coordinator.</summary>
    public bool HasTransactions { get; set; }

    /// <summary>How many have joined since the line was empty.</summary>
    public int JoinedCount { get; private set; }

    /// <summary>Whether the connection is to take no more requests until those in the line are finished.</summary>
    public bool IsFull => _bytes >= BytesMax;

    /// <summary>Counts a produce that is about to become <see cref="Last"/>.</summary>
    public void Join(long bytes)
    {
        (JoinedCount, _bytes) = IsEmpty ? (0, 0) : (JoinedCount, _bytes);
        JoinedCount++;
        _bytes += Math.Max(bytes, ChargedBytesMin);
    }
}
