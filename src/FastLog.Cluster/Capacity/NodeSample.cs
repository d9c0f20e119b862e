using FastLog.Storage;
using FastLog.Storage.Directories;

namespace FastLog.Cluster.Capacity;

/// <summary>The counters of a broker at one moment. Two samples give a <see cref="CapacityReport"/>.</summary>
/// <param name="AtSeconds">The time, on a clock that never goes back.</param>
public sealed record NodeSample(double AtSeconds)
{
    public HostSample Host { get; init; } = HostSample.Unknown;

    /// <summary>What the configuration says that each log directory's disk can do in a second.</summary>
    public DiskAmount DiskLimit { get; init; }

    public Dictionary<string, DirectorySample> Directories { get; init; } = [];

    /// <summary>What was fetched from each partition. The directories have what was appended.</summary>
    public Dictionary<TopicPartition, Work> Fetched { get; init; } = [];

    public Dictionary<(int LeaderId, int Share, int Lane), double> FetcherSeconds { get; init; } = [];

    public Dictionary<long, (ClientName Client, Work Work)> Connections { get; init; } = [];

    /// <summary>The directories whose devices a sample may ask for.</summary>
    public static IEnumerable<string> PathsOf(ClusterNode node) =>
        node.LogDirectories.SelectMany(one => new[] { one.DirectoryPath, one.JournalFolder }).OfType<string>();

    /// <summary>Reads all but the connections, which the node does not know.</summary>
    public static NodeSample Read(ClusterNode node, double atSeconds, Func<IEnumerable<string>, HostSample> readHost)
    {
        var directories = node.LogDirectories.Where(directory => !directory.IsOffline)
            .ToDictionary(directory => directory.DirectoryPath, ReadDirectory);
        return new NodeSample(atSeconds)
        {
            Host = readHost(directories.Keys.Union(directories.Values.Select(one => one.JournalPath).OfType<string>())),
            DiskLimit = new(node.Config.DiskBytesPerSecond, node.Config.DiskIops),
            Directories = directories,
            Fetched = node.Replicas.Partitions.Where(led => led.FetchedBytes > 0)
                .AggregateBy(
                    led => led.Log.Partition, default(Work), (sum, led) => sum + new Work(0, 0, led.FetchedBytes))
                .ToDictionary(),
            FetcherSeconds = node.Replication?.FetcherSeconds ?? [],
        };

        DirectorySample ReadDirectory(LogDirectory directory) => new(
            node.Config.CommitJournalBytes > 0 && directory.JournalFailure is null
                ? directory.JournalFolder ?? directory.DirectoryPath
                : null,
            directory.ReadLoad(),
            directory.Logs.Where(log => log.Totals.Batches > 0 && !log.Partition.IsMetadata)
                .AggregateBy(
                    log => log.Partition,
                    default(Work),
                    (sum, log) => sum + new Work(log.Totals.Bytes, log.Totals.Batches))
                .ToDictionary());
    }
}

/// <summary>The counters of a log directory.</summary>
/// <param name="JournalPath">The directory that has its journal; null without a journal.</param>
/// <param name="Load">Its commits and its device.</param>
/// <param name="Appended">What was appended to each partition, as a leader and as a follower.</param>
public sealed record DirectorySample(
    string? JournalPath, DirectoryLoad Load, Dictionary<TopicPartition, Work> Appended)
{
    public DiskAmount LearnedLimit => new(Load.Limit.Bytes, Load.Limit.Requests);
}

/// <summary>Connections that agree in these three count as one client.</summary>
public readonly record struct ClientName(string? ClientId, string User, string Host)
{
    public override string ToString() => $"{ClientId} ({User} at {Host})".TrimStart();
}
