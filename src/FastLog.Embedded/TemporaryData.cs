using FastLog.Storage;
using FastLog.Storage.Disk.Portable;

namespace FastLog.Embedded;

/// <summary>The directory of an embedded broker. A lock in it tells that its process lives, so that a later process can
/// remove what a killed one has left.</summary>
internal sealed class TemporaryData : IDisposable
{
    private const string Prefix = "fastlog-embedded-";
    private const string LockName = "owner.lock";

    // A lock's file is there a moment before it is locked.
    private static readonly TimeSpan AbandonedAgeMin = TimeSpan.FromMinutes(1);
    private static int _hasSwept;

    private readonly IDisposable? _owner;

    public TemporaryData(HostFiles host)
    {
        Root = Directory.CreateTempSubdirectory(Prefix).FullName;

        // A power cut ends the test too, and a sync takes macOS tens of milliseconds.
        Files = new PortableFileSystem(Root, host) { SkipsSyncs = true };
        var lockPath = Path.Combine(Root, LockName);
        _owner = Files.TryLock(lockPath);

        // Locks may be switched off for this process only, and another one would then take it for dead.
        if (Files.TryLock(lockPath) is { } second)
        {
            second.Dispose();
            _owner?.Dispose();
            Files.DeleteFile(lockPath);
        }

        if (Interlocked.Exchange(ref _hasSwept, 1) == 0)
        {
            _ = Task.Run(() => Sweep(Path.GetDirectoryName(Root)!));
        }
    }

    public string Root { get; }

    public IFileSystem Files { get; }

    /// <summary>Removes the directories in a folder whose process is gone.</summary>
    public static void Sweep(string folder) => Try(() =>
    {
        var files = new PortableFileSystem(folder, new HostFiles());
        foreach (var directory in Directory.GetDirectories(folder, $"{Prefix}*"))
        {
            Try(() =>
            {
                if (IsAbandoned(Path.Combine(directory, LockName), files))
                {
                    files.DeleteDirectory(directory);
                }
            });
        }
    });

    public void Dispose()
    {
        _owner?.Dispose();
        try
        {
            Files.DeleteDirectory(Root);
        }
        catch (DiskException e) when (e.InnerException is DirectoryNotFoundException)
        {
            // Another process has found the lock free, and removes the rest.
        }
    }

    private static bool IsAbandoned(string lockPath, PortableFileSystem files)
    {
        if (!File.Exists(lockPath) || DateTime.UtcNow - File.GetLastWriteTimeUtc(lockPath) < AbandonedAgeMin)
        {
            return false;
        }

        // Where locks do not work, the second one is granted too, and the first says nothing.
        using var first = files.TryLock(lockPath);
        using var second = first is null ? null : files.TryLock(lockPath);
        return first is not null && second is null;
    }

    private static void Try(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It is another user's, or another process removes it.
        }
    }
}
