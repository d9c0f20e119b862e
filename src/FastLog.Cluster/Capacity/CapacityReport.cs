using static System.FormattableString;

namespace FastLog.Cluster.Capacity;

/// <summary>What limits a broker, and how much more of the same traffic it could take.</summary>
/// <param name="Seconds">The time that was measured; 0 if there was no earlier sample.</param>
/// <param name="Summary">The verdict in words.</param>
public sealed record CapacityReport(double Seconds, string Summary)
{
    // Below these, background work outweighs the traffic, and multiplying it up would mislead.
    private const double LoadMin = 0.1;
    private const double BytesPerSecondMin = 50_000;

    private const double AdvisedLoadMin = 0.4;

    public static CapacityReport Measuring { get; } = new(
        0, "The broker has just begun to measure its load, so it has no capacity estimate yet.");

    public IReadOnlyList<Resource> Resources { get; init; } = [];

    /// <summary>The serial steps of the log directories. They have no part in the verdict.</summary>
    public IReadOnlyList<Resource> Steps { get; init; } = [];

    /// <summary>The resource that is nearest to its limit, of those whose limit is known.</summary>
    public Resource? Nearest { get; init; }

    /// <summary>The bytes of records that the broker appends, as a leader and as a follower.</summary>
    public double BytesPerSecond { get; init; }

    /// <summary>The estimate of the most that it could append; null if unknown.</summary>
    public double? PeakBytesPerSecond { get; init; }

    public IReadOnlyList<string> Advice { get; init; } = [];

    public IReadOnlyList<Cost> Topics { get; init; } = [];

    public IReadOnlyList<Cost> Clients { get; init; } = [];

    /// <summary>The traffic at which disks were saturated. Each report hands it on to the next.</summary>
    public IReadOnlyList<DiskTraffic> DiskPeaks { get; init; } = [];

    public static CapacityReport Of(CapacityWindow window, IReadOnlyList<DiskTraffic> diskPeaks)
    {
        var (cores, commits) = (CpuResources.Cores(window), CpuResources.CommitPath(window));
        var lacksCpu = cores.Busy >= Resource.FullShare || commits.Busy >= Resource.FullShare;
        var disks = DiskTraffic.AllIn(window)
            .Select(disk => DiskVerdict.Of(disk, diskPeaks.FirstOrDefault(peak => peak.Name == disk.Name), lacksCpu))
            .ToList();
        Resource[] resources =
        [
            .. disks.SelectMany(disk => new[] { disk.Bytes, disk.Iops, disk.Whole }),
            cores, commits, CpuResources.SocketThreads(window), CpuResources.Replication(window),
        ];
        var topics = Cost.Rank(window.Topics);
        var report = new CapacityReport(window.Seconds, "")
        {
            Resources = resources,
            Steps = [.. SerialSteps.AllIn(window)],

            // A full resource makes those after it in the list look full too, so the first one counts.
            Nearest = resources.Where(one => one.Load >= LoadMin)
                .MaxBy(one => Math.Min(one.Load!.Value, Resource.FullShare)),
            BytesPerSecond = topics.Sum(topic => topic.Work.ReceivedBytes),
            Topics = topics,
            Clients = Cost.Rank(window.Clients),
            DiskPeaks = [.. disks.Select(disk => disk.Peak).OfType<DiskTraffic>()],
        };
        var unknown = disks.Select(disk => disk.Whole).Append(cores).FirstOrDefault(one => one.Load is null);
        var concluded = report.Conclude(unknown);
        return concluded with { Summary = concluded.Summary + MemoryIn(window), Advice = [.. report.Advise(unknown)] };
    }

    // A directory with only quiet partitions holds a few seconds at most, which says nothing about the busy ones.
    private static string MemoryIn(CapacityWindow window) =>
        window.After.Directories.Values.Select(one => one.Load.CachedSeconds).DefaultIfEmpty().Max()
            is > 0 and var most
            ? Invariant($" Its memory holds up to {most} s of the busy partitions, beside the page cache.")
            : "";

    private CapacityReport Conclude(Resource? unknown)
    {
        var now = $"It appends {Resource.ShowRate(BytesPerSecond)}";
        if (Nearest is not { Load: { } load, Title: var title })
        {
            const string Causes = "its load is too low, or other programs use nearly all cores";
            return this with { Summary = $"{now}. Its peak cannot be estimated: {Causes}." };
        }

        double? peak = BytesPerSecond >= BytesPerSecondMin ? BytesPerSecond / load : null;
        if (load >= Resource.FullShare)
        {
            return this with { Summary = $"{now}, and is at its limit: {title}.", PeakBytesPerSecond = peak };
        }

        if (unknown is not null || peak is null)
        {
            var reason = unknown is null ? "too little is written" : $"no limit is known for {unknown.Title}";
            return this with { Summary = $"{now}. Its peak is unknown: {reason}. Nearest known limit: {title}." };
        }

        var more = Invariant($"{Math.Round((1 / load) - 1, 1):0%} more, or {Resource.ShowRate(peak.Value)}");
        return this with
        {
            Summary = $"{now}, and could take about {more}. Nearest limit: {title}.",
            PeakBytesPerSecond = peak,
        };
    }

    private IEnumerable<string> Advise(Resource? unknown)
    {
        if (Nearest is { Load: >= AdvisedLoadMin })
        {
            yield return Nearest.Advice;
        }

        if (unknown is { Kind: Resource.Disk })
        {
            yield return "For an estimate, set log.disk.bytes.per.second and log.disk.iops to "
                + "the disk's rated throughput and IOPS.";
        }
    }
}
