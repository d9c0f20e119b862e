using FastLog.Platform;
using FastLog.Storage.Checkpoints;
using FastLog.Storage.Directories;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <content>The logs of deleted topics: putting them away, and bringing them back. The rename of the folder decides in
/// both, so a crash leaves a log either in its place or kept.</content>
public sealed partial class LogDirectory
{
    /// <summary>The logs that are put away.</summary>
    public KeptLogs Kept { get; }

    /// <summary>Whether a partition has a folder here, open or not.</summary>
    public bool HasFolder(TopicPartition partition) => _files.DirectoryExists(PathOf(partition));

    /// <summary>Closes logs and keeps them under other names. One that cannot be kept, as on a full disk, stays where
    /// it is, and is to be deleted.</summary>
    /// <param name="logs">Open logs of this directory, to which nobody appends any more.</param>
    public void PutAway(IReadOnlyList<(PartitionLog Log, long HighWatermark, CopyTrust Trust)> logs) => Guarded(() =>
    {
        var areMany = AreSyncedTogether(logs.Count);
        Dictionary<TopicPartition, KeptLog> closed = [];
        foreach (var (log, highWatermark, trust) in Space.IsFull ? [] : logs)
        {
            try
            {
                closed[log.Partition] =
                    RunOpening(log.Partition, () => CloseToKeep(log, highWatermark, trust, areMany));
            }
            catch (Exception failure) when (failure is IOException or LogUnavailableException)
            {
                _logger.LogWarning("The deleted {Partition} is not kept: {Problem}", log.Partition, failure.Message);
            }
        }

        if (closed.Count > 0 && (!areMany || TrySyncAll()))
        {
            DeleteAll(closed.Keys, closed);
        }
    });

    /// <summary>Gives partitions that have no folder the logs that are kept of them, if there are any.</summary>
    /// <param name="wanted">The partitions of restored topics, with the ids that those had, the newest first.</param>
    /// <exception cref="DiskException">The disk is full or has failed. The rest stays kept.</exception>
    public void BringBack(IEnumerable<(NewLog Log, IReadOnlyList<Guid> FormerIds)> wanted)
    {
        List<(NewLog Log, KeptLog Kept)> taken = [];
        try
        {
            foreach (var (log, formerIds) in IsOffline ? [] : wanted)
            {
                if (Kept.Find(formerIds, log.Partition.Partition) is { } kept
                    && !HasFolder(log.Partition) && Kept.IsComplete(kept) && Kept.TryTake(kept))
                {
                    taken.Add((log, kept));
                }
            }

            if (taken.Count > 0)
            {
                Checkpoints.Restore(taken.ConvertAll(one => (one.Log.Partition, one.Kept)));
                RenameBack(taken);
            }
        }
        catch (DiskException failure)
        {
            taken.ForEach(one => Kept.TryAdd(one.Kept));
            Report(failure);
            throw;
        }
    }

    private KeptLog CloseToKeep(PartitionLog log, long highWatermark, CopyTrust trust, bool isOneOfMany)
    {
        log.CloseWhileOthersRun(isOneOfMany);
        var (partition, path) = (log.Partition, PathOf(log.Partition));

        // Segments that wait for their removal would be missed in the renamed folder, and fill the disk unseen.
        foreach (var name in _files.ListFiles(path))
        {
            if (name.EndsWith(SegmentNames.Deleted, StringComparison.Ordinal))
            {
                _files.DeleteFile(Path.Combine(path, name));
            }
        }

        var kept = new KeptLog(
            DeletedDirectoryName.Of(partition, NodeEnvironment.Current.NewId()),
            log.TopicId,
            partition.Partition,
            trust,
            Kept.MeasureSegments(path),
            log.EpochOf(log.LogEndOffset - 1),
            log.LogStartOffset,
            log.LogEndOffset,
            Math.Max(highWatermark, Checkpoints.HighWatermarks[partition]),
            Checkpoints.CleanedOffsets[partition],
            log.Compaction.TombstonesGoneBelow,
            Checkpoints.UntieredStarts[partition]);
        var file = new KeptLogFile(_files, path);
        if (isOneOfMany)
        {
            file.WriteUnsynced(kept);
        }
        else
        {
            file.Write(kept);
        }

        return kept;
    }

    // Leaves in the list what it has not renamed.
    private void RenameBack(List<(NewLog Log, KeptLog Kept)> taken)
    {
        var paths = taken.ConvertAll(one => PathOf(one.Log.Partition));
        while (taken is [.., var (log, kept)])
        {
            var path = PathOf(log.Partition);
            Space.UseReserve(() => new PartitionMetadataFile(_files, Kept.PathOf(kept)).Write(log.TopicId));
            lock (_rootLock)
            {
                Space.UseReserve(() => _files.Rename(Kept.PathOf(kept), path));
                _rootIsDirty = true;
            }

            taken.RemoveAt(taken.Count - 1);
        }

        // Not before: a crash that undoes the rename must find the file.
        SyncRootIfDirty();
        paths.ForEach(path => new KeptLogFile(_files, path).DeleteUnsynced());
    }
}
