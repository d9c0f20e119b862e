namespace FastLog.LoadGen.Suite.Scenarios;

/// <summary>The scenarios in which workers empty a queue.</summary>
internal static class QueueScenarioTable
{
    private const int BatchRecords = 100;

    public static IReadOnlyList<Scenario> All { get; } =
    [
        Queue(workersCount: 1, BatchRecords, recordsCount: 300_000),
        Queue(workersCount: 8, BatchRecords, recordsCount: 1_000_000),
        Queue(workersCount: 64, BatchRecords, recordsCount: 1_000_000),
        Queue(workersCount: 1, batchRecords: 1, recordsCount: 4_000),
        Queue(workersCount: 8, batchRecords: 1, recordsCount: 15_000),
        Queue(workersCount: 64, batchRecords: 1, recordsCount: 30_000),
    ];

    private static Scenario Queue(int workersCount, int batchRecords, long recordsCount) => new()
    {
        Name = $"queue-{workersCount}w-{(batchRecords == 1 ? "single" : "batch")}",
        Title = $"a share group of {workersCount} empties 1 partition, 100 B, acknowledging {batchRecords} at a time, "
            + "fsync",
        Load = new LoadShape
        {
            Type = LoadType.Queue,
            IsFsync = true,
            MembersPerGroup = workersCount,
            AcknowledgedRecordsMax = batchRecords,
            RecordsCount = recordsCount,
            WarmupRecordsCount = recordsCount / 5,
        },
    };
}
