namespace FastLog.Storage;

/// <content>Logs that have less than they had: see <see cref="Directories.DirectoryRepair"/>.</content>
public sealed partial class LogDirectory
{
    /// <summary>Whether it has lost its logs and kept its id, until <see cref="ExpectStored"/> names them.</summary>
    public bool WasEmptied => Checkpoints.StoredLogs.AreUnknown;

    /// <summary>What was set aside here.</summary>
    public StrayFolders Strays => _repair.Strays;

    /// <summary>Notes logs that have had records here, although their folders are gone.</summary>
    public void ExpectStored(IEnumerable<ExistingPartition> logs) => Guarded(() => Checkpoints.StoredLogs.Expect(logs));

    /// <summary>The logs that have had records here, whether their folders are there or not.</summary>
    public List<ExistingPartition> StoredPartitions() => Checkpoints.StoredLogs.All;

    /// <summary>The high watermark that the start found noted for a log without a folder; 0 for none.</summary>
    public long HighWatermarkOfAbsent(TopicPartition partition) =>
        Checkpoints.HighWatermarks.Absent.GetValueOrDefault(partition);

    /// <summary>These logs are not missed: they were deleted, lie elsewhere or are made anew. That is on the disk at
    /// once, because they may come back under the same topic id.</summary>
    public void ForgetStoredDurably(IEnumerable<TopicPartition> partitions) => Guarded(() =>
    {
        foreach (var partition in partitions)
        {
            Checkpoints.StoredLogs.Forget(partition);
        }

        Checkpoints.StoredLogs.TryAdd([]);
    });

    /// <summary>
    /// Opens a log with all its sound batches, although it ends before what it had promised. Its holes stay damaged.
    /// </summary>
    /// <param name="partition">Topic and number.</param>
    /// <param name="topicId">The topic's id.</param>
    /// <param name="config">The topic's settings.</param>
    /// <param name="keepsDoubted">False for a replica that can fetch from a leader: it sets aside what may be wrong
    /// although it passes every check (<see cref="LogDamage.DoubtedOffset"/>), and files that it may not open.</param>
    /// <exception cref="LogUnavailableException">The directory is offline or closed.</exception>
    /// <exception cref="DiskException">The disk is full, a file is refused, or the directory failed.</exception>
    public PartitionLog OpenWhatIsLeft(
        TopicPartition partition, Guid topicId, LogConfig config, bool keepsDoubted = true) =>
        _repair.OpenWhatIsLeft(partition, topicId, config, keepsDoubted);

    /// <summary>What the checkpoints say of a log; 0 where they say nothing.</summary>
    public (long StartOffset, long RecoveryPoint) CheckpointsOf(TopicPartition partition) =>
        (Checkpoints.LogStarts[partition], Checkpoints.RecoveryPoints[partition]);

    /// <summary>
    /// Closes a log and drops its checkpoints, indexes and other derived files. Opening it then builds them from the
    /// segments, and cuts at the first unsound batch, so the caller must have checked those.
    /// </summary>
    /// <param name="partition">The log, whose folder exists.</param>
    /// <param name="startOffset">Where it starts from now on.</param>
    public void DropDerivedFiles(TopicPartition partition, long startOffset) =>
        _repair.DropDerivedFiles(partition, startOffset);

    /// <summary>Null when the file is missing or damaged: the pass then begins again.</summary>
    public ScrubCheckpoint? ReadScrubCheckpoint() => _repair.ReadScrubCheckpoint();

    /// <summary>Writes it, unless the disk is full or offline.</summary>
    public void WriteScrubCheckpoint(ScrubCheckpoint checkpoint) => _repair.WriteScrubCheckpoint(checkpoint);
}
