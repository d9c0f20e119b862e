using System.Diagnostics.Metrics;

namespace FastLog.Storage;

/// <summary>
/// The instruments of this room: what the log directories and the cleaner count anyway, read when somebody asks, and
/// the group commits. What is told per partition or topic is told by the room that knows them.
/// </summary>
public static class StorageMetrics
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "FastLog.Storage";

    /// <summary>Makes the instruments; they live as long as the meter.</summary>
    /// <param name="meter">The broker's meter of this room.</param>
    /// <param name="directories">The log directories.</param>
    /// <param name="cleaner">The threads that compact.</param>
    public static void Attach(Meter meter, IReadOnlyList<LogDirectory> directories, LogCleaner cleaner)
    {
        ArgumentNullException.ThrowIfNull(meter);
        ArgumentNullException.ThrowIfNull(directories);
        ArgumentNullException.ThrowIfNull(cleaner);
        foreach (LogDirectory directory in directories)
            directory.Flusher.Metrics = new CommitMetrics(meter, directory.DirectoryPath, directory.Time);
        AttachCommits(meter, directories);
        AttachFiles(meter, directories);
        meter.CreateObservableCounter(
            "fastlog.cleaner.runs", () => cleaner.CleaningsCount, null, "Logs compacted.");
        meter.CreateObservableCounter(
            "fastlog.cleaner.read",
            () => cleaner.ReadBytes,
            "By",
            "Bytes that compaction read; uncompacted parts count twice.");
        meter.CreateObservableCounter(
            "fastlog.cleaner.freed", () => cleaner.FreedBytes, "By", "Bytes that compaction removed.");
    }

    private static void AttachCommits(Meter meter, IReadOnlyList<LogDirectory> directories)
    {
        meter.CreateObservableCounter(
            "fastlog.commit.rounds",
            () => directories.SelectMany(directory => ByWay(
                directory, directory.Flusher.Journal.RoundsCount, directory.Flusher.Files.RoundsCount)),
            null,
            "Group commits, by whether the commit journal or the logs' own files were synced; one that did both counts twice.");
        meter.CreateObservableCounter(
            "fastlog.commit.flushes",
            () => directories.SelectMany(directory => ByWay(
                directory, directory.Flusher.Journal.LogsCount, directory.Flusher.Files.LogsCount)),
            null,
            "Partition syncs, through the journal or in the segment files.");
        meter.CreateObservableCounter(
            "fastlog.commit.records",
            () => directories.SelectMany(directory => ByWay(
                directory, directory.Flusher.Journal.SizeInBytes, directory.Flusher.Files.SizeInBytes)),
            "By",
            "Bytes of records made durable, by the way it was done; the journal's are written twice.");
        meter.CreateObservableGauge(
            "fastlog.commit.saturation",
            () => directories.Select(
                directory => new Measurement<double>(directory.CommitLoad.SaturatedShare, Tag(directory))),
            null,
            "Share of about the last ten seconds in which commits queued for the device, from 0 to 1.");
        meter.CreateObservableGauge(
            "fastlog.commit.write.target",
            () => PerDirectory(directories, directory => (long)(directory.CommitLoad.BytesPerWrite ?? 0)),
            "By",
            "Mean size of a device write that commits aim for to save bytes; 0 while they aim for low latency.");
        meter.CreateObservableGauge(
            "fastlog.commit.device.bytes.per.second",
            () => PerDirectory(directories, directory => (long)directory.CommitLoad.DeviceBytesPerSecond),
            null,
            "Bytes per second that the device is known to take at most; 0 while that is unknown.");
        meter.CreateObservableGauge(
            "fastlog.commit.device.iops",
            () => PerDirectory(directories, directory => (long)directory.Disk.Device.Limit.Requests),
            null,
            "Requests per second that the device is estimated to take at most; 0 while that is unknown.");
        meter.CreateObservableGauge(
            "fastlog.commit.round.target",
            () => directories.Select(
                directory => new Measurement<double>(directory.Disk.Device.Plan.RoundSeconds, Tag(directory))),
            "s",
            "Device time that one round of segment writes is planned to take, once the device's limit is known.");
    }

    private static void AttachFiles(Meter meter, IReadOnlyList<LogDirectory> directories)
    {
        meter.CreateObservableGauge(
            "fastlog.log.directory.online",
            () => PerDirectory(directories, directory => directory.IsOffline ? 0 : 1),
            null,
            "1 while the log directory is in service, 0 after its disk failed.");
        meter.CreateObservableGauge(
            "fastlog.log.directory.logs",
            () => PerDirectory(directories, directory => directory.Logs.Count),
            null,
            "Open logs of the directory, the metadata log among them.");
        meter.CreateObservableGauge(
            "fastlog.log.directory.size",
            () => PerDirectory(directories, directory => directory.Logs.Sum(log => log.SizeInBytes)),
            "By",
            "Bytes of all segments in the directory.");
        meter.CreateObservableGauge(
            "fastlog.log.directory.cache",
            () => PerDirectory(directories, directory => directory.AppendBufferUsedBytes),
            "By",
            "The recent records that the broker's own memory holds, beside the page cache.");
        meter.CreateObservableGauge(
            "fastlog.log.directory.cache.history",
            () => PerDirectory(directories, directory => directory.CachedSeconds),
            "s",
            "How long ago the oldest of those records were written.");
        meter.CreateObservableGauge(
            "fastlog.log.directory.segments",
            () => PerDirectory(directories, directory => directory.Logs.Sum(log => (long)log.SegmentCount)),
            null,
            "Segments in the directory.");
        meter.CreateObservableGauge(
            "fastlog.log.directory.open.files",
            () => PerDirectory(directories, directory => directory.OpenFilesCount),
            null,
            "Segment files that are open.");
        meter.CreateObservableCounter(
            "fastlog.retention.deleted.segments",
            () => PerDirectory(directories, directory => directory.DeletedSegmentsCount),
            null,
            "Segments deleted by retention.");
    }

    private static IEnumerable<Measurement<long>> PerDirectory(
        IReadOnlyList<LogDirectory> directories, Func<LogDirectory, long> read) =>
        directories.Select(directory => new Measurement<long>(read(directory), Tag(directory)));

    private static Measurement<long>[] ByWay(LogDirectory directory, long journal, long files) =>
    [
        new(journal, Tag(directory), new KeyValuePair<string, object?>("way", "journal")),
        new(files, Tag(directory), new KeyValuePair<string, object?>("way", "files")),
    ];

    private static KeyValuePair<string, object?> Tag(LogDirectory directory) => new("directory", directory.DirectoryPath);
}
