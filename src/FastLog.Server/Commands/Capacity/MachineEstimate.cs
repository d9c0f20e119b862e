using FastLog.Client;
using FastLog.Cluster.Capacity;
using static System.FormattableString;

namespace FastLog.Server.Commands.Capacity;

/// <summary>The traffic that a cluster is planned for.</summary>
/// <param name="BytesPerSecond">What producers write, after compression.</param>
/// <param name="RetentionMs">For how long the brokers' disks keep it.</param>
/// <param name="Readers">How often each record is read, such as by so many consumer groups.</param>
/// <param name="ReplicationFactor">The replicas of each partition.</param>
internal sealed record Workload(double BytesPerSecond, long RetentionMs, int Readers, int ReplicationFactor)
{
    /// <summary>How often a leader sends each record: to its followers, and to the readers.</summary>
    public int SendsCount => ReplicationFactor - 1 + Readers;

    /// <summary>The disk space of one machine; null for that of the measured brokers.</summary>
    public double? DiskBytes { get; init; }

    /// <summary>What one machine's network carries in each direction; null if the operator has not said.</summary>
    public double? NetworkBytesPerSecond { get; init; }
}

/// <summary>What a workload asks of one resource, in bytes or in bytes per second.</summary>
/// <param name="Resource">disk-speed, disk-space, cores or network.</param>
/// <param name="Total">What the whole cluster needs.</param>
/// <param name="OfMachine">The most that one machine gives.</param>
/// <param name="PlannedShare">How much of that is to be used.</param>
internal sealed record ResourceNeed(string Resource, double Total, double OfMachine, double PlannedShare)
{
    public double Machines => Total / (OfMachine * PlannedShare);
}

/// <summary>How many machines like the measured brokers a workload needs; asks nobody.</summary>
/// <param name="Machines">Their number, with room for one that is lost; null if the measurements do not tell.</param>
/// <param name="Limit">The resource that needs the most machines.</param>
/// <param name="Summary">The answer in words, or why there is none.</param>
internal sealed record MachineEstimate(long? Machines, string? Limit, string Summary)
{
    public const string DiskSpace = "disk-space";

    // The other half is for bursts, and for consumers and replicas that catch up.
    private const double RateShare = 0.5;
    private const double SpaceShare = 0.8;
    private const double TenGigabits = 10e9 / 8;

    // What a broker spends even without traffic would make the peak of one with much less than the others look tiny.
    private const double BusiestShareMin = 0.5;

    // A quorum of fewer controllers does not outlast the loss of one.
    private const int VotersMin = 3;

    private const string LoadAdvice =
        "Ask again while the cluster takes at least a tenth of the traffic that it could, "
        + "such as during 'fastlog bench sustain' on a test cluster. Unless that load saturates the disks, set "
        + "log.disk.bytes.per.second and log.disk.iops to their rated throughput and IOPS.";

    private static readonly string[] DiskKinds = [Resource.Disk, Resource.DiskBytes, Resource.DiskIops];

    private static readonly string[] CpuKinds =
        [Resource.Cores, Resource.CommitPath, Resource.SocketThreads, Resource.Replication];

    public IReadOnlyList<ResourceNeed> Needs { get; init; } = [];

    /// <summary>Without an answer: why each broker has no estimate, and what to do.</summary>
    public IReadOnlyList<string> Advice { get; init; } = [];

    public IReadOnlyList<string> Assumptions { get; init; } = [];

    /// <param name="load">The planned traffic.</param>
    /// <param name="brokers">What the brokers have measured.</param>
    /// <param name="directories">Their log directories.</param>
    public static MachineEstimate Of(
        Workload load, IReadOnlyList<BrokerCapacity> brokers, IReadOnlyList<LogDirectoryDescription> directories)
    {
        var measured = brokers.Where(broker => broker is { PeakBytesPerSecond: > 0, BytesPerSecond: > 0 }).ToList();
        if (measured.Count == 0)
        {
            return new(null, null, "There is no estimate, because no broker could measure its peak throughput.")
            {
                Advice = [.. brokers.Select(broker => $"Broker {broker.BrokerId}: {broker.Summary}"), LoadAdvice],
            };
        }

        var rateMin = BusiestShareMin * measured.Max(broker => broker.BytesPerSecond);
        var thin = measured.FindAll(broker => broker.BytesPerSecond < rateMin);
        measured.RemoveAll(thin.Contains);
        if ((load.DiskBytes ?? measured.Min(broker => SpaceOf(broker, directories))) is not { } space)
        {
            return new(null, null, "There is no estimate, because the size of the brokers' disks is unknown.")
            {
                Advice = ["Give it with --disk-space."],
            };
        }

        var appended = load.BytesPerSecond * load.ReplicationFactor;
        var disk = Weakest(measured, broker => PeakOf(broker, DiskKinds));
        var cores = Weakest(measured, broker => PeakOf(broker, CpuKinds) / CostOfReads(broker, load));
        ResourceNeed?[] needs =
        [
            disk is null ? null : new("disk-speed", appended, disk.BytesPerSecond, RateShare),
            new(DiskSpace, appended * load.RetentionMs / 1000, space, SpaceShare),
            cores is null ? null : new("cores", appended, cores.BytesPerSecond, RateShare),
            new(
                "network",
                Math.Max(appended, load.BytesPerSecond * load.SendsCount),
                load.NetworkBytesPerSecond ?? TenGigabits,
                RateShare),
        ];
        return Conclude([.. needs.OfType<ResourceNeed>()], load) with
        {
            Assumptions =
            [
                .. AssumptionsOf(measured, thin), SourceOf(disk, "disks"), SourceOf(cores, "cores"),
                .. AssumptionsOf(load),
            ],
        };
    }

