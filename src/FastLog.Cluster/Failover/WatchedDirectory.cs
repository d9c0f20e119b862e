using System.Collections.Concurrent;
using FastLog.Platform;
using FastLog.Storage;

namespace FastLog.Cluster.Failover;

/// <summary>Probes one device of a log directory on a thread of its own, which may hang for as long as the device
/// does.</summary>
/// <param name="directory">The directory.</param>
/// <param name="holdsMetadata">Whether it has the metadata log.</param>
/// <param name="files">The disks.</param>
/// <param name="isJournal">Whether the device is that of its journal, and not that of its segments.</param>
internal sealed class WatchedDirectory(LogDirectory directory, bool holdsMetadata, IFileSystem files, bool isJournal)
    : IWatchedDisk, IDisposable
{
    public const string FileName = "disk-probe";

    // Less would be used up again at once.
    private const long RoomBytesMin = 8 * 1024 * 1024;

    private static readonly byte[] Block = new byte[IFile.BlockBytes];

    private readonly ConcurrentQueue<(DiskProbe Probe, Action<bool> OnProbed)> _probes = [];
    private IWorker? _worker;

    public Guid DirectoryId => directory.DirectoryId;

    public string Path => isJournal ? directory.JournalFolder! : directory.DirectoryPath;

    public bool HoldsMetadata => holdsMetadata;

    public bool IsOffline => directory.IsOffline || (isJournal && directory.JournalFailure is not null);

    public long CommitMs => directory.CommitMs;

    // A full journal refuses no write: commits sync the segments meanwhile.
    public long RefusalsCount => isJournal ? 0 : directory.NoSpaceCount;

    // Several directories share the folder of their journals.
    private string FilePath => System.IO.Path.Combine(Path, isJournal ? $"{FileName}.{DirectoryId:N}" : FileName);

    /// <summary>Every device that the directory's acknowledgements wait for.</summary>
    public static IEnumerable<WatchedDirectory> AllOf(LogDirectory directory, bool holdsMetadata, IFileSystem files)
    {
        yield return new WatchedDirectory(directory, holdsMetadata, files, isJournal: false);
        if (directory.JournalFolder is not null)
        {
            yield return new WatchedDirectory(directory, holdsMetadata, files, isJournal: true);
        }
    }

    public void Begin(DiskProbe probe, Action<bool> onProbed)
    {
        _probes.Enqueue((probe, onProbed));
        (_worker ??= NodeEnvironment.Current.CreateWorker("disk probe " + Path, Turn)).Wake();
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
        Try(() =>
        {
            files.DeleteFile(FilePath);
            return true;
        });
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
        while (_probes.TryDequeue(out var next))
        {
            Try(() => Write(next.Probe));
            next.OnProbed(isJournal || Try(HasRoom));
        }

        return Timeout.Infinite;
    }

    private bool Write(DiskProbe probe)
    {
        using var file = files.Open(FilePath, FileOpenMode.OpenOrCreate);
        file.Write(0, Block);
        if (probe == DiskProbe.Sync)
        {
            file.FlushData();
        }

        return true;
    }

    private bool HasRoom() =>
        directory.Space.Measure() is var space && space.UsableBytes >= Math.Min(RoomBytesMin, space.TotalBytes / 20);
}
