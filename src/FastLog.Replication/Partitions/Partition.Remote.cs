using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Storage;
using FastLog.Tiering.Reading;

namespace FastLog.Replication.Partitions;

/// <content>Records that this broker's disk has no more, and the object store has.</content>
public sealed partial class Partition : IUploadSource
{
    /// <summary>What <see cref="FindOffset"/> answers while it needs a download.</summary>
    public const ErrorCode AwaitsDownload = ErrorCode.ReplicaNotAvailable;

    private DownloadNews? _downloads;

    // Made at the first need: most partitions never download.
    private DownloadNews Downloads => Volatile.Read(ref _downloads)
        ?? Interlocked.CompareExchange(ref _downloads, new DownloadNews(this), null)
        ?? _downloads!;

    /// <summary>Waits until a download has ended since a read that found nothing for lack of it.</summary>
    /// <param name="w">Called once, unless false is returned.</param>
    /// <param name="download">The read's <see cref="LogRead.AwaitedDownload"/>.</param>
    /// <returns>False if one has already: nothing was registered and nobody will be called.</returns>
    public bool TryWaitForDownload(IOffsetWaiter w, long download)
    {
        ref var waiters = ref Downloads.Waiters;
        if (Failure is not ErrorCode.None and var failure)
        {
            waiters.Fail(failure);
        }

        return waiters.TryAdd(w, download);
    }

    /// <summary><see cref="FindOffset"/> for any thread, which awaits the disk and downloads.</summary>
    /// <param name="timestampMs">The time, or one of <see cref="OffsetQueries"/>.</param>
    /// <param name="isolation">How far the reader sees.</param>
    /// <param name="timeoutMs">How long to wait; 0 for <c>remote.list.offsets.request.timeout.ms</c>.</param>
    public async ValueTask<(ErrorCode Error, TimestampedOffset Found)> FindOffsetAsync(
        long timestampMs, ReadIsolation isolation, int timeoutMs = 0)
    {
        long? endMs = null;
        while (true)
        {
            var download = Volatile.Read(ref _downloads)?.Next ?? 1;
            var (error, found) = await FindOffsetOnceAsync(timestampMs, isolation).ConfigureAwait(false);
            if (error != AwaitsDownload)
            {
                return (error, found);
            }

            var context = Replica.Tiering!.Context;
            endMs ??= context.NowMs
                + (timeoutMs > 0 ? timeoutMs : Math.Min(Replica.Tiering.Config.ListOffsetsTimeoutMs, int.MaxValue));
            var (wait, leftMs) = (new AwaitedDownload(context.Background), endMs.Value - context.NowMs);
            if (leftMs <= 0 || Failure != ErrorCode.None)
            {
                return (Failure == ErrorCode.None ? ErrorCode.RequestTimedOut : Failure, found);
            }

            if (TryWaitForDownload(wait, download))
            {
                await wait.Done.Task.WaitAsync(TimeSpan.FromMilliseconds(leftMs), context.Time)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                RemoveWaiter(wait);
            }
        }
    }

    /// <summary><see cref="DeleteRecordsBefore"/> on both tiers. Of a tiered topic the controller keeps the start. A
    /// timeout gives a slow disk more time.</summary>
    /// <returns>None, or why the records are not deleted for certain.</returns>
    public Task<ErrorCode> DeleteRecordsAsync(long offset, int timeoutMs = 0) =>
        WhyNotDeleted(offset) is not ErrorCode.None and var why
            ? Task.FromResult(why)
            : RaiseStartAsync(offset, timeoutMs);

    /// <summary>The same whatever the topic's policy is, for an offset up to the high watermark.</summary>
    internal async Task<ErrorCode> RaiseStartAsync(long offset, int timeoutMs = 0)
    {
        if (Replica is { Remote: { } remote, Tiering: not null } && offset > remote.StartOffset)
        {
            try
            {
                await RaiseRemoteStartAsync(LeaderEpoch, remote.Folder, offset, CancellationToken.None)
                    .ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is IOException or TimeoutException)
            {
                return failure is IOException ? ErrorCode.NotLeaderOrFollower : ErrorCode.RequestTimedOut;
            }
        }

        return await AskDiskAsync(DiskClass.Maintenance, timeoutMs, () => RaiseLocalStart(offset))
            .ConfigureAwait(false);
    }

    /// <summary>Has the controller delete the records of a tiered partition below an offset, on both tiers.</summary>
    private Task RaiseRemoteStartAsync(
        int leaderEpoch, RemoteFolder folder, long offset, CancellationToken cancellation) =>
        Replica.Tiering!.RecordAsync(
            RemoteRecords.Of(Replica.TopicId, folder, Index, offset, [], [])
                .WithDeletedEpoch(Replica.EpochOf(offset - 1)),
            leaderEpoch,
            () => Replica.Remote is not { } remote || remote.Folder != folder || remote.StartOffset >= offset
                || Failure != ErrorCode.None,
            epochFloor: -1,
            cancellation);

    Task IUploadSource.RaiseRemoteStartAsync(
        int leaderEpoch, RemoteFolder folder, long offset, CancellationToken cancellation) =>
        RaiseRemoteStartAsync(leaderEpoch, folder, offset, cancellation);

