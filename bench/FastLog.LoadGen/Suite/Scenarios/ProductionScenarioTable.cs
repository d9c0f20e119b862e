namespace FastLog.LoadGen.Suite.Scenarios;

/// <summary>The requests and readers of a load of <see cref="ProductionScenarioTable"/>.</summary>
/// <param name="BatchRecords">Records in a full batch.</param>
/// <param name="RequestBatches">Batches in a full request.</param>
/// <param name="GroupsCount">Sets of four consumers, each of which reads every record.</param>
/// <param name="RetainedBytes">The size of a segment, and of what retention leaves; null for the defaults.</param>
internal sealed record Traffic(int BatchRecords, int RequestBatches, int GroupsCount = 1, int? RetainedBytes = null);

/// <summary>What clusters run: idempotent producers of 1 KB records with acks=all, and consumers at the tail.</summary>
internal static class ProductionScenarioTable
{
    private static readonly LoadShape Usual = new()
    {
        Type = LoadType.EndToEnd,
        Traffic = new(BatchRecords: 16, RequestBatches: 8),
        ReplicasCount = 3,
        PartitionsCount = 96,
        ProducersCount = 4,
        RecordSizeBytes = 1000,
        IsFsync = true,
        IsPeerAtDefaults = true,
        RecordsCount = 7_000_000,
        WarmupRecordsCount = 100_000,
    };

    private static readonly LoadShape Steady =
        Usual with { PartitionsCount = 12, Rate = 10_000, WarmupRecordsCount = 20_000 };

    private static readonly LoadShape Alone = Usual with { ReplicasCount = 1, RecordsCount = 20_000_000 };

    public static IReadOnlyList<Scenario> All { get; } =
    [
        Row("bulk", "three nodes, 128 KB batches", Usual with { Traffic = new(128, 4) }),
        Row("usual", "three nodes, 16 KB batches", Usual),
        Row("keyed", "three nodes, 1 KB batches",
            Usual with { Traffic = new(1, 24), PartitionsCount = 288, ProducersCount = 16 }),
        Row("steady", "three nodes, 10 MB/s", Steady),
        Row("steady-retention", "the same while retention deletes",
            Steady with { Traffic = Usual.Traffic with { RetainedBytes = 2 << 20 } }),
        Row("steady-backlog", "the same while up to 2 GB of backlog drain, counted in MB/s",
            Steady with { Type = LoadType.CatchUp, RecordsCount = 2_000_000, Options = "--tail-group" }),
        Row("usual-1n", "one node, 16 KB batches", Alone),
        Row("fan-out-1n", "the same with four groups", Alone with { Traffic = Usual.Traffic with { GroupsCount = 4 } }),
        Row("tls-1n", "one node, 16 KB batches, without and with TLS", Alone with { Guard = Guard.Tls }),
    ];

    private static Scenario Row(string name, string title, LoadShape load) =>
        new() { Name = name, Title = $"{title}, defaults", Load = load };
}
