using System.Collections.Concurrent;
using FastLog.Platform;
using FastLog.Storage.Gathering;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>What the segments of one directory share: its disk, descriptors and memory, each with a bound.</summary>
public sealed class DirectoryResources
{
    private readonly ConcurrentDictionary<string, int> _failedFiles = new();

    public DirectoryResources(
        DiskExecutor disk,
        LogDirectoryOptions options,
        IFileSystem files,
        TimeProvider time,
        ILogger logger,
        Func<bool> isOffline)
    {
        (Disk, Options, Files, Time, Logger) = (disk, options, files, time, logger);
        ProducerIdExpirationMs = options.ProducerIdExpirationMs;
        IndexCache = new IndexCache(options.IndexCacheBytes);
        TailCache = options.AppendBufferBytes >= TailCache.ChunkBytes ? new TailCache(options) : null;
        Space = new DirectorySpace(disk.Path, this, isOffline);
    }

    public DiskExecutor Disk { get; }

    public LogDirectoryOptions Options { get; }

    public IFileSystem Files { get; }

    public TimeProvider Time { get; }

    public ILogger Logger { get; }

    public DirectorySpace Space { get; }

    public IndexCache IndexCache { get; }

    /// <summary>Where appends may be gathered; null when they must be written at once.</summary>
    public TailCache? TailCache { get; }

    /// <summary>Held while a large batch is unpacked, and until it is written if it was packed anew.</summary>
    public SemaphoreSlim LargeBatches { get; } = new(1);

    public required OpenSegmentFiles OpenFiles { get; init; }

    public required Writeback Writeback { get; init; }

    /// <summary>The one option that changes while the directory is open.</summary>
    public long ProducerIdExpirationMs
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    public long NowMs => Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Logs a file that requests cannot use. Once for each file: they may ask for it often.</summary>
    public void ReportFailedFile(DiskException failure)
    {
        if (_failedFiles.TryAdd(failure.Path, failure.ErrorNumber))
        {
            Logger.LogError(
                "{Problem}. Requests that need it fail with KAFKA_STORAGE_ERROR; all others are served",
                failure.Message);
        }
    }
}
