using FastLog.Protocol;

namespace FastLog.Replication.Partitions;

/// <summary>
/// One advancing offset of a partition, such as its high watermark, and those who wait for it. It lies within its
/// owner, in a field that must not be read-only. So an offset that nobody has ever waited for, as most are, moves
/// without a look at another object. <see cref="WaiterLine"/> has the rules for waiters.
/// </summary>
internal struct OffsetWaiters(Partition partition)
{
    private long _reached = -1;
    private volatile WaiterLine? _line;

    /// <summary>How many are waiting.</summary>
    public readonly int Count => _line?.Count ?? 0;

    /// <summary>Whether anybody has ever waited here.</summary>
    public readonly bool WasUsed => _line is not null;

    private WaiterLine Line => _line ?? Interlocked.CompareExchange(ref _line, new(partition), null) ?? _line;

    /// <inheritdoc cref="WaiterLine.TryAdd"/>
    public bool TryAdd(IOffsetWaiter waiter, long endOffset) => Line.TryAdd(waiter, endOffset, ref _reached);

    /// <inheritdoc cref="WaiterLine.Remove"/>
    public readonly int Remove(IOffsetWaiter waiter) => _line?.Remove(waiter) ?? 0;

    /// <summary>The offset has moved: calls everyone who waited for it or for less. If another thread is calling
    /// waiters, it makes these calls too.</summary>
    public void Advance(long reached)
    {
        Raise(ref _reached, reached);
        _line?.CallReached(ref _reached);
    }

    /// <summary>The same, but it returns only when the calls are made.</summary>
    public void AdvanceInTurn(long reached)
    {
        Raise(ref _reached, reached);
        if (_line is { } line)
        {
            lock (line)
            {
                line.CallReached(ref _reached);
            }
        }
    }

    /// <inheritdoc cref="WaiterLine.Fail"/>
    public void Fail(ErrorCode error) => Line.Fail(error, ref _reached);

    /// <inheritdoc cref="WaiterLine.Dismiss"/>
    public readonly void Dismiss(Func<IOffsetWaiter, bool> isConcerned, ErrorCode error) =>
        _line?.Dismiss(isConcerned, error);

    /// <summary>Moves an offset forward, and never back, whatever other threads do.</summary>
    public static void Raise(ref long offset, long reached)
    {
        for (var known = Volatile.Read(ref offset); known < reached; known = Volatile.Read(ref offset))
        {
            Interlocked.CompareExchange(ref offset, reached, known);
        }
    }
}
