using FastLog.Storage.Disk.Portable;

namespace FastLog.Storage.Tests.Disk;

/// <summary>While one is in use, a test that would get a simulated disk gets portable files under Windows' rules.
/// </summary>
internal sealed class PortableDisks : IDisposable
{
    private static readonly AsyncLocal<PortableDisks?> InUse = new();

    private readonly ScratchDirectory _scratch = new(isInMemory: true);

    public PortableDisks() => InUse.Value = this;

    public static PortableDisks? Current => InUse.Value;

    public WindowsRules Rules { get; } = new();

    public int DisksCount { get; private set; }

    /// <summary>The test has asked for what only a simulation can do: a fault, lost writes, a count of calls.</summary>
    public bool NeedsSimulation { get; private set; }

    public static SimulatedFileSystem? SimulationOf(IFileSystem files)
    {
        if (files is Rooted disk)
        {
            disk.Owner.NeedsSimulation = true;
            throw new NotSupportedException("this disk is real");
        }

        return files as SimulatedFileSystem;
    }

    /// <summary>Kills the process on a portable disk; false on any other.</summary>
    public static bool TryKill(IFileSystem files)
    {
        (files as Rooted)?.Kill();
        return files is Rooted;
    }

    public IFileSystem NewDisk() => new Rooted(this, $"{_scratch.Path}/{++DisksCount}");

    public void Dispose()
    {
        InUse.Value = null;
        Rules.CloseAll(_scratch.Path);
        _scratch.Dispose();
    }

    /// <summary>Tests name paths such as /data.</summary>
    private sealed class Rooted(PortableDisks owner, string root) : IFileSystem
    {
        private PortableFileSystem _files = new(owner._scratch.Path, owner.Rules);

        public PortableDisks Owner => owner;

        public void Kill()
        {
            owner.Rules.CloseAll(root);
            _files = new(owner._scratch.Path, owner.Rules);
        }

        public IFile Open(string path, FileOpenMode mode) => _files.Open(root + path, mode);

        public bool FileExists(string path) => _files.FileExists(root + path);

        public long FileLength(string path) => _files.FileLength(root + path);

        public long FileModifiedMs(string path) => _files.FileModifiedMs(root + path);

        public bool DirectoryExists(string path) => _files.DirectoryExists(root + path);

        public void CreateDirectory(string path) => _files.CreateDirectory(root + path);

        public void Rename(string source, string destination) => _files.Rename(root + source, root + destination);

        public void DeleteFile(string path) => _files.DeleteFile(root + path);

        public void DeleteDirectory(string path) => _files.DeleteDirectory(root + path);

        public IReadOnlyList<string> ListFiles(string path) => _files.ListFiles(root + path);

        public IReadOnlyList<string> ListDirectories(string path) => _files.ListDirectories(root + path);

        public void SyncDirectory(string path) => _files.SyncDirectory(root + path);

        public void SyncAll(string path) => _files.SyncAll(root + path);

        public DiskSpace SpaceOf(string path) => _files.SpaceOf(root + path);

        public IDisposable? TryLock(string path) => _files.TryLock(root + path);
    }
}
