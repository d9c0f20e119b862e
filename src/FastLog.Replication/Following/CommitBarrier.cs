using FastLog.Protocol;
using FastLog.Records;
using FastLog.Replication.Partitions;

namespace FastLog.Replication;

/// <summary>
/// Waits until what one answer brought for many partitions is on the disk, or its partition has failed. Whoever waits
/// goes on upon the thread that committed last: it is to be quick and not to wait for a disk.
/// </summary>
/// <param name="background">Tells whoever waits.</param>
internal sealed class CommitBarrier(BackgroundWork background) : IOffsetWaiter
{
    private readonly TaskCompletionSource _done = new();

    // One for the caller, who may still be adding.
    private int _pending = 1;

    /// <summary>One more partition must be durable up to an offset.</summary>
    public void Add(IFollower follower, long endOffset)
    {
        Interlocked.Increment(ref _pending);
        if (!follower.TryWaitForDurable(this, endOffset))
        {
            CountDown();
        }
    }

    /// <summary>Completes when all that was added is; to be called once.</summary>
    public Task WhenCommitted()
    {
        CountDown();
        return _done.Task;
    }

    public void OnOffsetReached(Partition p) => CountDown();

    public void OnPartitionFailed(Partition p, ErrorCode error) => CountDown();

    private void CountDown()
    {
        if (Interlocked.Decrement(ref _pending) == 0)
        {
            background.Give(_done);
        }
    }
}