    // Only a search by time reads files.
    private async ValueTask<(ErrorCode Error, TimestampedOffset Found)> FindOffsetOnceAsync(
        long timestampMs, ReadIsolation isolation)
    {
        var found = TimestampedOffset.None;
        var error = timestampMs is >= 0 or OffsetQueries.MaxTimestamp
            ? await AskDiskAsync(DiskClass.Consumer, timeoutMs: 0, Find).ConfigureAwait(false)
            : Find();
        return (error, error == ErrorCode.None ? found : TimestampedOffset.None);

        ErrorCode Find() => FindOffset(timestampMs, isolation, out found);
    }

    private LogRead ReadTiered(long offset, int bytesMax, ReadIsolation isolation, bool atLeastOneBatch)
    {
        var mayBeReplaced = ReplicasCount > 1 && Replica.MayBeReplaced(offset);
        if ((IsLeading && Replica.MayAdopt(offset)) || (mayBeReplaced && isolation != ReadIsolation.Follower))
        {
            return new LogRead(ErrorCode.NotLeaderOrFollower, EndOffsetFor(isolation));
        }

        // The local start first: all that the disk has let go of by then is in the store that is seen after.
        var (localStart, remote, end) = (Log.LogStartOffset, Replica.Remote, EndOffsetFor(isolation));
        if (remote is not null && offset < Replica.StartOffsetOf(localStart, remote))
        {
            var isMoved = isolation == ReadIsolation.Follower && offset < remote.EndOffset;
            return new LogRead(isMoved ? ErrorCode.OffsetMovedToTieredStorage : ErrorCode.OffsetOutOfRange, end);
        }

        if (offset >= localStart || remote is null)
        {
            var local = ReadLog(offset, bytesMax, isolation, atLeastOneBatch);
            var isOvertaken = local.Error == ErrorCode.OffsetOutOfRange && Log.LogStartOffset > localStart;
            return isOvertaken ? ReadTiered(offset, bytesMax, isolation, atLeastOneBatch) : local;
        }

        if (offset >= remote.EndOffset && Log.HasUntieredStart)
        {
            // The partition's start is about to move. Until then nobody skips these records unawares.
            return new LogRead(ErrorCode.NotLeaderOrFollower, end);
        }

        if (isolation == ReadIsolation.Follower || Replica.Tiering is not { } tiering)
        {
            return new LogRead(
                isolation != ReadIsolation.Follower ? ErrorCode.KafkaStorageError
                : offset < remote.EndOffset ? ErrorCode.OffsetMovedToTieredStorage
                : ErrorCode.OffsetOutOfRange,
                end);
        }

        var download = Downloads.Next;
        var read = tiering.Reader.Read(new(remote, Index, Downloads), offset, bytesMax, end, atLeastOneBatch);
        return read.Status switch
        {
            RemoteStatus.Found => new LogRead(
                isolation == ReadIsolation.ReadCommitted ? read : read with { Aborted = null },
                end,
                tiering.Options.SendsFromCache),
            RemoteStatus.Pending => new LogRead(ErrorCode.None, end) { AwaitedDownload = download },
            RemoteStatus.Damaged => new LogRead(ErrorCode.KafkaStorageError, end),
            _ => ReadTiered(Math.Max(localStart, remote.EndOffset), bytesMax, isolation, atLeastOneBatch),
        };
    }

    // The disk first: what it lets go of meanwhile is in the store that is seen after.
    private ErrorCode FindTieredTime(long timestampMs, out TimestampedOffset found)
    {
        found = Log.OffsetForTimestamp(timestampMs, LogStartOffset);
        var localStart = Log.LogStartOffset;
        if (Replica.Remote is not { } remote || !remote.Segments
            .TakeWhile(segment => segment.FirstOffset < localStart)
            .Any(segment => segment.MaxTimestampMs >= timestampMs))
        {
            return ErrorCode.None;
        }

        var older = TimestampedOffset.None;
        var status = Replica.Tiering?.Reader.FindTime(new(remote, Index, Downloads), timestampMs, out older)
            ?? RemoteStatus.Damaged;
        found = status == RemoteStatus.Beyond ? found : older;
        return status switch
        {
            RemoteStatus.Pending => AwaitsDownload,
            RemoteStatus.Damaged => ErrorCode.KafkaStorageError,
            _ => ErrorCode.None,
        };
    }

    /// <summary>Counts the ends of downloads, so that readers wait for the next one as they do for an offset.</summary>
    private sealed class DownloadNews(Partition partition) : IDownloadWaiter
    {
        private long _count;

        private OffsetWaiters _waiters = new(partition);

        public ref OffsetWaiters Waiters => ref _waiters;

        public long Next => Volatile.Read(ref _count) + 1;

        public void OnDownloaded() => Waiters.Advance(Interlocked.Increment(ref _count));
    }

    private sealed class AwaitedDownload(BackgroundWork background) : IOffsetWaiter
    {
        public TaskCompletionSource Done { get; } = background.NewSignal();

        public void OnOffsetReached(Partition p) => background.Give(Done);

        public void OnPartitionFailed(Partition p, ErrorCode error) => background.Give(Done);
    }
}
