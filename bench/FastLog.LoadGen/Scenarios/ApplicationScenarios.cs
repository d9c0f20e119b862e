using FastLog.LoadGen.Results;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Scenarios;

/// <summary>What an application gets that keeps its client and its defaults, on three nodes in three zones.</summary>
internal static class ApplicationScenarios
{
    private static readonly LoadShape Events = new(LoadType.Application)
    {
        HasDuration = true,
        PartitionsCount = 48,
        RecordSizeBytes = 500,
        PeerSync = PeerSync.Both,
        IsIdempotent = false,

        // A run ends early at 4 GB, because modelled volumes keep all three replicas in memory.
        RecordsCount = 8_000_000,
        WarmupRecordsCount = 0,
    };

    private static readonly Figure[] Shown =
    [
        RecordsPerSecond, TransactionsPerSecond, P50Ms, P99Ms, ReadP50Ms, ReadP99Ms, ReadRecordsPerSecond, BrokerCpus,
        BrokerCpuSecondsPerGigabyte, GeneratorCpus, DeviceShare, CoresShare,
    ];

    public static Scenario SteadyEvents { get; } =
        Row("events", "2,000 keyed events a second to 48 partitions", Events with { Rate = 2_000 }, P50Ms, P99Ms);

    // The loads at full speed come first, because a JVM compiles sooner under them.
    public static IReadOnlyList<Scenario> All { get; } =
    [
        Row("events-peak", "keyed events to 48 partitions, at full speed", Events, RecordsPerSecond),
        Row("one-partition", "one partition, at full speed", Events with { PartitionsCount = 1 }, RecordsPerSecond),
        SteadyEvents,
        Row("quiet-partitions", "500 keyed events a second to 3,000 partitions",
            Events with { PartitionsCount = 3_000, Rate = 500 }, P50Ms, P99Ms),
        Row("waiting", "a producer that waits for each answer", Events with { IsWaiting = true }, P50Ms, P99Ms),
        Row("transactions-10", "transactions of ten records to 12 partitions",
            Events with { PartitionsCount = 12, TransactionRecordsCount = 10 }, TransactionsPerSecond),
    ];

    private static Scenario Row(string name, string title, LoadShape load, params Figure[] compared) =>
        new(name, title, load) { Cluster = new(3) { HasZones = true }, Figures = Shown, Compared = compared };
}
