using FastLog.Storage;

namespace FastLog.Testing.Disk;

/// <summary>
/// A disk in memory that keeps a kernel's promises and no others: bytes survive a crash once their file was synced,
/// names once their directory was. Fails on demand, fills up, and stops the machine at a chosen step. Seeded; safe for
/// threads.
/// </summary>
public sealed class SimulatedFileSystem(int seed) : IFileSystem, ISyncAllDoubts
{
    private readonly Random _random = new(seed);
    private readonly HashSet<string> _locks = [];
    private SimulatedFolder _root = new();
    private bool _isDown;

    internal object Gate { get; } = new();

    /// <summary>Counts the crashes: handles of an earlier boot are dead.</summary>
    internal int Boot { get; private set; }

    /// <summary>Files open now.</summary>
    public int OpenFilesCount { get; internal set; }

    /// <summary>When every file was last written.</summary>
    public long ModifiedMs { get; set; }

    /// <summary>Bytes that fit; more is ENOSPC after what still fits was written.</summary>
    public long CapacityBytes { get; set; } = long.MaxValue;

    /// <summary>What a write says that does not fit: ENOSPC, or EDQUOT.</summary>
    public int FullError { get; set; } = DiskException.OutOfSpace;

    /// <summary>A write that a failure or a crash cuts short ends at a multiple of this in its file.</summary>
    public int CutWriteUnitBytes { get; set; } = 1;

    /// <summary>A write over a segment's zeros that is cut short lacks at least so many bytes.</summary>
    public int CutOverZerosBytesMin { get; set; }

    /// <summary>Descriptors that the process has: opening one more, even a directory to sync it, is EMFILE.</summary>
    public int DescriptorsMax { get; set; } = int.MaxValue;

    /// <summary>Asked at every step with the call's and the file's name; an errno makes the step fail.</summary>
    public Func<string, string, int>? Fault { get; set; }

    /// <summary>Hears the name and the path of each call that could wait, before it has any effect. It may block, as
    /// a disk that hangs does, and other threads can use the disk meanwhile.</summary>
    public Action<string, string>? OnCall { get; set; }

    /// <summary>Asked with a file's path at each read that must not wait; true refuses that read.</summary>
    public Predicate<string>? MissesCache { get; set; }

    /// <summary>Asked with a file's path when its writes are started; an errno makes that fail.</summary>
    public Func<string, int>? StartFault { get; set; }

    /// <summary>Hears a file's path before its sync, while other threads may use the disk.</summary>
    public Action<string>? OnSyncing { get; set; }

    /// <summary>Called before a sync returns. What is written here is too late for it.</summary>
    public Action? OnSynced { get; set; }

    /// <summary>Told the position and length of what the page cache may let go of.</summary>
    public Action<long, long>? OnUncache { get; set; }

    /// <summary>Told the position and length of what goes to the device without a sync.</summary>
    public Action<long, long>? OnWriteBack { get; set; }

    /// <summary>Told the file's name, the position and the length of each read that may wait.</summary>
    public Action<string, long, int>? OnRead { get; set; }

    /// <summary>Told the file's name and the bytes of each write that went through.</summary>
    public Action<string, byte[]>? OnWritten { get; set; }

    /// <summary>Whether each file is one folio of the page cache, so that no part of it can be dropped.</summary>
    public bool HasHugeFolios { get; set; }

    /// <summary>Whether the disk says that it synced and did not: no disk does, and no test must miss it.</summary>
    public bool SkipsSync { get; set; }

    /// <summary>Whether a sync of the whole file system does nothing, as with FUSE.</summary>
    public bool IgnoresSyncAll { get; init; }

    /// <summary>Steps that change the disk until the machine stops; -1 for never.</summary>
    public int StepsToCrash { get; set; } = -1;

    /// <summary>Whether the machine has stopped at such a step and was not started again.</summary>
    public bool HasStopped => _isDown;

    /// <summary>The bytes of all writes so far.</summary>
    public long WrittenBytes { get; internal set; }

    /// <summary>Steps so far, by call.</summary>
    public Dictionary<string, int> Steps { get; } = [];

    /// <summary>Stops the machine and starts it again: what is unsynced survives by chance, sector by sector.</summary>
    /// <param name="survival">The chance; null draws one (often none or all).</param>
    public void Crash(double? survival = null)
    {
        lock (Gate)
        {
            var chance = survival ?? _random.Next(4) switch { 0 => 0, 1 => 1, _ => _random.NextDouble() };
            // Only the process died when everything survives: then nothing is lost either.
            _root.Crash(_random, chance);
            Restart();
        }
    }

    /// <summary>Stops the machine now: all steps fail until <see cref="Crash"/> or <see cref="Kill"/>.</summary>
    public void Stop() => _isDown = true;

