using FastLog.Raft.Quorum;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Raft.Log;

/// <summary>
/// Finds the snapshot that a metadata log goes on from: the newest one that can be read, as it leaves the least to
/// replay. An older one does as well, as long as the log reaches back to it.
/// </summary>
internal static class SnapshotChoice
{
    /// <summary>The snapshot to begin with; null when there is none and the log has everything. The log may be started
    /// anew at its end.</summary>
    /// <exception cref="RaftException">The log starts behind everything that is told, or lacks what only a damaged
    /// snapshot tells.</exception>
    public static MetadataSnapshot? Find(PartitionLog log, SnapshotFiles snapshots, ILogger logger)
    {
        RaftException? failure = null;
        List<OffsetAndEpoch> damaged = [];
        for (var i = snapshots.All.Count - 1; i >= 0 && snapshots.All[i].Offset >= log.LogStartOffset; i--)
        {
            try
            {
                var found = snapshots.Read(snapshots.All[i]);
                damaged.ForEach(snapshots.SetAside);
                Restart(log, found, logger);
                return found;
            }
            catch (RaftException exception) when (snapshots.All[i].Offset <= log.LogEndOffset)
            {
                // An older one and the log tell the same.
                logger.LogError(exception, "A metadata snapshot cannot be read");
                failure = exception;
                if (exception.IsDamage)
                {
                    damaged.Add(snapshots.All[i]);
                }
            }
        }

        if (log.LogStartOffset > 0)
        {
            throw new RaftException(
                $"{log.DirectoryPath} starts at offset {log.LogStartOffset}, "
                + "and there is no snapshot of the records before it",
                failure)
            { IsDamage = failure?.IsDamage ?? true };
        }

        damaged.ForEach(snapshots.SetAside);
        return null;
    }

    // A crash came between a fetched snapshot and the new start of the log, or somebody put the snapshot there.
    private static void Restart(PartitionLog log, MetadataSnapshot snapshot, ILogger logger)
    {
        if (snapshot.EndOffset > log.LogEndOffset)
        {
            logger.LogWarning(
                "The metadata log ends at offset {End}, before its snapshot {Snapshot}: "
                + "it continues after the snapshot",
                log.LogEndOffset, snapshot.Path);
            log.TruncateFullyAndStartAt(snapshot.EndOffset);
        }

        if (snapshot.EndOffset == log.LogEndOffset)
        {
            // No record tells the epoch that the log ends with.
            log.AssignEpoch(snapshot.Epoch, snapshot.EndOffset);
        }
    }
}
