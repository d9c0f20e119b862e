using FastLog.Records;

namespace FastLog.Storage;

/// <content>Directories that belong to nobody.</content>
public sealed partial class LogDirectory
{
    /// <summary>What was set aside here.</summary>
    public StrayFolders Strays => field ??= new StrayFolders(_files, DirectoryPath, _logger);

    /// <summary>
    /// Renames the directory of a partition that is not open to <c>topic-partition.uuidhex-stray</c>: it is served no
    /// more and nothing of it is lost.
    /// </summary>
    /// <returns>The directory's new name.</returns>
    /// <exception cref="DiskException">The directory failed and is offline.</exception>
    public string SetAside(TopicPartition partition)
    {
        string stray = StrayFolder.NewName(partition);
        try
        {
            lock (LockOf(partition))
                lock (_changeLock)
                {
                    Invariant.Check(!_logs.ContainsKey(partition), "an open log is not set aside");
                    UseReserve(() => _files.Rename(PathOf(partition), Path.Combine(DirectoryPath, stray)));
                    _files.SyncDirectory(DirectoryPath);
                    _unopened.TryRemove(partition, out _);
                    ForgetOffsets(partition);
                }
        }
        catch (DiskException failure) when (!failure.IsOutOfSpace)
        {
            Fail(failure);
            throw;
        }
        return stray;
    }
}
