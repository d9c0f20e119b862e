using System.Diagnostics.Metrics;
using FastLog.Cluster.Failover;
using FastLog.Platform.Sharing;
using FastLog.Storage;

namespace FastLog.Cluster.Health;

/// <summary>The figures of a <see cref="HealthReport"/> as metrics, so that alerts can be made of them.</summary>
internal static class HealthMetrics
{
    /// <summary>Makes the instruments; they live as long as the meter.</summary>
    public static void Attach(Meter meter, ClusterNode node)
    {
        meter.CreateObservableGauge(
            "fastlog.ready", () => HealthReport.Of(NodeFacts.Read(node)).Ready ? 1 : 0, null,
            "1 while the node is registered, has its log directories online, and knows its leaders.");
        meter.CreateObservableGauge(
            "fastlog.log.directories.offline",
            () => NodeFacts.ReadDirectories(node).Count(directory => !directory.Online),
            null,
            "Log directories that failed, or could not be opened at the start.");
        meter.CreateObservableGauge(
            "fastlog.journal.offline",
            () => JournalHealth.Read(node)?.Problem is null ? 0 : 1,
            null,
            "1 after the device of log.flush.journal.dir has failed.");
        meter.CreateObservableGauge(
            "fastlog.disk.free", () => PerDisk(node, directory => directory.FreeBytes), "By",
            "Free space of the file system under a log directory, or under log.flush.journal.dir.");
        meter.CreateObservableGauge(
            "fastlog.disk.size", () => PerDisk(node, directory => directory.TotalBytes), "By",
            "Size of the file system under a log directory, or under log.flush.journal.dir.");
        meter.CreateObservableGauge(
            "fastlog.queue.age", () => PerQueue(node), "s",
            "Age of the oldest work in a queue that must move, such as that of a disk; 0 while it is idle.");
        meter.CreateObservableGauge(
            "fastlog.backlog", () => PerBacklog(node, (_, backlog) => backlog.SizeInBytes), "By",
            "Records that a class of background work has yet to copy, upload, compact, delete or read on a disk.");
        meter.CreateObservableGauge(
            "fastlog.backlog.growth.bytes.per.second",
            () => PerBacklog(node, (_, backlog) => BacklogCheck.KeepsGrowing(backlog) ? backlog.LastingGrowth : 0),
            null,
            "How fast a backlog grows that has kept growing for a minute or more; 0 for any other.");
        meter.CreateObservableGauge(
            "fastlog.backlog.time.left",
            () => PerBacklog(node, (directory, backlog) => BacklogCheck.KeepsGrowing(backlog)
                ? BacklogCheck.RoomBytesOf(directory, backlog.Kind) / backlog.LastingGrowth
                : null),
            "s",
            "Time until a growing backlog fills its disk, or until retention can overtake late consumers.");
        meter.CreateObservableGauge(
            "fastlog.backlog.urgency", () => PerBacklog(node, (_, backlog) => backlog.Urgency), null,
            "Up to 1, a backlog waits for the disk. From 1 to 2 its harm is near, and it costs producers their rate.");
        meter.CreateObservableGauge(
            "process.max.fds", () => OpenFilesLimit.OfProcess(), null, "The limit of open file descriptors.");
    }

    private static IEnumerable<Measurement<double>> PerBacklog(
        ClusterNode node, Func<LogDirectory, Backlog, double?> read) =>
        from directory in node.LogDirectories
        from backlog in BacklogCheck.MeasuredIn(directory)
        let value = read(directory, backlog)
        where value is not null
        select new Measurement<double>(
            value.Value,
            new KeyValuePair<string, object?>("directory", directory.DirectoryPath),
            new KeyValuePair<string, object?>("kind", BacklogCheck.LabelOf(backlog.Kind)));

    private static IEnumerable<Measurement<double>> PerQueue(ClusterNode node) =>
        node.Queues.All.Select(queue => new Measurement<double>(
            queue.Oldest.Age.TotalSeconds,
            new KeyValuePair<string, object?>("kind", Stall.LabelOf(queue.Kind)),
            new KeyValuePair<string, object?>("queue", queue.Name)));

    private static IEnumerable<Measurement<long>> PerDisk(ClusterNode node, Func<DirectoryHealth, long> read) =>
        NodeFacts.ReadDirectories(node)
            .Concat(JournalHealth.Read(node) is { } journal
                ? [new DirectoryHealth(journal.Path, Online: true, journal.TotalBytes, journal.FreeBytes)]
                : [])
            .Where(directory => directory.TotalBytes > 0)
            .Select(directory => new Measurement<long>(
                read(directory), new KeyValuePair<string, object?>("directory", directory.Path)));
}
