using static FastLog.LoadGen.Suite.Scenarios.FigureKind;

namespace FastLog.LoadGen.Suite.Scenarios;

/// <summary>What FastLog is to reach under one load: beside Apache Kafka, beside the disk, and by itself.</summary>
/// <param name="Scenario">The scenario's name.</param>
/// <param name="RecordsCount">Its records with <c>--versus</c>; null for those that it always has.</param>
/// <param name="SpeedMin">FastLog's records a second over Kafka's.</param>
/// <param name="CpuMax">FastLog's CPU seconds per GB over Kafka's.</param>
/// <param name="P99MsMax">FastLog's own latency.</param>
/// <param name="DiskShareMin">What it acknowledges, times the replicas, over the disk's sustained rate.</param>
/// <param name="Own">A bound for another of its own figures.</param>
/// <param name="KafkaRecorded">A speed of <see cref="VersusTable.RecordedSource"/>. It is shown in a run without Kafka,
/// and decides nothing.</param>
/// <param name="Undisturbed">The scenario whose p99 it is to stay near.</param>
internal sealed record VersusGoal(
    string Scenario,
    long? RecordsCount = null,
    double? SpeedMin = null,
    double? CpuMax = null,
    double? P99MsMax = null,
    double? DiskShareMin = null,
    Goal? Own = null,
    RecordedFigure? KafkaRecorded = null,
    string? Undisturbed = null);

/// <summary>A figure of another run.</summary>
internal sealed record RecordedFigure(FigureKind Kind, double Value);

/// <summary>The loads of <c>--versus</c>: those of production, replayed requests, then single clients.</summary>
internal static class VersusTable
{
    public const string RecordedSource = "Kafka 4.2.1 on two cores, in earlier runs of four seconds";

    private const string PeerName = "kafka";

    // Kafka syncs once for each of these requests, and would take minutes for as many as FastLog gets.
    private const int SingleRequestsDivisor = 30;

    public static IReadOnlyList<VersusGoal> Goals { get; } =
    [
        .. ProductionScenarioTable.All.Select(row => new VersusGoal(
            row.Name,
            SpeedMin: row.Load.Guard == Guard.None ? 1 : null,
            Undisturbed: row.Name.StartsWith("steady-", StringComparison.Ordinal) ? "steady" : null)),
        new("replay-1p-1m", Own: new(BrokerCpuSecondsPerGigabyte, 1.2)),
        new("replay-1p-16k", DiskShareMin: 0.9, Own: new(BrokerCpuSecondsPerGigabyte, 2.5)),
        new("replay-64p-16k", DiskShareMin: 0.9, Own: new(BrokerCpuSecondsPerGigabyte, 2.5)),
        new("replay-64p-128k", DiskShareMin: 0.95, Own: new(BrokerCpuSecondsPerGigabyte, 1.0)),
        new("replay-1000p-1k", SpeedMin: 2, P99MsMax: 100, KafkaRecorded: new(MegabytesPerSecond, 46)),
        new("replay-16p-zstd", SpeedMin: 2, KafkaRecorded: new(RecordsPerSecond, 2_200_000)),
        new("replay-200c-single", SpeedMin: 3, Own: new(BrokerCpuMicrosecondsPerRequest, 15),
            KafkaRecorded: new(RequestsPerSecond, 23_000)),
        new("replay-64p-16k-nosync", SpeedMin: 3, KafkaRecorded: new(MegabytesPerSecond, 197)),
        new("replay-fetch-1m", SpeedMin: 1.3, KafkaRecorded: new(MegabytesPerSecond, 3_600)),
        new("replay-fetch-16k", SpeedMin: 2, KafkaRecorded: new(RequestsPerSecond, 15_800)),
        new("replay-3n-64p-16k", DiskShareMin: 0.9),
        new("replay-3n-1000p-1k", P99MsMax: 250, Own: new(MegabytesPerSecond, 30)),
        new("produce-100b-fsync", 5_000_000, SpeedMin: 2, CpuMax: 0.4),
        new("requests-fsync", 300_000, SpeedMin: 40),
        new("consume-100b", 10_000_000, SpeedMin: 1.1, CpuMax: 0.5),
        new("open-loop-20k-fsync", 120_000, P99MsMax: 2, CpuMax: 0.8),
    ];

    /// <summary>The scenarios of <c>--versus</c>, without the goals that they have by themselves.</summary>
    public static IReadOnlyList<Scenario> All { get; } =
    [
        .. from goal in Goals
           join scenario in ProductionScenarioTable.All.Concat(ReplayScenarioTable.All).Concat(ScenarioTable.All)
               on goal.Scenario equals scenario.Name
           select new Scenario { Name = scenario.Name, Title = scenario.Title, Load = Shorten(scenario.Load, goal) },
    ];

    public static bool IsKafka(string peer) => string.Equals(peer, PeerName, StringComparison.OrdinalIgnoreCase);

    private static LoadShape Shorten(LoadShape load, VersusGoal goal) => goal.RecordsCount is not { } recordsCount
        ? load
        : load with
        {
            RecordsCount = recordsCount,
            WarmupRecordsCount = recordsCount / 4,
            PeerRecordsDivisor = load.IsRecordPerRequest ? SingleRequestsDivisor : 1,
        };
}
