namespace FastLog.Platform;

/// <summary>
/// Says for which disks the calling thread may wait until the scope ends. Scopes nest, and none spans an await. The
/// file layer asks before each call.
/// </summary>
public readonly ref struct DiskAccess
{
    [ThreadStatic]
    private static Rights _granted;

    // Every append and read opens several such scopes, so they only hide the rights and do not copy them.
    [ThreadStatic]
    private static bool _isMemoryOnly;

    private readonly Rights _replaced;
    private readonly bool _wasMemoryOnly;

    private DiskAccess(Rights rights) =>
        (_replaced, _granted, _wasMemoryOnly, _isMemoryOnly) = (_granted, rights, _isMemoryOnly, false);

    /// <summary>Whether the thread is in a scope of <see cref="MemoryOnly"/>.</summary>
    public static bool IsMemoryOnly => _isMemoryOnly;

    /// <summary>Whether the thread does work that no commit waits for.</summary>
    public static bool IsBackground => Current.Kind.IsBackground();

    /// <summary>Whether the thread works for a disk that has commits, which its reads would delay.</summary>
    public static bool IsBesideCommits =>
        Current.Disk?.Device.HasCommits == true || Current.OtherDisk?.Device.HasCommits == true;

    /// <summary>The ticket of the work that this thread does for an executor, or null.</summary>
    public static QueueProgress.Ticket? Ticket => Current.Ticket;

    private static Rights Current => _isMemoryOnly ? default : _granted;

    /// <summary>
    /// Has reads use only the tail cache and the page cache. One that would wait throws
    /// <see cref="NeedsDiskException"/> and leaves nothing behind, so the caller can repeat it on the disk's executor.
    /// </summary>
    public static MemoryOnlyScope MemoryOnly()
    {
        var scope = new MemoryOnlyScope(isOutermost: !_isMemoryOnly);
        _isMemoryOnly = true;
        return scope;
    }

    /// <summary>For code that serves the whole node on a disk's thread, or holds a lock that others need.</summary>
    public static DiskAccess None() => new(rights: default);

    /// <summary>The thread is about to call a disk, or to take a lock that is held across such calls.</summary>
    /// <exception cref="NeedsDiskException">The thread reads from memory only.</exception>
    public static void BeforeWait(DiskExecutor disk, string call, string path)
    {
        ref readonly var rights = ref _granted;
        if (_isMemoryOnly)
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

    public void Dispose() => (_granted, _isMemoryOnly) = (_replaced, _wasMemoryOnly);

    internal static bool Allows(DiskExecutor disk) => Current.Disk == disk || Current.OtherDisk == disk;

    internal static DiskAccess Grant(DiskExecutor disk, DiskClass kind, QueueProgress.Ticket ticket) =>
        new(new Rights { Disk = disk, Kind = kind, Ticket = ticket });

    internal static DiskAccess Add(DiskExecutor disk) =>
        new(Allows(disk) ? Current : Current with { Disk = disk, OtherDisk = Current.Disk });

    /// <summary>See <see cref="MemoryOnly"/>.</summary>
    public readonly ref struct MemoryOnlyScope(bool isOutermost)
    {
        public void Dispose()
        {
            if (isOutermost)
            {
                _isMemoryOnly = false;
            }
        }
    }

    private readonly record struct Rights(
        DiskExecutor? Disk, DiskExecutor? OtherDisk, DiskClass Kind, QueueProgress.Ticket? Ticket);
}
