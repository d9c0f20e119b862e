using FastLog.Storage.Flushing;

namespace FastLog.Storage;

/// <content>Why a directory may not be opened.</content>
public sealed partial class LogDirectory
{
    /// <summary>Looks for all reasons why <see cref="Open"/> would refuse a directory, and changes nothing.</summary>
    /// <exception cref="LogDirectoryException">There is one.</exception>
    public static void CheckOpening(string path, LogDirectoryOptions options, IFileSystem files)
    {
        if (files.FileExists(Path.Combine(path, LockName)))
        {
            TakeLock(path, files).Dispose();
        }

        ReadIdentity(path, options, files);
        CheckJournal(path, options, files);
    }

    private static IDisposable TakeLock(string path, IFileSystem files) =>
        files.TryLock(Path.Combine(path, LockName))
            ?? throw new LogDirectoryException(path, "another process holds the lock");

    private static void CheckJournal(string path, LogDirectoryOptions options, IFileSystem files) =>
        new JournalPlace(files, path).CheckStart(options.CommitJournalBytes > 0 ? options.JournalDirectory : null);

    private static MetaProperties? ReadIdentity(string path, LogDirectoryOptions options, IFileSystem files)
    {
        var found = MetaProperties.Read(files, path);
        if (found is not null && (found.ClusterId != options.ClusterId || found.NodeId != options.NodeId))
        {
            throw new LogDirectoryException(
                path,
                $"belongs to node {found.NodeId} of cluster {found.ClusterId}, "
                + $"not to node {options.NodeId} of cluster {options.ClusterId}");
        }

        return found;
    }
}
