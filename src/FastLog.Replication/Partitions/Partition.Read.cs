using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Storage;
using FastLog.Storage.Segments;
using FastLog.Tiering;

namespace FastLog.Replication.Partitions;

/// <content>Reading: how far each kind of reader sees, the records up to there, and questions about offsets.</content>
public sealed partial class Partition
{
    // Kept from fetch to fetch: nearly always it stays empty.
    [ThreadStatic]
    private static List<AbortedTransaction>? _aborted;

    /// <summary>Below this offset compaction may have removed tombstones and markers.</summary>
    public long TombstonesGoneBelow => Log.Compaction.TombstonesGoneBelow;

    /// <summary>The offset up to which a reader sees records now.</summary>
    public long EndOffsetFor(ReadIsolation isolation) => isolation switch
    {
        ReadIsolation.ReadCommitted => LastStableOffset,
        ReadIsolation.Follower when Followers is not null => Log.LogEndOffset,
        ReadIsolation.LogEnd => Log.LogEndOffset,
        _ => HighWatermark,
    };

    /// <summary>Finds whole batches from the one that holds an offset on; with <c>atLeastOneBatch</c> the first one
    /// comes even if it is larger than wanted. Allocates only to name aborted transactions. May wait for the
    /// disk.</summary>
    public LogRead Read(long offset, int bytesMax, ReadIsolation isolation, bool atLeastOneBatch)
    {
        var read = Replica.Remote is null
            ? ReadLog(offset, bytesMax, isolation, atLeastOneBatch)
            : ReadTiered(offset, bytesMax, isolation, atLeastOneBatch);

        // The log of a deleted topic may close under a read, and nothing is wrong with the disk then.
        if (read.Error == ErrorCode.KafkaStorageError && Failure is not ErrorCode.None and var failure)
        {
            return new LogRead(failure, read.EndOffset);
        }

        return read.IsDamaged && Replica.MayBeRepaired
            ? read with { IsUnderRepair = true }
            : read;
    }

    /// <summary>A <see cref="Read"/> for a connection that cannot send from files: old batches are read once, for
    /// their check and their send.</summary>
    public LogRead ReadToMemory(long offset, int bytesMax, ReadIsolation isolation, bool atLeastOneBatch)
    {
        var kept = MayReadFromDisk(offset, bytesMax, isolation)
            ? Log.Load(offset, bytesMax, EndOffsetFor(isolation), atLeastOneBatch)
            : null;
        var read = Read(offset, bytesMax, isolation, atLeastOneBatch);
        return kept is null ? read : read.From(kept);
    }

    /// <summary>Whether <see cref="Read"/> may have to wait for this broker's disk.</summary>
    public bool MayReadFromDisk(long offset, int bytesMax, ReadIsolation isolation) =>
        offset < EndOffsetFor(isolation) && Log.MayReadFromDisk(offset, bytesMax);

    /// <summary>Waits until a consumer or a follower sees beyond an offset, where its last read ended.</summary>
    /// <returns>False if it does already: nothing was registered and nobody will be called.</returns>
    public bool TryWaitForRecords(IOffsetWaiter w, ReadIsolation isolation, long endOffset) => isolation switch
    {
        ReadIsolation.ReadCommitted => _lastStableWaiters.TryAdd(w, endOffset + 1),
        ReadIsolation.Follower when Followers is { } followers => followers.TryWaitForLogEnd(w, endOffset + 1),
        _ => TryWaitForHighWatermark(w, endOffset + 1),
    };

    /// <summary>Waits like <see cref="TryWaitForRecords"/>, but a consumer is called just before the high watermark
    /// moves. So until its call, nobody has been told that there are more records.</summary>
    public bool TryWatch(IOffsetWaiter w, ReadIsolation isolation, long endOffset) =>
        isolation == ReadIsolation.Follower && Followers is { } followers
            ? followers.TryWaitForLogEnd(w, endOffset + 1)
            : _watchers.TryAdd(w, endOffset + 1);

    /// <summary>Finds the first record at or after a time, or answers one of <see cref="OffsetQueries"/>.</summary>
    /// <returns>None, or why the log cannot tell. A record that the reader does not see yet is not found.</returns>
    public ErrorCode FindOffset(long timestampMs, ReadIsolation isolation, out TimestampedOffset found)
    {
        var (remote, end) = (Replica.Remote, EndOffsetFor(isolation));
        var mayChange = remote is not null && timestampMs switch
        {
            OffsetQueries.Latest => Replica.AwaitsStore,
            OffsetQueries.MaxTimestamp or >= 0 => Replica.AwaitsStore || Replica.MayAdopt(remote.EndOffset),
            _ => Replica.MayAdopt(remote.StartOffset),
        };
        if (mayChange && IsLeading)
        {
            found = TimestampedOffset.None;
            return ErrorCode.NotLeaderOrFollower;
        }

        try
        {
            var isMax = timestampMs == OffsetQueries.MaxTimestamp;
            if (isMax && remote is { Segments.IsEmpty: false }
                && remote.Segments.Max(segment => segment.MaxTimestampMs) is var uploadedMs
                && uploadedMs >= Math.Max(0, Log.MaxTimestampMs))
            {
                timestampMs = uploadedMs;
            }

            if (timestampMs >= 0 && remote is not null)
            {
                var error = FindTieredTime(timestampMs, out found);

                // The newest record of the store may be deleted. Kafka asks only the disk anyway.
                found = IfSeen(isMax && error == ErrorCode.None && found.Offset < 0 ? Log.MaxTimestampOffset() : found);
                return error;
            }

            found = timestampMs switch
            {
                OffsetQueries.Latest => new(end, -1, LeaderEpoch),
                OffsetQueries.Earliest => At(LogStartOffset),
                OffsetQueries.EarliestLocal => At(Replica.LocalStartOffset),
                OffsetQueries.LatestTiered when remote is { Segments.IsEmpty: false } => At(remote.EndOffset - 1),
                OffsetQueries.EarliestPendingUpload when remote is not null =>
                    At(Math.Max(remote.EndOffset, LogStartOffset)),
                OffsetQueries.LatestTiered or OffsetQueries.EarliestPendingUpload => TimestampedOffset.None,
                OffsetQueries.MaxTimestamp => IfSeen(Log.MaxTimestampOffset()),
                _ => IfSeen(Log.OffsetForTimestamp(timestampMs)),
            };
            return ErrorCode.None;
        }
        catch (Exception e) when (e is IOException or LogUnavailableException or RecordFormatException)
        {
            found = TimestampedOffset.None;
            return e is RecordFormatException ? ErrorCode.CorruptMessage : ErrorCode.KafkaStorageError;
        }

        TimestampedOffset At(long offset) => new(offset, -1, Replica.EpochOf(offset));

        TimestampedOffset IfSeen(TimestampedOffset record) => record.Offset < end ? record : TimestampedOffset.None;
    }

