using FastLog.LoadGen.Results;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Scenarios;

/// <summary>What clusters run: idempotent producers with acks=all, and consumers at the tail.</summary>
internal static class ProductionScenarios
{
    private static readonly LoadShape Clients = new(LoadType.EndToEnd, 20_000_000)
    {
        Traffic = new(BatchRecords: 16, RequestBatches: 8),
        PartitionsCount = 96,
        ProducersCount = 4,
        RecordSizeBytes = 1000,
        PeerSync = PeerSync.Defaults,
        WarmupRecordsCount = 100_000,
    };

    private static readonly LoadShape Steady =
        Clients with { PartitionsCount = 12, Rate = 10_000, WarmupRecordsCount = 20_000 };

    private static readonly LoadShape SmallRecords = new(LoadType.Produce, 60_000_000)
    {
        HasDuration = true,
        PartitionsCount = 6,
        PeerSync = PeerSync.Defaults,
        WarmupRecordsCount = 100_000,
    };

    private static readonly Goal NearSteady = new(P99Ms, 1.5) { Times = "steady" };

    private static readonly Figure[] OfHeadline =
        [RecordsPerSecond, MegabytesPerSecond, BrokerCpuSecondsPerGigabyte, DeviceShare, CoresShare];

    public static IReadOnlyList<Scenario> All { get; } =
    [
        Row("bulk", 3, "three nodes, 128 KB batches", Replayed(3, batchRecords: 128, requestBatches: 4)),
        Row("usual", 3, "three nodes, 16 KB batches", Replayed(3)),
        Row("lone", 3, "the same from one producer with large requests", Lone(3)),
        Row("crowd", 3, "the same from 32 producers", Replayed(3, producersCount: 32)),
        Row("keyed", 3, "three nodes, 1 KB batches", Keyed(3)),
        Row("small-records", 3, "three nodes, 100 B records, no consumers", SmallRecords),
        Row("steady", 3, "three nodes, 10 MB/s", Steady),
        Row("steady-retention", 3, "the same while retention deletes", Steady, NearSteady) with
        {
            Disturbance = Disturbance.Retention,
        },
        Row("steady-backlog", 3, "the same while up to 2 GB of backlog drain, counted in MB/s",
            Steady with { Type = LoadType.CatchUp, RecordsCount = 2_000_000, Options = "--tail-group" }, NearSteady),
        Row("bulk-1n", 1, "one node, 128 KB batches", Replayed(1, batchRecords: 128, requestBatches: 4)),
        Row("usual-1n", 1, "one node, 16 KB batches", Replayed(1)),
        Row("fan-out-1n", 1, "the same with four groups", Replayed(1, groupsCount: 4)),
        Row("lone-1n", 1, "the same from one producer with 1 MB requests", Lone(1)),
        Row("crowd-1n", 1, "the same from 32 producers", Replayed(1, producersCount: 32)),
        Row("keyed-1n", 1, "one node, 1 KB batches", Keyed(1)),
        new("tls-1n", "one node, 16 KB batches, without and with TLS, defaults", Clients)
        {
            Cluster = new(1, Guard.Tls),
            Goals = [new(RecordsPerSecond, 0.75) { Of = GuardedBroker.TlsName, Times = Target.OwnName }],
        },
    ];

    public static IReadOnlyList<Scenario> Headline { get; } =
    [
        Small("small-16k-1n", 1, "one node, 16 KB batches", batchRecords: 148, requestBatches: 8),
        Small("small-128k-1n", 1, "one node, 128 KB batches", batchRecords: 1190, requestBatches: 4),
        Small("small-16k-3n", 3, "three replicas, 16 KB batches", batchRecords: 148, requestBatches: 8),
        Small("small-128k-3n", 3, "three replicas, 128 KB batches", batchRecords: 1190, requestBatches: 4),
    ];

    // Java's producer fills requests of 1 MB by default, but with one batch for each partition at most.
    private static LoadShape Lone(int nodesCount) =>
        Replayed(nodesCount, requestBatches: Math.Min(64, Clients.PartitionsCount / nodesCount), producersCount: 1);

    private static LoadShape Keyed(int nodesCount) =>
        Replayed(nodesCount, batchRecords: 1, requestBatches: 24, producersCount: 16) with { PartitionsCount = 288 };

    // At full speed, real clients would take as much of the cores as the brokers do.
    private static LoadShape Replayed(
        int nodesCount, int batchRecords = 16, int requestBatches = 8, int producersCount = 4, int groupsCount = 1) =>
        Clients with
        {
            Type = LoadType.Replay,
            Traffic = null,
            RecordsCount = Clients.RecordsCount / nodesCount,
            WarmupRecordsCount = 10_000 + (2_000 * batchRecords),
            Replay = new()
            {
                ConnectionsCount = producersCount * nodesCount,
                BatchRecords = batchRecords,
                RequestPartitionsMax = requestBatches,
                IsIdempotent = true,
                GroupsCount = groupsCount,
            },
        };

    private static Scenario Row(string name, int nodesCount, string title, LoadShape load, params Goal[] goals) =>
        new(name, $"{title}, defaults", load)
        {
            Cluster = new(nodesCount),
            Goals = [new(load.Rate is null ? RecordsPerSecond : P99Ms, 1) { Times = Target.KafkaName }, .. goals],
        };

    private static Scenario Small(string name, int nodesCount, string title, int batchRecords, int requestBatches)
    {
        var load = Replayed(nodesCount, batchRecords, requestBatches) with
        {
            RecordSizeBytes = 100,
            PeerSync = PeerSync.Both,

            // So many that only the time or the disk's free space ends a run.
            RecordsCount = 10_000_000_000,
            WarmupRecordsCount = 5 * Clients.PartitionsCount * batchRecords,
        };
        return new(name, $"{title} of 100 B, a consumer", load) { Cluster = new(nodesCount), Figures = OfHeadline };
    }
}
