using FastLog.Platform;

namespace FastLog.Storage;

/// <summary>
/// <c>topic-partition.uuidhex-stray</c>: a folder beside the logs with segments that are served no more. They stay
/// until the log has their records again (<see cref="StrayFolders"/>). Kafka knows the name, and passes it over too.
/// <para>The uuid begins with the first half of the topic's id, so that a purge finds the folder.</para>
/// </summary>
internal sealed class StrayFolder
{
    public const string Suffix = "-stray";

    private const int CopyBytes = 1024 * 1024;
    private const int MarkChars = 16;

    private readonly IFileSystem _files;
    private bool _hasMoved;

    /// <summary>Makes an empty one beside a log's folder.</summary>
    public StrayFolder(IFileSystem files, string logFolder, TopicPartition partition, Guid topicId)
    {
        _files = files;
        var root = Path.GetDirectoryName(logFolder)!;
        FolderPath = Path.Combine(root, NewName(partition, topicId));
        files.CreateDirectory(FolderPath);
        files.SyncDirectory(root);
    }

    /// <summary>Where it lies.</summary>
    public string FolderPath { get; }

    public static string NewName(TopicPartition partition, Guid topicId) => DeletedDirectoryName.Of(
        partition, new Guid(MarkOf(topicId) + NodeEnvironment.Current.NewId().ToString("N")[MarkChars..]), Suffix);

    /// <summary>What the names of a topic's folders have in common.</summary>
    public static string MarkOf(Guid topicId) => topicId.ToString("N")[..MarkChars];

    /// <summary>The mark in a folder's name. Kafka and earlier releases have random digits there.</summary>
    public static string MarkIn(string folder) =>
        Path.GetExtension(folder) is { Length: > MarkChars } tail ? tail.Substring(1, MarkChars) : "";

    /// <summary>Takes a segment's file away from its log.</summary>
    public void Move(string path)
    {
        _hasMoved = true;
        _files.Rename(path, Path.Combine(FolderPath, Path.GetFileName(path)));
        _files.SyncDirectory(FolderPath);
    }

    /// <summary>Takes the batches from an offset on away from a segment's file.</summary>
    public void MoveFrom(string path, long offset)
    {
        using var file = _files.Open(path, FileOpenMode.ReadWrite);
        var salvaged = new SalvagedFile(file, file.Length);
        var scanner = new BatchScanner(salvaged, stackalloc byte[BatchScanner.WindowBytes], 0, file.Length);
        while (scanner.Peek()?.LastOffset < offset)
        {
            scanner.MoveNext();
        }

        Copy(path, scanner.NextPosition);
        file.Truncate(scanner.NextPosition);
        file.FlushData();
    }

    /// <summary>Copies a segment's file from a position on. Where that fails, the copy is removed.</summary>
    public void Copy(string path, long position)
    {
        try
        {
            using var from = _files.Open(path, FileOpenMode.Read);
            using var to = _files.Open(Path.Combine(FolderPath, Path.GetFileName(path)), FileOpenMode.CreateOrTruncate);
            var buffer = new byte[Math.Clamp(from.Length - position, 1, CopyBytes)];
            var salvaged = new SalvagedFile(from, from.Length);
            for (var done = 0L; salvaged.Read(position + done, buffer) is > 0 and var read; done += read)
            {
                to.Write(done, buffer.AsSpan(0, read));
            }

            to.FlushData();
            _files.SyncDirectory(FolderPath);
        }
        catch (DiskException failure) when (failure.IsOutOfSpace || failure.IsRefused)
        {
            _files.DeleteFile(Path.Combine(FolderPath, Path.GetFileName(path)));
            if (!_hasMoved)
            {
                _files.DeleteDirectory(FolderPath);
            }

            throw;
        }
    }
}
