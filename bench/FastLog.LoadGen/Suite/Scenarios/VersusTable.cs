namespace FastLog.LoadGen.Suite.Scenarios;

/// <summary>What FastLog is to reach beside Apache Kafka under one load.</summary>
/// <param name="Scenario">The scenario's name.</param>
/// <param name="RecordsCount">Its records with <c>--versus</c>, where all are to fit into ten minutes.</param>
/// <param name="SpeedMin">FastLog's records a second over Kafka's.</param>
/// <param name="CpuMax">FastLog's CPU seconds per GB over Kafka's.</param>
/// <param name="P99MsMax">FastLog's own latency.</param>
internal sealed record VersusGoal(
    string Scenario, long RecordsCount, double? SpeedMin = null, double? CpuMax = null, double? P99MsMax = null);

/// <summary>The loads by which FastLog is held against Apache Kafka, in the order they run.</summary>
internal static class VersusTable
{
    private const string PeerName = "kafka";

    // Kafka syncs once for each of these requests, and would take minutes for as many as FastLog gets.
    private const int SingleRequestsDivisor = 30;

    public static IReadOnlyList<VersusGoal> Goals { get; } =
    [
        new("produce-100b-fsync", 5_000_000, SpeedMin: 2, CpuMax: 0.4),
        new("produce-100b-64p-fsync", 3_000_000, SpeedMin: 2, CpuMax: 0.3),
        new("produce-1kb-fsync", 1_000_000, SpeedMin: 4),
        new("requests-fsync", 300_000, SpeedMin: 40),
        new("produce-100b-acks1", 5_000_000, SpeedMin: 1.3),
        new("produce-1kb", 1_000_000, SpeedMin: 1.5, CpuMax: 0.5),
        new("consume-100b", 10_000_000, SpeedMin: 1.1, CpuMax: 0.5),
        new("open-loop-20k-fsync", 120_000, P99MsMax: 2, CpuMax: 0.8),
        new("replicated-100b-versus", 4_000_000, SpeedMin: 2),
    ];

    /// <summary>The scenarios of <c>--versus</c>, without the goals that they have by themselves.</summary>
    public static IReadOnlyList<Scenario> All { get; } =
    [
        .. from goal in Goals
           join scenario in ScenarioTable.All.Concat(ClusterScenarioTable.All) on goal.Scenario equals scenario.Name
           select new Scenario { Name = scenario.Name, Title = scenario.Title, Load = Shorten(scenario.Load, goal) },
    ];

    public static bool IsKafka(string peer) => string.Equals(peer, PeerName, StringComparison.OrdinalIgnoreCase);

    private static LoadShape Shorten(LoadShape load, VersusGoal goal) => load with
    {
        RecordsCount = goal.RecordsCount,
        WarmupRecordsCount = goal.RecordsCount / 4,
        PeerRecordsDivisor = load.IsRecordPerRequest ? SingleRequestsDivisor : 1,
    };
}
