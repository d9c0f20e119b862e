using System.Collections.Concurrent;
using FastLog.Platform;
using FastLog.Storage;

namespace FastLog.Cluster.Failover;

/// <summary>Probes one device of a log directory on a further thread of its executor, so that a probe waits for the
/// device and never for other work.</summary>
/// <param name="directory">The directory.</param>
/// <param name="holdsMetadata">Whether it has the metadata log.</param>
/// <param name="files">The disks.</param>
/// <param name="configuredRate">Gives <c>log.disk.bytes.per.second</c> as it is now.</param>
/// <param name="isJournal">Whether the device is that of its journal, and not that of its segments.</param>
internal sealed class WatchedDirectory(
    LogDirectory directory, bool holdsMetadata, IFileSystem files, Func<long> configuredRate, bool isJournal)
    : IWatchedDisk, IDisposable
{
    public const string FileName = "disk-probe";

    // Less would be used up again at once.
    private const long RoomBytesMin = 8 * 1024 * 1024;

    // Reads and maintenance take longer than commits on a disk that is well.
    private static readonly TimeSpan SuspectAge = TimeSpan.FromMilliseconds(500);

    private static readonly byte[] Block = new byte[IFile.BlockBytes];

    private readonly OwnedFileSystem _files = new(files, directory.Disk);
    private readonly ConcurrentQueue<(DiskProbe Probe, Action<bool> OnProbed)> _probes = [];
    private IWorker? _worker;
    private volatile bool _isSyncDue;
    private volatile bool _hasFile;

    public Guid DirectoryId => directory.DirectoryId;

    public string Path => isJournal ? directory.JournalFolder! : directory.DirectoryPath;

    public bool HoldsMetadata => holdsMetadata;

    public bool IsOffline => directory.IsOffline || (isJournal && directory.JournalFailure is not null);

    // A device that stalls still takes the probe's writes into the page cache. Whatever work hangs on it starts syncs.
    public long WaitMs => directory.Disk.Progress.Oldest.Age is var age && age >= SuspectAge
        ? (long)age.TotalMilliseconds
        : directory.CommitMs;

    // A full journal refuses no write: commits sync the segments meanwhile.
    public long RefusalsCount => isJournal ? 0 : directory.NoSpaceCount;

    public DeviceWork Work => isJournal
        ? default
        : new(directory.Disk.Device.MovedBytes, configuredRate(), directory.Disk.Device.Limit.Bytes);

    // Several directories share the folder of their journals.
    private string FilePath => System.IO.Path.Combine(Path, isJournal ? $"{FileName}.{DirectoryId:N}" : FileName);

    /// <summary>Every device that the directory's acknowledgements wait for.</summary>
    public static IEnumerable<WatchedDirectory> AllOf(
        LogDirectory directory, bool holdsMetadata, IFileSystem files, Func<long> configuredRate)
    {
        yield return new WatchedDirectory(directory, holdsMetadata, files, configuredRate, isJournal: false);
        if (directory.JournalFolder is not null)
        {
            yield return new WatchedDirectory(directory, holdsMetadata, files, configuredRate, isJournal: true);
        }
    }

    /// <summary>Starts the thread now, because later the process may have none to spare.</summary>
    public void Start()
    {
        _worker = directory.Disk.CreateWorker("disk probe " + Path, DiskClass.Commit, Turn);
        _worker.Wake();
    }

    /// <summary>Syncs one block, so that a device without other work shows an age when it hangs.</summary>
    public void Sync()
    {
        _isSyncDue = !IsOffline;
        _worker!.Wake();
    }

    public void Begin(DiskProbe probe, Action<bool> onProbed)
    {
        _probes.Enqueue((probe, onProbed));
        _worker!.Wake();
    }

    /// <summary>Ends after the probe at work, and removes its file.</summary>
    public void Dispose()
    {
        // The probe of a journal that was given up may hang for ever, and must not hold up the stop.
        if (_worker is null || (isJournal && directory.JournalFailure is not null))
        {
            return;
        }

        _worker.Close();
        using var access = directory.Disk.Borrow();
        Try(DeleteFile);
    }

    // Whether a directory has failed is found out by the writes that matter.
    private static bool Try(Func<bool> action)
    {
        try
        {
            return action();
        }
        catch (IOException)
        {
            return false;
        }
    }

    private int Turn()
    {
        // A journal that was given up may hang for ever, while the directory's own disk is well.
        DiskAccess.Ticket?.IsAbandoned = isJournal ? () => IsOffline : null;
        if (_probes.TryDequeue(out var next))
        {
            Try(() => Write(next.Probe));
            next.OnProbed(isJournal || Try(HasRoom));
        }
        else if (_isSyncDue)
        {
            _isSyncDue = false;
            Try(() => Write(DiskProbe.Sync));
        }

        return _isSyncDue ? 0 : Timeout.Infinite;
    }

    private bool DeleteFile()
    {
        if (_hasFile)
        {
            _files.DeleteFile(FilePath);
        }

        return _hasFile;
    }

    private bool Write(DiskProbe probe)
    {
        using var file = _files.Open(FilePath, FileOpenMode.OpenOrCreate);
        _hasFile = true;
        file.Write(0, Block);
        if (probe == DiskProbe.Sync)
        {
            file.FlushData();
            _isSyncDue = false;
        }

        return true;
    }

    private bool HasRoom() =>
        directory.Space.Measure() is var space && space.UsableBytes >= Math.Min(RoomBytesMin, space.TotalBytes / 20);
}
