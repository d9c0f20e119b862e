using System.IO.Enumeration;
using FastLog.LoadGen.Experiments;
using FastLog.LoadGen.Experiments.Growth;
using FastLog.LoadGen.Experiments.Tables;
using FastLog.LoadGen.Experiments.Tiered;

namespace FastLog.LoadGen.Scenarios;

/// <summary>Scenarios that one flag of <c>runbench.sh</c> selects, in the order they run.</summary>
internal sealed record Suite(string Name, IReadOnlyList<Scenario> Scenarios, int RunsCount = 3)
{
    public static Suite OneNode { get; } = new("suite", OneNodeScenarios.All);

    public static Suite Cluster { get; } = new("cluster", ClusterScenarios.All);

    public static Suite Versus { get; } = new("versus", VersusScenarios.All);

    public static Suite Headline { get; } = new("headline", ProductionScenarios.Headline);

    public static Suite Applications { get; } =
        new("applications", [.. ApplicationScenarios.All, FirstMinute.Scenario]);

    public static Suite Paced { get; } = new("paced", PacedScenarios.All, RunsCount: 1);

    public static Suite Effects { get; } = new(
        "effects",
        [
            .. MoreCores.All, OldReads.FromDisk, Scrubbing.Scenario, .. Mirroring.All, .. TableWriting.All,
            RestProxy.Scenario,
        ]);

    public static Suite Tiered { get; } = new(
        "tiered",
        [Uploads.Scenario, HistoryReads.Scenario, OldReads.FromStore, PartitionMove.Scenario, RemoteSegments.Scenario]);

    public static Suite Growth { get; } = new("growth", Dimension.All, RunsCount: 1);

    /// <summary>Those whose runs go into the history.</summary>
    public static IReadOnlyList<Suite> Tracked { get; } = [OneNode, Cluster, Versus, Headline, Applications];

    /// <summary>The scenarios that match a pattern; all when there is none.</summary>
    /// <exception cref="FormatException">A pattern matches nothing.</exception>
    public IReadOnlyList<Scenario> Named(params string[] patterns) =>
        patterns.FirstOrDefault(pattern => !Scenarios.Any(one => Matches(pattern, one))) is { } unknown
            ? throw new FormatException($"there is no scenario '{unknown}'; --list lists them")
            : [.. Scenarios.Where(one => patterns.Length == 0 || patterns.Any(pattern => Matches(pattern, one)))];

    private static bool Matches(string pattern, Scenario scenario) =>
        FileSystemName.MatchesSimpleExpression(pattern, scenario.Name, ignoreCase: false);
}
