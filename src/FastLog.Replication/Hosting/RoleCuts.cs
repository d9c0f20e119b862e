using FastLog.Platform;
using FastLog.Replication.Hosting;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Partitions;

/// <summary>
/// What a log must lose before its replica leads or follows. When a mirror takes a topic over, each replica cuts what
/// the source does not have; so a log that knows a later epoch is done, whenever it crashed. And what is in the object
/// store is final, so a leader that lacks it goes on behind it. The leader of a restored topic also writes the
/// <see cref="MissedMarkers"/>.
/// </summary>
internal sealed class RoleCuts(int nodeId, ILogger logger)
{
    /// <summary>Whether the replica's present role is from before a mirror took its records over.</summary>
    public static bool IsTakenOver(Replica replica) =>
        FindTakeover(replica) is var (epoch, offset)
        && (replica.Serving?.LeaderEpoch < epoch || replica.Log.LogEndOffset > offset);

    public bool AreDue(Replica replica) =>
        FindMirrorCut(replica) is not null || FindStoreEnd(replica) is not null || LacksMarkers(replica);

    /// <summary>Makes those that are due, on the log's line of writes.</summary>
    /// <returns>False when the disk does not allow it yet.</returns>
    public bool TryMake(Replica replica) =>
        (FindMirrorCut(replica) is not { } offset || TryCutForMirror(replica, offset))
        && (FindStoreEnd(replica) is not { } end || TryFollowStore(replica, end))
        && (!LacksMarkers(replica)
            || MissedMarkers.TryAppend(replica, NodeEnvironment.Current.Time.GetUtcNow().ToUnixTimeMilliseconds()));

    private static (int Epoch, long Offset)? FindTakeover(Replica replica) =>
        replica.Mirror?.Find(replica.Index) is { } mirror
        && replica.Log.LatestEpoch is >= 0 and var latest && latest < mirror.CutEpoch
            ? (mirror.CutEpoch, mirror.CutOffset)
            : null;

    private static long? FindMirrorCut(Replica replica) =>
        FindTakeover(replica) is var (_, offset) && replica.Log.LogEndOffset > offset ? offset : null;

    private bool LacksMarkers(Replica replica) => replica.Image.Leader == nodeId && MissedMarkers.AreDue(replica);

    private long? FindStoreEnd(Replica replica) =>
        replica.Image.Leader == nodeId && replica.IsBehindStore() ? replica.Remote?.EndOffset : null;

    private bool TryCutForMirror(Replica replica, long offset)
    {
        try
        {
            // Compaction may have removed earlier records in favour of those that go now.
            offset = replica.Log.Compaction.MayHaveCleanedBeyond(offset) ? 0 : offset;
            var (end, folder) = (replica.Log.LogEndOffset, replica.Log.Repair.KeepAside(offset));
            replica.CutTo(offset);
            logger.LogWarning(
                ClusterEvents.Of("mirror-cut"),
                "{Partition} is truncated to become a mirror of another cluster: its local records from offset "
                + "{Offset} to {End} are moved to {Folder}",
                replica,
                offset,
                end,
                folder);
            return true;
        }
        catch (Exception failure) when (failure is IOException or LogUnavailableException)
        {
            logger.LogError(
                "{Partition} could not be truncated to become a mirror, "
                + "and stays offline until that succeeds: {Problem}",
                replica,
                failure.Message);
            return false;
        }
    }

    private bool TryFollowStore(Replica replica, long end)
    {
        var log = replica.Log;
        logger.Log(
            log.LogEndOffset > log.LogStartOffset ? LogLevel.Warning : LogLevel.Information,
            "{Partition} continues from offset {End}, after the last record in the object store, because its local log "
            + "ended earlier, at {Own}",
            replica,
            end,
            log.LogEndOffset);
        try
        {
            log.TruncateFullyAndStartAt(end);
            return true;
        }
        catch (Exception failure) when (failure is IOException or LogUnavailableException)
        {
            logger.LogError("{Partition} stays offline: {Problem}", replica, failure.Message);
            return false;
        }
    }
}
