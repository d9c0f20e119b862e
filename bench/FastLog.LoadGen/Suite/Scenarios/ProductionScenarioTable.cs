namespace FastLog.LoadGen.Suite.Scenarios;

/// <summary>The requests of real clients in a load of <see cref="ProductionScenarioTable"/>.</summary>
/// <param name="BatchRecords">Records in a full batch.</param>
/// <param name="RequestBatches">Batches in a full request.</param>
/// <param name="RetainedBytes">The size of a segment, and of what retention leaves; null for the defaults.</param>
internal sealed record Traffic(int BatchRecords, int RequestBatches, int? RetainedBytes = null);

/// <summary>What clusters run: idempotent producers of 1 KB records with acks=all, and consumers at the tail.</summary>
internal static class ProductionScenarioTable
{
    private static readonly LoadShape Clients = new()
    {
        Type = LoadType.EndToEnd,
        Traffic = new(BatchRecords: 16, RequestBatches: 8),
        ReplicasCount = 3,
        PartitionsCount = 96,
        ProducersCount = 4,
        RecordSizeBytes = 1000,
        IsFsync = true,
        IsPeerAtDefaults = true,
        RecordsCount = 20_000_000,
        WarmupRecordsCount = 100_000,
    };

    private static readonly LoadShape Steady =
        Clients with { PartitionsCount = 12, Rate = 10_000, WarmupRecordsCount = 20_000 };

    public static IReadOnlyList<Scenario> All { get; } =
    [
        Row("bulk", "three nodes, 128 KB batches", Replayed(nodesCount: 3, batchRecords: 128, requestBatches: 4)),
        Row("usual", "three nodes, 16 KB batches", Replayed(nodesCount: 3)),
        Row("keyed", "three nodes, 1 KB batches",
            Replayed(3, batchRecords: 1, requestBatches: 24, producersCount: 16) with { PartitionsCount = 288 }),
        Row("steady", "three nodes, 10 MB/s", Steady),
        Row("steady-retention", "the same while retention deletes",
            Steady with { Traffic = Clients.Traffic with { RetainedBytes = 2 << 20 } }),
        Row("steady-backlog", "the same while up to 2 GB of backlog drain, counted in MB/s",
            Steady with { Type = LoadType.CatchUp, RecordsCount = 2_000_000, Options = "--tail-group" }),
        Row("usual-1n", "one node, 16 KB batches", Replayed(nodesCount: 1)),
        Row("fan-out-1n", "the same with four groups", Replayed(nodesCount: 1, groupsCount: 4)),
        Row("tls-1n", "one node, 16 KB batches, without and with TLS",
            Clients with { ReplicasCount = 1, Guard = Guard.Tls }),
    ];

    // At full speed, real clients would take as much of the cores as the brokers do.
    private static LoadShape Replayed(
        int nodesCount, int batchRecords = 16, int requestBatches = 8, int producersCount = 4, int groupsCount = 1) =>
        Clients with
        {
            Type = LoadType.Replay,
            Traffic = null,
            ReplicasCount = nodesCount,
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

    private static Scenario Row(string name, string title, LoadShape load) =>
        new() { Name = name, Title = $"{title}, defaults", Load = load };
}
