using FastLog.Storage.Inspection;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage.Directories;

/// <summary>
/// Makes the damaged logs of a directory usable, and remembers how far they were scanned for damage. Whatever it takes
/// out of a log is kept in a <see cref="StrayFolder"/>.
/// </summary>
internal sealed class DirectoryRepair(LogDirectory directory, DirectoryResources resources)
{
    private readonly IFileSystem _files = resources.Files;
    private readonly ILogger _logger = resources.Logger;

    public StrayFolders Strays { get; } = new(resources.Files, directory.DirectoryPath, resources.Logger);

    private SideFile ScrubFile => new(_files, Path.Combine(directory.DirectoryPath, ScrubCheckpoint.Name));

    /// <inheritdoc cref="LogDirectory.OpenWhatIsLeft(TopicPartition, Guid, LogConfig, bool)"/>
    public PartitionLog OpenWhatIsLeft(TopicPartition partition, Guid topicId, LogConfig config, bool keepsDoubted)
    {
        try
        {
            while (true)
            {
                var log = directory.FindOrLoad(partition, topicId, config, acceptsShortEnd: true);
                if (keepsDoubted)
                {
                    directory.Guarded(() => directory.Checkpoints.CommittedEpochs.Lower(log.Set, log.LogEndOffset));
                }

                if (keepsDoubted || log.Damage.DoubtedOffset is not { } offset)
                {
                    return log;
                }

                // Of two starts the lower one loses nothing, and the leader tells the right one.
                directory.Mend(partition, log.Damage.HasLostStart
                    ? () => directory.Checkpoints.LogStarts.Set(partition, offset)
                    : () => SetAsideFrom(partition, topicId, offset));
            }
        }
        catch (DiskException refusal)
            when (refusal.IsRefused && !keepsDoubted && _files.DirectoryExists(directory.PathOf(partition)))
        {
            _logger.LogWarning(
                "The log of {Partition} cannot be opened. Its folder was moved to {Stray}, "
                + "and an empty log replaces it",
                partition,
                directory.SetAside(partition));
            return directory.CreateOrOpen(partition, topicId, config);
        }
    }

    /// <inheritdoc cref="LogDirectory.DropDerivedFiles"/>
    public void DropDerivedFiles(TopicPartition partition, long startOffset) => directory.Mend(partition, () =>
    {
        directory.Checkpoints.LogStarts.Set(partition, startOffset);
        directory.Checkpoints.Lower(partition, 0);
        var found = PartitionFiles.List(_files, directory.PathOf(partition));
        foreach (var name in found.Indexes.Concat([LeaderEpochFile.Name, SegmentList.Name, PartitionMetadataFile.Name]))
        {
            _files.DeleteFile(Path.Combine(found.Directory, name));
        }

        _files.SyncDirectory(found.Directory);
    });

    public ScrubCheckpoint? ReadScrubCheckpoint()
    {
        try
        {
            return ScrubFile.ReadText() is { } text ? ScrubCheckpoint.Parse(ScrubFile.FilePath, text) : null;
        }
        catch (Exception damage) when (damage is CheckpointFormatException or DiskException)
        {
            _logger.LogWarning(
                "{Problem}. The background scan for damaged records (scrubbing) restarts from the beginning",
                damage.Message);
            return null;
        }
    }

    public void WriteScrubCheckpoint(ScrubCheckpoint checkpoint) =>
        directory.Guarded(() => ScrubFile.WriteText(checkpoint.Format()));

    // Newest first, so that a crash leaves no hole.
    private void SetAsideFrom(TopicPartition partition, Guid topicId, long offset)
    {
        var store = new SegmentStore(resources, directory.PathOf(partition));
        var stray = new StrayFolder(_files, store.Directory, partition, topicId);
        directory.Space.UseReserve(() => new PartitionMetadataFile(_files, stray.FolderPath).Write(topicId));
        _logger.LogWarning(
            "{Partition}: the data removed from its damaged log is kept in {Stray}", partition, stray.FolderPath);
        foreach (var baseOffset in SegmentInventory.BasesOf(_files.ListFiles(store.Directory)).OrderDescending())
        {
            var path = store.PathOf(baseOffset, SegmentNames.Log);
            if (baseOffset >= offset)
            {
                stray.Move(path);
                store.DeleteFiles(baseOffset);
                store.SyncDirectory();
            }
            else
            {
                stray.MoveFrom(path, offset);
            }

            if (baseOffset <= offset)
            {
                break;
            }
        }
    }
}
