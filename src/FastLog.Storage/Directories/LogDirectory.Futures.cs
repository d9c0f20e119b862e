namespace FastLog.Storage;

/// <content>Logs that come here from another directory: see <see cref="Directories.ArrivingLogs"/>.</content>
public sealed partial class LogDirectory
{
    /// <summary>The logs that are on their way here.</summary>
    public ICollection<FutureLog> Futures => _arriving.Futures;

    /// <summary>Whether a partition's name is short enough for a move, which makes it longer for a while.</summary>
    public static bool CanMove(TopicPartition partition) => FutureDirectoryName.Fits(partition);

    /// <summary>The partitions that were on their way here when the broker stopped, with their topics' ids.</summary>
    public IReadOnlyList<ExistingPartition> ArrivingPartitions() => _arriving.ListLeftovers();

    /// <summary>Deletes what is left here of an earlier move of a partition.</summary>
    public void ForgetArriving(TopicPartition partition) => _arriving.DiscardLeftovers(partition);

    /// <summary>
    /// Begins to move a log of another directory here. What is left of an earlier move of it goes. A start finds the
    /// move from here on.
    /// </summary>
    /// <exception cref="LogUnavailableException">The directory is offline or closed.</exception>
    /// <exception cref="DiskException">The disk is full; or it failed and the directory is offline.</exception>
    public FutureLog BeginMove(PartitionLog log) => _arriving.Begin(log);

    /// <summary>Whether a log here came from another directory, by a move whose last step may be missing.</summary>
    public bool HasMovedFrom(TopicPartition partition, Guid directoryId) =>
        new MovedFromFile(_files, PathOf(partition)).Read() == directoryId;
}
