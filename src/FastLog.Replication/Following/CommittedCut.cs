using FastLog.Metadata.Images;
using FastLog.Replication.Context;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication;

/// <summary>Tells the operator that a follower has set committed records aside, and whether they are lost.</summary>
internal static class CommittedCut
{
    public static void Report(
        Replica replica,
        ReplicationContext context,
        ILogger logger,
        (long From, long End) offsets,
        string folder,
        bool isOlderCopy)
    {
        var (offset, highWatermark) = offsets;
        if (isOlderCopy && replica.Log.EpochOf(highWatermark - 1) >= replica.Image.UncleanEpoch)
        {
            logger.LogError(
                ClusterEvents.Of("replica-damaged"),
                "{Partition}: this replica differs from its leader at the offsets from {Offset} to {End}. It follows "
                + "the leader, and keeps its own records in {Folder}. That is expected after a restore. If nobody "
                + "restored this folder, those records were acknowledged and the leader has lost them",
                replica,
                offset,
                highWatermark,
                folder);
            return;
        }

        if (IsMirroredAnew(replica, highWatermark))
        {
            logger.LogWarning(
                ClusterEvents.Of("mirror-cut"),
                "{Partition}: truncating this replica, because its leader is copying the offsets from {Offset} to "
                + "{HighWatermark} from the mirror's source cluster again. The removed records are kept in {Folder}",
                replica,
                offset,
                highWatermark,
                folder);
            return;
        }

        if (replica.Image.MayHaveLost && !isOlderCopy)
        {
            // A follower's high watermark lags, so any of the records behind it may have been committed too.
            replica.UnrecordedCut = new LostOffsets(offset, replica.Log.LogEndOffset).And(replica.UnrecordedCut);
            context.ReportSoon();
        }

        context.CountUncleanTruncation();
        logger.LogError(
            ClusterEvents.Of("records-lost"),
            "{Partition}: an unclean election loses the committed offsets from {Offset} to {HighWatermark}. "
            + "This replica's copy of them is kept in {Folder}",
            replica,
            offset,
            highWatermark,
            folder);
    }

    /// <summary>
    /// Whether the records below an offset come from a mirror's source again. A replica that had compacted beyond the
    /// cut of a takeover starts empty, and may lead others that had not.
    /// </summary>
    private static bool IsMirroredAnew(Replica replica, long endOffset) =>
        replica.Settings.IsCompacted
        && replica.Mirror is { } topic
        && topic.Find(replica.Index) is { } mirror
        && mirror.CutEpoch == replica.Image.UncleanEpoch
        && replica.Log.EpochOf(endOffset - 1) < mirror.CutEpoch
        && (topic.IsCopying || endOffset <= mirror.SwitchOffset);
}
