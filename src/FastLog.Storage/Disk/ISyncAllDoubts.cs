namespace FastLog.Storage;

/// <summary>An <see cref="IFileSystem"/> whose <see cref="IFileSystem.SyncAll"/> does not sync every directory.
/// </summary>
internal interface ISyncAllDoubts
{
    /// <summary>Whether that call is known to sync the file system of a directory.</summary>
    bool CanSyncAll(string path);

    /// <summary>The same for any files. Those that name no doubts keep the promise of their interface.</summary>
    static bool CanSyncAll(IFileSystem files, string path) => (files as ISyncAllDoubts)?.CanSyncAll(path) ?? true;
}