    /// <summary>Kills the process only: the kernel keeps what was written.</summary>
    public void Kill()
    {
        lock (Gate)
        {
            Restart();
        }
    }

    public IFile Open(string path, FileOpenMode mode)
    {
        OnCall?.Invoke("open", path);
        lock (Gate)
        {
            Step("open", path);
            TakeDescriptor(path);
            var folder = Folder(Path.GetDirectoryName(path)!, "open");
            var name = Path.GetFileName(path);
            if (!folder.Entries.TryGetValue(name, out var node))
            {
                if (mode is FileOpenMode.Read or FileOpenMode.ReadWrite)
                {
                    throw new DiskException("open", path, 2);
                }

                Step("creat", path);
                node = new SimulatedInode();
                var made = node;
                folder.Change(entries => entries[name] = made);
            }

            var inode = (SimulatedInode)node;
            if (mode == FileOpenMode.CreateOrTruncate && inode.Length > 0)
            {
                Step("ftruncate", path);
                inode.Truncate(0);
            }

            OpenFilesCount++;
            return new SimulatedFile(this, inode, path);
        }
    }

    public bool FileExists(string path) => Stat(path) is SimulatedInode;

    public long FileLength(string path) =>
        Stat(path) is SimulatedInode inode ? inode.Length : throw new DiskException("stat", path, 2);

    public long FileModifiedMs(string path) =>
        Stat(path) is SimulatedInode ? ModifiedMs : throw new DiskException("stat", path, 2);

    public bool DirectoryExists(string path) => Stat(path) is SimulatedFolder;

    public void CreateDirectory(string path)
    {
        OnCall?.Invoke("mkdir", path);
        lock (Gate)
        {
            var folder = _root;
            foreach (var name in Names(path))
            {
                if (!folder.Entries.TryGetValue(name, out var node))
                {
                    Step("mkdir", path);
                    node = new SimulatedFolder();
                    var made = node;
                    folder.Change(entries => entries[name] = made);
                }

                folder = (SimulatedFolder)node;
            }
        }
    }

    public void Rename(string source, string destination)
    {
        OnCall?.Invoke("rename", source);
        lock (Gate)
        {
            var folder = Folder(Path.GetDirectoryName(source)!, "rename");
            var target = Folder(Path.GetDirectoryName(destination)!, "rename");
            var from = Path.GetFileName(source);
            var to = Path.GetFileName(destination);
            if (!folder.Entries.TryGetValue(from, out var node))
            {
                throw new DiskException("rename", source, 2);
            }

            Step("rename", source);
            if (target != folder)
            {
                // Each of the two directories needs its own sync.
                target.Change(entries => entries[to] = node);
                folder.Change(entries => entries.Remove(from));
                return;
            }

            folder.Change(entries =>
            {
                entries.Remove(from);
                entries[to] = node;
            });
        }
    }

    public void DeleteFile(string path) => Delete(path, "unlink");

    public void DeleteDirectory(string path) => Delete(path, "rmdir");

    public IReadOnlyList<string> ListFiles(string path) => List(path, node => node is SimulatedInode);

    public IReadOnlyList<string> ListDirectories(string path) => List(path, node => node is SimulatedFolder);

    public void SyncDirectory(string path)
    {
        OnCall?.Invoke("fsync", path);
        lock (Gate)
        {
            var folder = Folder(path, "fsync");
            TakeDescriptor(path);
            Step("fsync", path);
            folder.Sync();
        }
    }

    public void SyncAll(string path)
    {
        OnCall?.Invoke("syncfs", path);
        lock (Gate)
        {
            Step("syncfs", path);
            if (!IgnoresSyncAll)
            {
                Folder(path, "syncfs").SyncAll();
            }
        }
    }

    bool ISyncAllDoubts.CanSyncAll(string path) => !IgnoresSyncAll;

    public DiskSpace SpaceOf(string path)
    {
        OnCall?.Invoke("statfs", path);
        return CapacityBytes == long.MaxValue
            ? new DiskSpace(1L << 40, 1L << 39)
            : new DiskSpace(CapacityBytes, Math.Max(0, CapacityBytes - UsedBytes()));
    }

    public IDisposable? TryLock(string path)
    {
        OnCall?.Invoke("flock", path);
        lock (Gate)
        {
            if (!_locks.Add(path))
            {
                return null;
            }

            var boot = Boot;
            return new Release(() =>
            {
                lock (Gate)
                {
                    if (boot == Boot)
                    {
                        _locks.Remove(path);
                    }
                }
            });
        }
    }

    /// <summary>The bytes of a file as programs see them.</summary>
    public byte[] ReadAll(string path)
    {
        lock (Gate)
        {
            var inode = (SimulatedInode)Find(path)!;
            var bytes = new byte[inode.Length];
            inode.Read(0, bytes);
            return bytes;
        }
    }

