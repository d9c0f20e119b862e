using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Replication.Partitions;

namespace FastLog.Replication;

/// <summary>
/// Waits until what one answer brought for many partitions is on the disk, or its partition has failed. Its fetcher
/// uses it again once it <see cref="IsCommitted"/>.
/// </summary>
/// <param name="onCommitted">Called upon the thread that committed last: it must be quick and wait for no disk.</param>
internal sealed class CommitBarrier(Action onCommitted) : IOffsetWaiter
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _done;
    private QueueProgress.Ticket? _ticket;
    private volatile bool _isCommitted;

    // One for the caller, who may still be adding.
    private int _pending = 1;

    public bool IsCommitted => _isCommitted;

    /// <summary>Makes it ready for another answer.</summary>
    public void Reset() => (_pending, _isCommitted) = (1, false);

    /// <summary>One more partition must be durable up to an offset.</summary>
    public void Add(IFollower follower, long endOffset)
    {
        Interlocked.Increment(ref _pending);
        if (!follower.TryWaitForDurable(this, endOffset))
        {
            Interlocked.Decrement(ref _pending);
        }
    }

    /// <summary>Nothing more is added.</summary>
    /// <param name="ticket">Shows health how old the answer is. The barrier disposes it with the commit.</param>
    /// <returns>False if all is committed already: nobody will be called.</returns>
    public bool TryWait(QueueProgress.Ticket? ticket)
    {
        _ticket = ticket;
        return !TryEnd();
    }

    /// <summary>For the rare work that follows the commit. It goes on upon the thread that committed last.</summary>
    public Task WhenCommitted()
    {
        lock (_lock)
        {
            return _isCommitted ? Task.CompletedTask : (_done ??= new()).Task;
        }
    }

    public void OnOffsetReached(Partition p) => CountDown();

    public void OnPartitionFailed(Partition p, ErrorCode error) => CountDown();

    private void CountDown()
    {
        if (TryEnd())
        {
            onCommitted();
        }
    }

    private bool TryEnd()
    {
        if (Interlocked.Decrement(ref _pending) > 0)
        {
            return false;
        }

        _ticket?.Dispose();
        TaskCompletionSource? done;
        lock (_lock)
        {
            (done, _done, _ticket) = (_done, null, null);
            _isCommitted = true;
        }

        done?.SetResult();
        return true;
    }
}
