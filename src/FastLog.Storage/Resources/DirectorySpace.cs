using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>How full the disk of a log directory is, and how room is made when it is full. Thread-safe.</summary>
public sealed class DirectorySpace
{
    private const long ReportIntervalMs = 60_000;
    private const long LittleSpaceBytes = 8 * 1024 * 1024;

    private readonly Lock _reportLock = new();
    private readonly string _path;
    private readonly DirectoryResources _resources;
    private readonly Func<bool> _isOffline;
    private (long? AtMs, long RefusalsCount) _reported;
    private long _refusalsCount;
    private long _fullMs;
    private volatile StrongBox<DiskSpace>? _measured;

    internal DirectorySpace(string path, DirectoryResources resources, Func<bool> isOffline)
    {
        (_path, _resources, _isOffline) = (path, resources, isOffline);
        Removal = new DelayedRemoval(resources.Disk, resources.Files, resources.Time, resources.Logger, () => IsFull);
        Reserve = new SpaceReserve(resources.Files, path, resources.Options.SpaceReserveBytes, resources.Logger);
    }

    /// <summary>How often a write was refused for lack of space.</summary>
    public long RefusalsCount => Volatile.Read(ref _refusalsCount);

    /// <summary>What <see cref="Measure"/> last found, for threads that must not wait for the disk.</summary>
    public DiskSpace? LastMeasured => _measured?.Value;

    internal SpaceReserve Reserve { get; }

    internal DelayedRemoval Removal { get; }

    /// <inheritdoc cref="DelayedRemoval.OverdueBytes"/>
    public long OverdueBytes => Removal.OverdueBytes;

    // A full quota shows by refusals only: for a while after one, whoever was refused wants the next free room.
    internal bool IsFull =>
        (Volatile.Read(ref _fullMs) is > 0 and var fullMs && _resources.NowMs - fullMs is >= 0 and < ReportIntervalMs)
        || Lacks(LittleSpaceBytes);

    /// <summary>Size and free space of the file system that the directory lies in.</summary>
    /// <exception cref="DiskException">The disk does not say; the directory stays as it is.</exception>
    public DiskSpace Measure() => (_measured = new(_resources.Files.SpaceOf(_path))).Value;

    /// <summary>Fills the reserve again as far as there is room. Producers are refused until it is whole.</summary>
    public void KeepReserve()
    {
        if (!Reserve.IsWhole && !_isOffline())
        {
            Removal.RemoveDue();
            Reserve.Fill();
        }
    }

    /// <summary>Refuses a write that would take the room of the reserve, unless that can be filled by now.</summary>
    internal void RequireReserve()
    {
        KeepReserve();
        Reserve.ThrowUnlessWhole();
    }

    /// <summary>Whether fewer bytes are free. A disk that does not tell may still take them.</summary>
    internal bool Lacks(long bytes)
    {
        try
        {
            return Measure().UsableBytes < bytes;
        }
        catch (DiskException)
        {
            return false;
        }
    }

    /// <summary>
    /// Does a small write that a full disk must not stop: one that frees space, or that a start or a stop needs. It
    /// is begun again whenever room was made, so it must leave nothing half done.
    /// </summary>
    internal void UseReserve(Action write)
    {
        while (true)
        {
            try
            {
                write();
                return;
            }
            catch (DiskException failure) when (failure.IsOutOfSpace)
            {
                if (!TryMakeRoom())
                {
                    throw;
                }
            }
        }
    }

    /// <summary>The disk refused such a write. Deleted files go first, then a slice of the reserve.</summary>
    internal bool TryMakeRoom()
    {
        Volatile.Write(ref _fullMs, _resources.NowMs);
        return Removal.RemoveDue() > 0 || Reserve.TryGiveUp();
    }

    /// <summary>Counts a refused write. Producers retry many times a second, so it logs once a minute.</summary>
    internal void ReportRefusal(DiskException failure)
    {
        var nowMs = _resources.NowMs;
        long refusals;
        Volatile.Write(ref _fullMs, nowMs);
        lock (_reportLock)
        {
            refusals = ++_refusalsCount - _reported.RefusalsCount;
            if (nowMs - _reported.AtMs < ReportIntervalMs)
            {
                return;
            }

            _reported = (nowMs, _refusalsCount);
        }

        _resources.Logger.LogError(
            "No space left for log directory {Path} ({Failure}): {Refusals} write(s) refused with KAFKA_STORAGE_ERROR. "
            + "Reads continue, and writes resume as soon as there is space",
            _path,
            failure.Message,
            refusals);
    }
}
