using System.Collections.Concurrent;
using FastLog.Platform;
using FastLog.Storage;

namespace FastLog.Cluster.Failover;

/// <summary>Probes a log directory on a thread of its own, which may hang for as long as the disk does.</summary>
internal sealed class WatchedDirectory(LogDirectory directory, bool holdsMetadata, IFileSystem files)
    : IWatchedDisk, IDisposable
{
    public const string FileName = "disk-probe";

    // Less would be used up again at once.
    private const long RoomBytesMin = 8 * 1024 * 1024;

    private static readonly byte[] Block = new byte[IFile.BlockBytes];

    private readonly ConcurrentQueue<(DiskProbe Probe, Action<bool> OnProbed)> _probes = [];
    private IWorker? _worker;

    public Guid DirectoryId => directory.DirectoryId;

    public string Path => directory.DirectoryPath;

    public bool HoldsMetadata => holdsMetadata;

    public bool IsOffline => directory.IsOffline;

    public long CommitMs => directory.CommitMs;

    public long RefusalsCount => directory.NoSpaceCount;

    private string FilePath => System.IO.Path.Combine(Path, FileName);

    public void Begin(DiskProbe probe, Action<bool> onProbed)
    {
        _probes.Enqueue((probe, onProbed));
        (_worker ??= NodeEnvironment.Current.CreateWorker("disk probe " + Path, Turn)).Wake();
    }

    /// <summary>Ends after the probe at work, and removes its file.</summary>
    public void Dispose()
    {
        if (_worker is null)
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
            next.OnProbed(Try(HasRoom));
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