    private static MachineEstimate Conclude(IReadOnlyList<ResourceNeed> needs, Workload load)
    {
        var limit = needs.MaxBy(need => need.Machines)!;
        var (working, least) = ((long)Math.Ceiling(limit.Machines), Math.Max(VotersMin, load.ReplicationFactor));
        var name = limit.Resource.Replace('-', ' ');
        var purpose = least > VotersMin ? "each replica has its own" : "one can be lost";
        var summary = working + 1 >= least
            ? $"You need {working + 1} machines: {working} for the load, and room for one that is lost. "
                + $"The limiting resource is {name}."
            : $"You need {least} machines, so that {purpose}. "
                + $"The load alone would fit on {working}, and its limiting resource is {name}.";
        if (limit.Resource == DiskSpace && working + 1 > least)
        {
            summary += " That is for this rate around the clock. If it is only your peak, ask again with the mean rate "
                + "for the space, and keep the other rows from this answer.";
        }

        return new(Math.Max(working + 1, least), limit.Resource, summary) { Needs = needs };
    }

    private static Peak? Weakest(List<BrokerCapacity> brokers, Func<BrokerCapacity, double?> peakOf) =>
        brokers.Select(broker => peakOf(broker) is { } rate ? new Peak(broker, rate) : null).OfType<Peak>()
            .MinBy(peak => peak.BytesPerSecond);

    /// <summary>The most that some resources let a broker append. The broker's own estimate is that of its nearest
    /// limit, so no resource allows less.</summary>
    private static double? PeakOf(BrokerCapacity broker, string[] kinds) =>
        broker.Resources.Where(one => kinds.Contains(one.Kind)).Max(one => one.Load) is > 0 and var load
            ? Math.Max(broker.BytesPerSecond!.Value / load, broker.PeakBytesPerSecond!.Value)
            : null;

    /// <summary>By which factor the planned readers and followers cost more CPU time than the measured ones. Fewer
    /// readers earn no discount, because the prices are rough.</summary>
    private static double CostOfReads(BrokerCapacity broker, Workload load)
    {
        var received = broker.Topics.Sum(topic => topic.ReceivedBytesPerSecond);
        var measured = received > 0 ? broker.Topics.Sum(topic => topic.SentBytesPerSecond) / received : 0;
        var planned = (double)load.SendsCount / load.ReplicationFactor;
        return Math.Max(1, Cost.PriceOf(new(1, 0, planned)) / Cost.PriceOf(new(1, 0, measured)));
    }

    // Log directories on one disk each report all of its space.
    private static double? SpaceOf(BrokerCapacity broker, IReadOnlyList<LogDirectoryDescription> directories) =>
        directories.Where(one => one.BrokerId == broker.BrokerId && one.TotalBytes > 0)
            .Select(one => (double)one.TotalBytes).Order()
            .Take(Math.Max(1, broker.Resources.Count(one => one.Kind == Resource.Disk)))
            .Sum() is > 0 and var bytes
            ? bytes
            : null;

    private static string SourceOf(Peak? peak, string resource) => peak?.Broker is { } broker
        ? Invariant($"The peak of the {resource} is that of broker {broker.BrokerId}, from {broker.Seconds:0} s ")
            + $"in which it appended {Resource.ShowRate(broker.BytesPerSecond!.Value)}."
        : $"The limit of the {resource} is unknown, but they kept up while another resource was full.";

    private static IEnumerable<string> AssumptionsOf(List<BrokerCapacity> measured, List<BrokerCapacity> thin)
    {
        var ids = string.Join(", ", measured.Select(one => one.BrokerId));
        yield return $"Each machine is like the weakest of the measured brokers ({ids}), with only the CPU time that "
            + "other programs left to it.";
        foreach (var broker in thin)
        {
            yield return $"Broker {broker.BrokerId} does not count: it appended only "
                + $"{Resource.ShowRate(broker.BytesPerSecond!.Value)}, less than half as much as the busiest.";
        }
    }

    private static IEnumerable<string> AssumptionsOf(Workload load)
    {
        yield return $"Producers write {Resource.ShowRate(load.BytesPerSecond)} after compression, with the measured "
            + "batch sizes and TLS settings, and the partitions spread it evenly.";
        yield return "The disk space is for writes at this rate around the clock.";
        yield return load.ReplicationFactor == 1
            ? "Each partition has one replica, so a lost machine takes its partitions offline."
            : $"Each partition has {load.ReplicationFactor} replicas, and all keep the whole retention on their disks.";
        yield return $"The readers ({load.Readers}) keep up, so they read from memory and not from the disks.";
        yield return load.NetworkBytesPerSecond is null
            ? "The network is not measured: each machine is taken to have 10 Gbit/s. Give yours with --network."
            : "The network is not measured: each machine has the rate of --network in both directions.";
        yield return "With one machine lost, half of each rate stays free for bursts and for catching up, and a fifth "
            + "of the space. Memory is not counted.";
    }

    private sealed record Peak(BrokerCapacity Broker, double BytesPerSecond);
}
