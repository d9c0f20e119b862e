using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage.Disk.Portable;

/// <summary>
/// A file system that needs nothing but .NET. Storage renames and deletes files that are still being read, and renames
/// their directories, which Windows refuses. So an open file gives up its handle for a rename, and one that is deleted
/// or replaced is set aside until it is closed.
/// <para>.NET cannot sync a directory: names outlive the process, and a power cut only if the system sees to it.</para>
/// </summary>
/// <param name="asideDirectory">Takes the files that are set aside. It is on the volume of all others, and in no
/// directory that is renamed or deleted.</param>
/// <param name="host">The system's calls.</param>
public sealed class PortableFileSystem(string asideDirectory, HostFiles host) : IFileSystem
{
    // Held for all that is done with names, so that nobody sees a replacement half done. Taken before a file's lock.
    private readonly Lock _lock = new();
    private readonly HashSet<PortableFile> _open = [];
    private readonly HashSet<string> _aside = [];

    /// <summary>Whether nothing is synced: for data that ends with its process anyway.</summary>
    public bool SkipsSyncs { get; init; }

    /// <inheritdoc/>
    public IFile Open(string path, FileOpenMode mode) => Run("open", path, full =>
    {
        var access = mode == FileOpenMode.Read ? FileAccess.Read : FileAccess.ReadWrite;
        var fileMode = mode switch
        {
            FileOpenMode.OpenOrCreate => FileMode.OpenOrCreate,
            FileOpenMode.CreateOrTruncate => FileMode.Create,
            _ => FileMode.Open,
        };
        var file = new PortableFile(this, path, full, access, OpenHandle(full, fileMode, access));
        _open.Add(file);
        return file;
    });

    /// <inheritdoc/>
    public bool FileExists(string path) => Run("stat", path, FileStatus.IsFile);

    /// <inheritdoc/>
    public long FileLength(string path) => Run("stat", path, full => new FileInfo(full).Length);

    /// <inheritdoc/>
    public long FileModifiedMs(string path) =>
        Run("stat", path, full => new DateTimeOffset(File.GetLastWriteTimeUtc(full)).ToUnixTimeMilliseconds());

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => Run("stat", path, FileStatus.IsDirectory);

    /// <inheritdoc/>
    public void CreateDirectory(string path) => Run("mkdir", path, ClosedDirectory.Create);

    /// <inheritdoc/>
    public void Rename(string source, string destination) => Run("rename", source, from =>
    {
        var to = FullPath(destination);

        // The attributes of what is missing throw as a rename would.
        var isFile = !File.GetAttributes(from).HasFlag(FileAttributes.Directory);
        if (from == to)
        {
            return true;
        }

        var replaced = isFile && FileStatus.IsFile(to) && OpenAt(to).Count > 0 ? SetAside(to) : null;
        try
        {
            Move(from, to);
            return true;
        }
        catch when (replaced is not null)
        {
            _aside.Remove(replaced);
            Move(replaced, to);
            throw;
        }
    });

    /// <inheritdoc/>
    public void DeleteFile(string path) => Run("unlink", path, full => FileStatus.IsFile(full) && Delete(full));

    /// <inheritdoc/>
    public void DeleteDirectory(string path) =>
        Run("rmdir", path, full => FileStatus.IsDirectory(full) && Delete(full));

    /// <inheritdoc/>
    public void DeleteDirectoryIfEmpty(string path) => HostFiles.DeleteIfEmpty(path);

    /// <inheritdoc/>
    public IReadOnlyList<string> ListFiles(string path) =>
        Run("readdir", path, full => Array.ConvertAll(Directory.GetFiles(full), file => Path.GetFileName(file)));

    /// <inheritdoc/>
    public IReadOnlyList<string> ListDirectories(string path) =>
        Run("readdir", path, full => Array.ConvertAll(Directory.GetDirectories(full), one => Path.GetFileName(one)));

    /// <inheritdoc/>
    public void SyncDirectory(string path)
    {
        if (!DirectoryExists(path))
        {
            throw new DiskException("open", path, DiskException.NoSuchFile);
        }
    }

    /// <inheritdoc/>
    public void SyncAll(string path) => Run("syncfs", path, full =>
    {
        // An empty file has nothing to lose, and the one of a lock cannot be opened.
        var files = SkipsSyncs ? [] : new DirectoryInfo(full).GetFiles("*", SearchOption.AllDirectories);
        foreach (var name in files.Select(file => file.FullName).Where(name => FileLength(name) > 0))
        {
            using var handle = OpenHandle(name, FileMode.Open, FileAccess.ReadWrite);
            RandomAccess.FlushToDisk(handle);
        }

        return true;
    });

    /// <inheritdoc/>
    public DiskSpace SpaceOf(string path) => Run("statfs", path, full =>
    {
        // DriveInfo knows no network shares.
        var drive = full.StartsWith(@"\\", StringComparison.Ordinal)
            ? throw new IOException($"the free space of {full} is not known")
            : new DriveInfo(full);
        return new DiskSpace(drive.TotalSize, drive.AvailableFreeSpace);
    });

    /// <inheritdoc/>
    public IDisposable? TryLock(string path) => Run("lock", path, full =>
    {
        try
        {
            return host.Open(full, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException failure) when (HostErrors.IsLocked(failure))
        {
            return null;
        }
    });

    internal SafeFileHandle OpenHandle(string path, FileMode mode, FileAccess access) =>
        host.Open(path, mode, access, FileShare.ReadWrite | FileShare.Delete);

    /// <summary>Hears that a file is closed.</summary>
    internal void Forget(PortableFile file)
    {
        lock (_lock)
        {
            if (!_open.Remove(file) || !_aside.Contains(file.Location) || OpenAt(file.Location).Count > 0)
            {
                return;
            }

            try
            {
                _aside.Remove(file.Location);
                host.Delete(file.Location);
            }
            catch (Exception failure) when (HostErrors.Includes(failure))
            {
                // Closing never fails. The file goes with its directory.
            }
        }
    }

    private static string FullPath(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    /// <summary>Those of a name, and those in the directory of that name.</summary>
    private List<PortableFile> OpenAt(string path) =>
    [
        .. _open.Where(file => file.Location.StartsWith(path, StringComparison.Ordinal)
            && (file.Location.Length == path.Length || file.Location[path.Length] == Path.DirectorySeparatorChar)),
    ];

    private bool Delete(string path)
    {
        OpenAt(path).Select(file => file.Location).Distinct().ToList().ForEach(location => SetAside(location));
        host.Delete(path);
        return true;
    }

    private string SetAside(string path)
    {
        var aside = FullPath(Path.Combine(asideDirectory, $"deleted-{Guid.NewGuid():N}"));
        Move(path, aside);
        _aside.Add(aside);
        return aside;
    }

    private void Move(string source, string destination)
    {
        var open = OpenAt(source);
        var reached = source;
        open.ForEach(file => file.Pause());
        try
        {
            host.Move(source, destination);
            reached = destination;
        }
        finally
        {
            open.ForEach(file => file.Resume(reached + file.Location[source.Length..]));
        }
    }

    private T Run<T>(string operation, string path, Func<string, T> call)
    {
        lock (_lock)
        {
            try
            {
                return call(FullPath(path));
            }
            catch (Exception failure) when (HostErrors.Includes(failure))
            {
                throw HostErrors.Of(operation, path, failure);
            }
        }
    }
}
