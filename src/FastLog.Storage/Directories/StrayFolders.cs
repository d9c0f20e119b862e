using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>The <see cref="StrayFolder"/>s of a log directory: how much they hold, and which files may go.</summary>
public sealed class StrayFolders
{
    private readonly IFileSystem _files;
    private readonly string _root;
    private readonly ILogger _logger;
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
            if (!TopicPartition.TryParse(Path.GetFileNameWithoutExtension(folder), out var partition)
                || findCommitted(partition) is not var (log, endOffset))
            {
                continue;
            }

            var comparison = _comparisons[path] = earlier.GetValueOrDefault(path) is { } known && known.IsAbout(log)
                ? known
                : new StrayComparison(_files, path, log);
            try
            {
                if (comparison.IsRedundant(endOffset, cancellation))
                {
                    Delete(folder, path);
                    _logger.LogInformation(
                        "Deleted {Path}, {Bytes} bytes: the log has all of its records", path, sizeInBytes);
                }
            }
            catch (IOException failure)
            {
                _logger.LogDebug(failure, "{Path} cannot be compared with its log, and stays", path);
            }
        }
    }

    private void Delete(string folder, string path)
    {
        _files.DeleteFile(path);
        if (_files.ListFiles(folder).Count + _files.ListDirectories(folder).Count == 0)
        {
            _files.DeleteDirectory(folder);
        }
    }

    private List<(string Folder, string Path, long SizeInBytes)> ListSegments() =>
    [
        .. from name in Try(() => _files.ListDirectories(_root)) ?? []
           where name.EndsWith(StrayFolder.Suffix, StringComparison.Ordinal)
           let folder = Path.Combine(_root, name)
           from baseOffset in SegmentInventory.BasesOf(Try(() => _files.ListFiles(folder)) ?? [])
           let path = SegmentNames.PathOf(folder, baseOffset, SegmentNames.Log)
           let sizeInBytes = Try(() => _files.FileLength(path))
           orderby Path.GetFileNameWithoutExtension(name), baseOffset, sizeInBytes
           select (folder, path, sizeInBytes),
    ];

    // An operator may remove a folder at any time, and some were set aside because they may not be opened.
    private static T? Try<T>(Func<T> look)
    {
        try
        {
            return look();
        }
        catch (IOException)
        {
            return default;
        }
    }
}
