using FastLog.Platform;
using FastLog.Raft.Quorum;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Raft.Log;

/// <summary>
/// The file with a replica's <see cref="Promises"/>. It lies in the log directory, so it outlives the metadata log's
/// folder, and Kafka passes over it. How far the log has come is written at once, but synced by a timer: no append
/// waits for it, and a power cut may leave it a second behind. One writer at a time.
/// </summary>
internal sealed class PromisesFile : IDiskWork, IDisposable
{
    public const string FileName = "fastlog-quorum-promises";
    public const int SyncDelayMs = 1_000;

    private readonly IFile _file;
    private readonly ITimer _timer;
    private readonly ILogger _logger;
    private readonly Lock _syncLock = new();
    private int _isUnsynced;

    /// <summary>Opens the file, which holds these promises.</summary>
    public PromisesFile(IFileSystem files, DiskExecutor disk, Promises held, TimeProvider time, ILogger logger)
    {
        Current = held;
        _logger = logger;
        _file = files.Open(PathIn(disk.Path), FileOpenMode.ReadWrite);
        _timer = time.CreateTimer(
            _ => disk.Queue(DiskClass.WriteOut, this), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

        // The process before may have been killed before it synced.
        SyncLater();
    }

    /// <summary>What was written last.</summary>
    public Promises Current { get; private set; }

    public static string PathIn(string directory) => Path.Combine(directory, FileName);

    /// <summary>What a log directory holds; null when the file is missing or damaged.</summary>
    public static Promises? Read(IFileSystem files, string directory) =>
        PromisesFormat.Read(ReadBytes(files, directory));

    /// <summary>Whether the file has these promises, and no damage.</summary>
    public static bool Holds(IFileSystem files, string directory, Promises promises) =>
        ReadBytes(files, directory).AsSpan().SequenceEqual(PromisesFormat.Write(promises));

    /// <summary>Makes the file anew: a crash leaves the old one or the new one.</summary>
    public static void Create(IFileSystem files, string directory, Promises promises) =>
        new SideFile(files, PathIn(directory)).WriteBytes(PromisesFormat.Write(promises));

    /// <summary>Writes what must survive a crash.</summary>
    public void Store(Promises promises)
    {
        _file.Write(0, PromisesFormat.Write(promises));
        _file.FlushData();
        Current = promises;
    }

    /// <summary>Writes what a crash may take back.</summary>
    public void Note(Promises promises)
    {
        try
        {
            _file.Write(0, PromisesFormat.Write(promises));
            Current = promises;
            SyncLater();
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            // What the file says is still true, and the next note makes up for this one.
        }
    }

    public void Dispose()
    {
        _timer.Dispose();
        lock (_syncLock)
        {
            Sync();
            _file.Dispose();
        }
    }

    void IDiskWork.Run() => Sync();

    void IDiskWork.Finish()
    {
    }

    private static byte[] ReadBytes(IFileSystem files, string directory)
    {
        var bytes = new byte[PromisesFormat.SizeInBytes];
        if (files.FileExists(PathIn(directory)))
        {
            using var file = files.Open(PathIn(directory), FileOpenMode.Read);
            file.Read(0, bytes);
        }

        return bytes;
    }

    private void SyncLater()
    {
        if (Interlocked.Exchange(ref _isUnsynced, 1) == 0)
        {
            _timer.Change(TimeSpan.FromMilliseconds(SyncDelayMs), Timeout.InfiniteTimeSpan);
        }
    }

    private void Sync()
    {
        lock (_syncLock)
        {
            try
            {
                if (Interlocked.Exchange(ref _isUnsynced, 0) == 1)
                {
                    _file.FlushData();
                }
            }
            catch (DiskException failure)
            {
                // A disk that has failed ends the node at the log's next sync.
                _logger.LogWarning(
                    "{Problem}. The file could not be synced to disk, so it may be outdated after a power failure",
                    failure.Message);
            }
        }
    }
}
