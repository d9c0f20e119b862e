namespace FastLog.Platform;

/// <summary>
/// Says for which disks the calling thread may wait until the scope ends. Scopes nest, and none spans an await. The
/// file layer asks before each call.
/// </summary>
internal readonly ref struct DiskAccess
{
    [ThreadStatic]
    private static Rights _current;

    private readonly Rights _before;

    private DiskAccess(Rights rights) => (_before, _current) = (_current, rights);

    /// <summary>Whether the thread is in a scope of <see cref="MemoryOnly"/>.</summary>
    public static bool IsMemoryOnly => _current.IsMemoryOnly;

    /// <summary>Whether the thread does work that no commit waits for.</summary>
    public static bool IsBackground => _current.Kind.IsBackground();

    /// <summary>The ticket of the work that this thread does for an executor, or null.</summary>
    public static QueueProgress.Ticket? Ticket => _current.Ticket;

    /// <summary>
    /// Has reads use only the tail cache and the page cache. One that would wait throws
    /// <see cref="NeedsDiskException"/> and leaves nothing behind, so the caller can repeat it on the disk's executor.
    /// </summary>
    public static DiskAccess MemoryOnly() => new(new Rights { IsMemoryOnly = true });

    /// <summary>For code that serves the whole node on a disk's thread, or holds a lock that others need.</summary>
    public static DiskAccess None() => new(default);

    /// <summary>The thread is about to call a disk, or to take a lock that is held across such calls.</summary>
    /// <exception cref="NeedsDiskException">The thread reads from memory only.</exception>
    public static void BeforeWait(DiskExecutor disk, string call, string path)
    {
        ref readonly var rights = ref _current;
        if (rights.IsMemoryOnly)
        {
            throw new NeedsDiskException();
        }

        if (DiskThreadCheck.IsOn && !Allows(disk))
        {
            DiskThreadCheck.Fail(disk, rights.Disk, call, path);
        }

        if (rights.Kind != DiskClass.Commit)
        {
            rights.Ticket?.Renew();
        }

        rights.Ticket?.Subject = path;
        rights.Ticket?.WaitsFor = disk.Progress;
    }

    public void Dispose() => _current = _before;

    internal static bool Allows(DiskExecutor disk) => _current.Disk == disk || _current.OtherDisk == disk;

    internal static DiskAccess Grant(DiskExecutor disk, DiskClass kind, QueueProgress.Ticket ticket) =>
        new(new Rights { Disk = disk, Kind = kind, Ticket = ticket });

    internal static DiskAccess Add(DiskExecutor disk) =>
        new(Allows(disk) ? _current : _current with { Disk = disk, OtherDisk = _current.Disk, IsMemoryOnly = false });

    private readonly record struct Rights(
        DiskExecutor? Disk, DiskExecutor? OtherDisk, DiskClass Kind, QueueProgress.Ticket? Ticket, bool IsMemoryOnly);
}
