using FastLog.Storage.Inspection;

namespace FastLog.Storage;

/// <content>A log whose owner knows better than the checkpoints where it starts and ends: the metadata log.</content>
public sealed partial class LogDirectory
{
    /// <summary>What the checkpoints say of a log; 0 where they say nothing.</summary>
    public (long StartOffset, long RecoveryPoint) CheckpointsOf(TopicPartition partition) =>
        (_logStarts[partition], _recoveryPoints[partition]);

    /// <summary>
    /// Closes a log and drops its checkpoints, indexes and other derived files. Opening it then builds them from the
    /// segments, and cuts at the first unsound batch, so the caller must have checked those.
    /// </summary>
    /// <param name="partition">The log, whose folder exists.</param>
    /// <param name="startOffset">Where it starts from now on.</param>
    public void DropDerivedFiles(TopicPartition partition, long startOffset) => Mend(partition, () =>
    {
        _logStarts.Set(partition, startOffset);
        LowerOffsets(partition, 0);
        var found = PartitionFiles.List(_files, PathOf(partition));
        foreach (var name in found.Indexes.Concat([LeaderEpochFile.Name, SegmentList.Name, PartitionMetadataFile.Name]))
        {
            _files.DeleteFile(Path.Combine(found.Directory, name));
        }

        _files.SyncDirectory(found.Directory);
    });
}