    /// <summary>Puts a file there, synced with its directory.</summary>
    public void WriteAll(string path, ReadOnlySpan<byte> bytes)
    {
        using (var file = Open(path, FileOpenMode.CreateOrTruncate))
        {
            file.Write(0, bytes);
            file.FlushData();
        }

        SyncDirectory(Path.GetDirectoryName(path)!);
    }

    /// <summary>Turns one bit of a file around, on the disk itself.</summary>
    public void FlipBit(string path, int position, int bit)
    {
        lock (Gate)
        {
            ((SimulatedInode)Find(path)!).FlipBit(position, bit);
        }
    }

    /// <summary>Bytes of all files, with what is reserved for them.</summary>
    public long UsedBytes()
    {
        lock (Gate)
        {
            return UsedBytes(_root);
        }
    }

    internal object? Find(string path)
    {
        lock (Gate)
        {
            object? node = _root;
            foreach (var range in path.AsSpan().Split('/'))
            {
                if (path.AsSpan(range) is { IsEmpty: false } name)
                {
                    node = node is SimulatedFolder folder
                        && folder.Entries.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out var next)
                        ? next
                        : null;
                }
            }

            return node;
        }
    }

    internal void Step(string call, string path)
    {
        if (_isDown)
        {
            throw new SimulatedCrashException();
        }

        Steps[call] = Steps.GetValueOrDefault(call) + 1;
        if (call is not ("pread" or "open") && StepsToCrash >= 0 && StepsToCrash-- == 0)
        {
            _isDown = true;
            throw new SimulatedCrashException();
        }

        var error = Fault?.Invoke(call, path) ?? 0;
        if (error != 0)
        {
            throw new DiskException(call, path, error);
        }
    }

    /// <summary>How many bytes of a write go through, and what it then fails with.</summary>
    internal int StepWrite(string path, long position, int sizeBytes, long growthBytes, out Exception? failure)
    {
        var lackingBytes = growthBytes <= 0 || CapacityBytes == long.MaxValue
            ? 0
            : UsedBytes(_root) + growthBytes - CapacityBytes;
        var fittingBytes = _isDown ? 0 : (int)Math.Clamp(sizeBytes - lackingBytes, 0, sizeBytes);
        try
        {
            Step("pwrite", path);
        }
        catch (Exception stopped) when (stopped is DiskException or SimulatedCrashException)
        {
            // A full disk has no more room for a write that is cut short.
            failure = stopped;
            var writtenBytes = Math.Min(_random.Next(sizeBytes + 1), fittingBytes);
            return Math.Max(0, writtenBytes - (int)((position + writtenBytes) % CutWriteUnitBytes));
        }

        failure = lackingBytes > 0 ? new DiskException("pwrite", path, FullError) : null;
        return fittingBytes;
    }

    /// <summary>Reserves all of it or nothing.</summary>
    internal void StepAllocate(string path, long growthBytes)
    {
        Step("fallocate", path);
        if (CapacityBytes != long.MaxValue && UsedBytes(_root) + growthBytes > CapacityBytes)
        {
            throw new DiskException("fallocate", path, FullError);
        }
    }

    private void TakeDescriptor(string path)
    {
        if (OpenFilesCount >= DescriptorsMax)
        {
            throw new DiskException("open", path, 24);
        }
    }

    private static long UsedBytes(SimulatedFolder folder) => folder.Entries.Values.Sum(
        node => node is SimulatedFolder inner ? UsedBytes(inner) : ((SimulatedInode)node).UsedBytes);

    private void Restart()
    {
        Boot++;
        OpenFilesCount = 0;
        _locks.Clear();
        _isDown = false;
        StepsToCrash = -1;
    }

    private object? Stat(string path)
    {
        OnCall?.Invoke("stat", path);
        return Find(path);
    }

    private void Delete(string path, string call)
    {
        OnCall?.Invoke(call, path);
        lock (Gate)
        {
            if (Find(path) is null)
            {
                return;
            }

            Step(call, path);
            var name = Path.GetFileName(path);
            Folder(Path.GetDirectoryName(path)!, call).Change(entries => entries.Remove(name));
        }
    }

    private string[] List(string path, Func<object, bool> isWanted)
    {
        OnCall?.Invoke("readdir", path);
        lock (Gate)
        {
            var entries = Folder(path, "readdir").Entries;
            return [.. entries.Where(entry => isWanted(entry.Value)).Select(entry => entry.Key)];
        }
    }

    private SimulatedFolder Folder(string path, string call) =>
        Find(path) as SimulatedFolder ?? throw new DiskException(call, path, 2);

    private static string[] Names(string path) => path.Split('/', StringSplitOptions.RemoveEmptyEntries);

    private sealed class Release(Action action) : IDisposable
    {
        public void Dispose() => action();
    }
}
