namespace FastLog.Storage;

/// <summary>
/// An empty folder that exists while the commit journal may hold records that the segments lack. Kafka does not read
/// the journal, but it refuses to start when a folder is not a partition's, and prints the folder's name. The folder
/// also proves that a journal must exist.
/// </summary>
internal sealed class JournalGuard(IFileSystem files, string directory)
{
    public const string Name = "start-and-stop-fastlog-before-kafka";

    private readonly string _path = Path.Combine(directory, Name);

    public bool Exists => files.DirectoryExists(_path);

    public void Create()
    {
        files.CreateDirectory(_path);
        files.SyncDirectory(directory);
    }

    /// <summary>Removes the folder, unless a kept journal still waits for its replay.</summary>
    public void Release()
    {
        if (Exists && !files.ListFiles(directory).Any(JournalReplay.IsKept))
        {
            Delete();
        }
    }

    public void Delete()
    {
        files.DeleteDirectory(_path);
        files.SyncDirectory(directory);
    }
}
