using FastLog.LoadGen.Drivers.Paced;
using FastLog.LoadGen.Results;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Scenarios;

/// <summary>Latency at fixed shares of a disk's cap, calm and disturbed.</summary>
internal static class PacedScenarios
{
    public const string Rates = "rates";

    // Beside this load, the disk could never let a consumer catch up.
    private const string Paused = "paused";

    private static readonly LoadShape Usual = new(LoadType.Paced)
    {
        PartitionsCount = PacedLoad.PartitionsCount,
        RecordSizeBytes = 1000,
        PeerSync = PeerSync.Both,
    };

    private static readonly Figure[] Shown =
        [OfferedMegabytesPerSecond, MegabytesPerSecond, P50Ms, P99Ms, CatchUpRate, DiskReadRate, Seconds];

    private static readonly Figure[] ShownWithBystanders =
        [.. Shown, .. BystanderKind.All(cap: 0).SelectMany(kind => new[] { kind.Rate, kind.P99 })];

    public static IReadOnlyList<Scenario> All { get; } =
    [
        Row(Rates, 1, "one node"),
        Row("late", 1, "a late consumer", Disturbance.LateConsumer),
        Row(Paused, 1, "a consumer that has paused", Disturbance.LateConsumer),
        Row("late-cold", 1, "a late consumer, cache dropped", Disturbance.LateColdConsumer),
        Row("rolls", 1, "rolls with retention", Disturbance.Retention),
        Row("replicated", 3, "three nodes"),
        Row("replicated-late-cold", 3, "three nodes, a late consumer, cache dropped", Disturbance.LateColdConsumer),
        Row("rebuild", 3, "three nodes, a replica is rebuilt", Disturbance.RebuiltReplica),
    ];

    /// <summary>A variant for each of these shares of the cap, or else for the usual ones.</summary>
    public static IEnumerable<Scenario> AtRates(Scenario scenario, int cap, int[] percents) =>
        from percent in percents.Length > 0 ? percents : UsualPercentsOf(scenario)
        let rate = cap * percent / 100.0
        select scenario with { Title = $"{rate:0.##} MB/s, {scenario.Title}", Load = Usual with { Offered = rate } };

    /// <summary>Adds the bystanders and their goals to a scenario that has a disturbance. Three calm nodes get them
    /// too, which shows what replication alone costs them.</summary>
    public static Scenario WithBystanders(Scenario scenario, int cap) => scenario.Name == Rates
        ? scenario
        : scenario with
        {
            Title = $"{scenario.Title}, with bystanders",
            HasBystanders = true,
            Figures = ShownWithBystanders,
            Goals = [.. BystanderKind.All(cap).Select(kind => kind.Goal)],
        };

    private static int[] UsualPercentsOf(Scenario scenario) => scenario.Name switch
    {
        Rates => [8, 20, 40, 60, 80, 100],
        Paused => [64],
        _ => [40],
    };

    private static Scenario Row(string name, int nodesCount, string title, Disturbance beside = Disturbance.None) =>
        new(name, title, Usual) { Cluster = new(nodesCount), Disturbance = beside, Figures = Shown, Compared = [] };
}