    /// <summary>Tells a client that knows another leader epoch so (KIP-320); -1 asks for no check.</summary>
    public ErrorCode CheckLeaderEpoch(int currentLeaderEpoch)
    {
        var known = LeaderEpoch;
        return currentLeaderEpoch < 0 || currentLeaderEpoch == known ? ErrorCode.None
            : currentLeaderEpoch < known ? ErrorCode.FencedLeaderEpoch
            : ErrorCode.UnknownLeaderEpoch;
    }

    /// <summary>Whether the store may have records that neither the metadata nor this leader's disk knows. Until they
    /// are adopted their epochs are unknown, so no reader must be told that its log diverges.</summary>
    public bool MayAdoptEpochs() =>
        IsLeading && Replica.Remote is { } remote && (Replica.AwaitsStore || Replica.MayAdopt(remote.EndOffset));

    /// <summary>Where a leader epoch ended, on either tier.</summary>
    public EpochEndOffset EndOffsetForEpoch(int epoch)
    {
        var local = Log.EndOffsetForEpoch(epoch);
        if (local.Epoch < 0 && Replica.Remote is { Epochs: [.., var last] } stored && epoch >= 0 && epoch <= last.Epoch)
        {
            // A follower that began behind the store knows no epoch until it is sent a batch.
            return RemoteRules.EndOffsetForEpoch(stored, epoch, new(epoch, stored.EndOffset));
        }

        var isBeforeDisk = Log.EpochOf(local.EndOffset - 1) < 0 && epoch < Log.EpochOf(local.EndOffset);
        return Replica.Remote is { } remote && isBeforeDisk
            ? RemoteRules.EndOffsetForEpoch(remote, epoch, local)
            : local;
    }

    /// <summary>The idempotent producers that the log knows.</summary>
    public IReadOnlyList<ActiveProducer> ActiveProducers() => Log.ActiveProducers();

    /// <summary>Whether consumers may be sent to the followers (KIP-392).</summary>
    public bool HasReadableFollowers => Followers is { AreReadable: true };

    /// <summary>Whether the metadata has a replica in the ISR.</summary>
    public bool IsInSync(int replicaId) => Replica.Image.Isr.Contains(replicaId);

    /// <summary>What a <see cref="Read"/> needs from the partition's disk, which must be the caller's; null for
    /// nothing that has to take turns.</summary>
    public PageLoad? FindLoad(long offset, int bytesMax, ReadIsolation isolation, BacklogKind kind) =>
        offset < EndOffsetFor(isolation) ? Log.FindLoad(offset, bytesMax, kind) : null;

    /// <summary>A <see cref="Read"/> for any thread; false when it has to be made on the partition's disk.</summary>
    public bool TryReadFromMemory(
        long offset, int bytesMax, ReadIsolation isolation, bool atLeastOneBatch, out LogRead read)
    {
        // A fetch without a session asks this of each of its partitions, and most have nothing new.
        if (offset == EndOffsetFor(isolation) && Replica.Remote is null && Log.TryReadNothing(offset) is { } nothing)
        {
            read = new LogRead(nothing, offset);
            return true;
        }

        read = default;
        using var access = DiskAccess.MemoryOnly();
        try
        {
            if ((bytesMax > 0 || atLeastOneBatch) && MayReadFromDisk(offset, bytesMax, isolation))
            {
                return false;
            }

            read = Read(offset, bytesMax, isolation, atLeastOneBatch);
            return true;
        }
        catch (NeedsDiskException)
        {
            return false;
        }
    }

    private LogRead ReadLog(long offset, int bytesMax, ReadIsolation isolation, bool atLeastOneBatch)
    {
        var end = EndOffsetFor(isolation);
        if (isolation == ReadIsolation.ReadCommitted)
        {
            var found = Log.ReadCommitted(offset, bytesMax, end, atLeastOneBatch, _aborted ??= []);
            return new LogRead(found, end, found.SizeInBytes > 0 && _aborted.Count > 0 ? [.. _aborted] : null);
        }

        // Who copies or replays the log needs every batch, also those that compaction has emptied.
        return isolation == ReadIsolation.ReadUncommitted
            ? new LogRead(Log.ReadRecords(offset, bytesMax, end, atLeastOneBatch), end)
            : new LogRead(Log.Read(offset, bytesMax, end, atLeastOneBatch), end);
    }
}
