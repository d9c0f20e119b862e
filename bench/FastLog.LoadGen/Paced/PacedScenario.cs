namespace FastLog.LoadGen.Paced;

/// <summary>What happens beside a load at a fixed rate.</summary>
internal sealed record PacedScenario(string Name, string Title, int NodesCount = 1)
{
    public static PacedScenario Rates { get; } = new("rates", "one node") { Percents = [8, 20, 40, 60, 80, 100] };

    public static PacedScenario Late { get; } = new("late", "a late consumer");

    public static PacedScenario LateCold { get; } = new("late-cold", "a late consumer, cache dropped");

    public static PacedScenario Rolls { get; } = new("rolls", "rolls with retention");

    public static PacedScenario Rebuild { get; } = new("rebuild", "three nodes, a replica is rebuilt", NodesCount: 3);

    public static IReadOnlyList<PacedScenario> All { get; } =
        [Rates, Late, LateCold, Rolls, new("replicated", "three nodes", NodesCount: 3), Rebuild];

    /// <summary>The shares of the cap that are offered by default.</summary>
    public IReadOnlyList<int> Percents { get; private init; } = [40];

    public bool HasLateConsumer => this == Late || this == LateCold;
}
