using FastLog.Platform;
using FastLog.Protocol;

namespace FastLog.Replication.Partitions;

/// <content>Requests off the hot paths that need the partition's disk, and are answered even if it hangs.</content>
public sealed partial class Partition
{
    // Clients wait longer, so they get what the other disks have answered.
    private const int DiskWaitMsMin = 4_000;

    /// <summary>Has a waiter called when the partition fails: at once if it has.</summary>
    /// <returns>Always true, since no count of downloads reaches the awaited one.</returns>
    public bool TryWaitForFailure(IOffsetWaiter w) => TryWaitForDownload(w, long.MaxValue);

    /// <summary>How many wait for a disk or a download; for tests.</summary>
    internal int ReadWaitersCount => Downloads.Waiters.Count;

    /// <summary>Has the disk do some work, and waits for as long as its queue moves.</summary>
    /// <param name="kind">Who waits.</param>
    /// <param name="timeoutMs">How long to wait even if nothing moves.</param>
    /// <param name="work">Is left out if the wait ends before it begins. Otherwise it may outlast the wait.</param>
    /// <returns>The work's answer, the partition's failure, or KAFKA_STORAGE_ERROR for a disk that hangs.</returns>
    private async Task<ErrorCode> AskDiskAsync(DiskClass kind, int timeoutMs, Func<ErrorCode> work)
    {
        var disk = Disk;
        if (disk.IsHanging(kind))
        {
            return ErrorCode.KafkaStorageError;
        }

        var request = new AwaitedDisk(work);
        TryWaitForFailure(request);
        var answered = Task.WhenAny(disk.RunAsync(kind, request.Run), request.GivenUp.Task).Unwrap();
        var patience = TimeSpan.FromMilliseconds(Math.Max(timeoutMs, DiskWaitMsMin));
        while (!answered.IsCompleted)
        {
            Task limited = answered.WaitAsync(patience, NodeEnvironment.Current.Time);
            await limited.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (request.HasBegun ? request.IsHanging : disk.IsHanging(kind))
            {
                request.GivenUp.TrySetResult(ErrorCode.KafkaStorageError);
            }
        }

        RemoveWaiter(request);
        return await answered.ConfigureAwait(false);
    }

    private sealed class AwaitedDisk(Func<ErrorCode> work) : IOffsetWaiter
    {
        private readonly TimeProvider _time = NodeEnvironment.Current.Time;
        private volatile QueueProgress.Ticket? _ticket;
        private long _beganAt;

        public TaskCompletionSource<ErrorCode> GivenUp { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool HasBegun => _ticket is not null;

        // Calls to the disk renew the ticket, so a long search that moves does not hang.
        public bool IsHanging => _ticket is { } ticket
            && _time.GetElapsedTime(Math.Max(_beganAt, ticket.Since)) >= DiskExecutor.HangingTime;

        public ErrorCode Run()
        {
            _beganAt = _time.GetTimestamp();
            _ticket = DiskAccess.Ticket;
            return GivenUp.Task.IsCompleted ? GivenUp.Task.Result : work();
        }

        public void OnOffsetReached(Partition p)
        {
        }

        public void OnPartitionFailed(Partition p, ErrorCode error) => GivenUp.TrySetResult(error);
    }
}
