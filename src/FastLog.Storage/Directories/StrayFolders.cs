using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>The <see cref="StrayFolder"/>s of a log directory: how much they hold, and which files may go.</summary>
public sealed class StrayFolders
{
    private readonly IFileSystem _files;
    private readonly string _root;
    private readonly ILogger _logger;
    private readonly HashSet<string> _undeletable = [];
    private Dictionary<string, StrayComparison> _comparisons = [];

    internal StrayFolders(IFileSystem files, string root, ILogger logger) =>
        (_files, _root, _logger) = (files, root, logger);

    /// <summary>Bytes of their segments.</summary>
    public long MeasureBytes() => ListSegments().Sum(segment => segment.SizeInBytes);

    /// <summary>Deletes each segment whose records are all in their log again. One caller at a time.</summary>
    /// <param name="findCommitted">A partition's log, and the offset below which it will not be cut; null for none.
    /// It is asked after the files were listed, because a copy is made just before its records are cut.</param>
    /// <param name="cancellation">Gives up.</param>
    public void Reclaim(
        Func<TopicPartition, (PartitionLog Log, long EndOffset)?> findCommitted,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(findCommitted);
        (var earlier, _comparisons) = (_comparisons, []);
        foreach (var (folder, path, sizeInBytes) in ListSegments())
        {
            if (PartitionOf(folder) is not { } partition || findCommitted(partition) is not var (log, endOffset))
            {
                continue;
            }

            var comparison = _comparisons[path] = earlier.GetValueOrDefault(path) is { } known && known.IsAbout(log)
                ? known
                : new StrayComparison(_files, path, log);
            try
            {
                // The log may have moved to another disk since.
                using var access = log.Disk.Borrow();
                if (comparison.IsRedundant(endOffset, cancellation))
                {
                    Delete(folder, path);
                    _logger.LogInformation(
                        "Deleted the quarantined folder {Path} ({Bytes} bytes), "
                        + "because the partition's log has all of its records",
                        path,
                        sizeInBytes);
                }
            }
            catch (IOException failure)
            {
                _logger.LogDebug(
                    failure,
                    "The quarantined folder {Path} is kept, because it could not be compared with the partition's log",
                    path);
            }
        }
    }

    /// <summary>Deletes the folders of purged topics. A folder that does not tell its topic's id stays.</summary>
    public void Erase(IEnumerable<Guid> topicIds)
    {
        var marks = new Lazy<HashSet<string>>(() => [.. topicIds.Select(StrayFolder.MarkOf)]);
        foreach (var folder in ListFolders())
        {
            // Until its log is deleted, a repair may be writing to the folder.
            if (!marks.Value.Contains(ReadMark(folder) ?? StrayFolder.MarkIn(folder))
                || (PartitionOf(folder) is { } partition
                    && marks.Value.Contains(ReadMark(Path.Combine(_root, partition.ToString())) ?? "")))
            {
                continue;
            }

            try
            {
                _files.DeleteDirectory(folder);
                _logger.LogInformation("Deleted the quarantined folder {Path}, because its topic was purged", folder);
            }
            catch (IOException failure) when (_undeletable.Add(folder))
            {
                _logger.LogWarning("Could not delete {Path} of a purged topic: {Problem}", folder, failure.Message);
            }
            catch (IOException)
            {
                // One warning is enough, and the next call tries again.
            }
        }
    }

    /// <summary>What each segment that was taken from a log has from an offset on, unchecked.</summary>
    /// <param name="log">The log. Folders that do not name its topic's id are left out.</param>
    /// <param name="offset">Where a batch begins.</param>
    /// <param name="bytesMax">The most bytes of each, but for a larger first batch.</param>
    public IEnumerable<byte[]> Read(PartitionLog log, long offset, int bytesMax) => ListSegments()
        .Where(segment => PartitionOf(segment.Folder) == log.Partition
            && Try(new PartitionMetadataFile(_files, segment.Folder).Read) == log.TopicId)
        .Select(segment => Try(() => Read(segment.Path, offset, bytesMax)))
        .OfType<byte[]>();

    private static TopicPartition? PartitionOf(string folder) =>
        TopicPartition.TryParse(Path.GetFileNameWithoutExtension(folder), out var partition) ? partition : null;

    private byte[]? Read(string path, long offset, int bytesMax)
    {
        using var file = _files.Open(path, FileOpenMode.Read);
        var scanner = new BatchScanner(file, stackalloc byte[BatchScanner.WindowBytes], 0, file.Length);
        while (scanner.Peek()?.BaseOffset < offset)
        {
            scanner.MoveNext();
        }

        if (scanner.Peek() is not { } first || first.BaseOffset != offset)
        {
            return null;
        }

        var bytes = new byte[Math.Min(file.Length - scanner.NextPosition, Math.Max(first.TotalSizeInBytes, bytesMax))];
        file.Read(scanner.NextPosition, bytes);
        return bytes;
    }

    private void Delete(string folder, string path)
    {
        _files.DeleteFile(path);
        if (_files.ListFiles(folder) is [] or [PartitionMetadataFile.Name] && _files.ListDirectories(folder) is [])
        {
            _files.DeleteDirectory(folder);
        }
    }

    private string? ReadMark(string folder) =>
        Try(new PartitionMetadataFile(_files, folder).Read) is { } topicId ? StrayFolder.MarkOf(topicId) : null;

    private IEnumerable<string> ListFolders() => (Try(() => _files.ListDirectories(_root)) ?? [])
        .Where(name => name.EndsWith(StrayFolder.Suffix, StringComparison.Ordinal))
        .Select(name => Path.Combine(_root, name));

    private List<(string Folder, string Path, long SizeInBytes)> ListSegments() =>
    [
        .. from folder in ListFolders()
           from baseOffset in SegmentInventory.BasesOf(Try(() => _files.ListFiles(folder)) ?? [])
           let path = SegmentNames.PathOf(folder, baseOffset, SegmentNames.Log)
           let sizeInBytes = Try(() => _files.FileLength(path))
           orderby Path.GetFileNameWithoutExtension(folder), baseOffset, sizeInBytes
           select (folder, path, sizeInBytes),
    ];

    // An operator may remove a folder at any time, and some were set aside because they may not be opened.
    private static T? Try<T>(Func<T> look)
    {
        try
        {
            return look();
        }
        catch (Exception failure) when (failure is IOException or CheckpointFormatException)
        {
            return default;
        }
    }
}
