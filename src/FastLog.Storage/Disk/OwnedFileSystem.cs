using FastLog.Platform;

namespace FastLog.Storage;

/// <summary>
/// The files of one log directory and its journal. Each call is first announced to <see cref="DiskAccess"/>, which
/// notes the disk's progress and checks that the thread may wait.
/// </summary>
public sealed class OwnedFileSystem(IFileSystem files, DiskExecutor disk) : IFileSystem, ISyncAllDoubts
{
    public IFile Open(string path, FileOpenMode mode) => new OwnedFile(For("open", path).Open(path, mode), disk);

    public void Rename(string source, string destination) => For("rename", source).Rename(source, destination);

    public bool FileExists(string path) => For("stat", path).FileExists(path);

    public long FileLength(string path) => For("stat", path).FileLength(path);

    public long FileModifiedMs(string path) => For("stat", path).FileModifiedMs(path);

    public bool DirectoryExists(string path) => For("stat", path).DirectoryExists(path);

    public void CreateDirectory(string path) => For("mkdir", path).CreateDirectory(path);

    public void DeleteFile(string path) => For("unlink", path).DeleteFile(path);

    public void DeleteDirectory(string path) => For("rmdir", path).DeleteDirectory(path);

    public void DeleteDirectoryIfEmpty(string path) => For("rmdir", path).DeleteDirectoryIfEmpty(path);

    public IReadOnlyList<string> ListFiles(string path) => For("readdir", path).ListFiles(path);

    public IReadOnlyList<string> ListDirectories(string path) => For("readdir", path).ListDirectories(path);

    public void SyncDirectory(string path) => For("fsync", path).SyncDirectory(path);

    public void SyncAll(string path) => For("syncfs", path).SyncAll(path);

    bool ISyncAllDoubts.CanSyncAll(string path) => ISyncAllDoubts.CanSyncAll(For("statfs", path), path);

    public DiskSpace SpaceOf(string path) => For("statfs", path).SpaceOf(path);

    public IDisposable? TryLock(string path) => For("flock", path).TryLock(path);

    public IReadOnlyList<string> HideSecrets(string directory) => For("chmod", directory).HideSecrets(directory);

    private IFileSystem For(string call, string path)
    {
        DiskAccess.BeforeWait(disk, call, path);
        return files;
    }
}
