using System.IO.Enumeration;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;
using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Suite;

/// <summary>What the suite was asked to do.</summary>
internal sealed record SuiteOptions
{
    public required SuiteExtent Extent { get; init; }

    public required IReadOnlyList<Scenario> Scenarios { get; init; }

    public required IReadOnlyList<Target> Peers { get; init; }

    /// <summary>Brokers of other protocols, which only the scenarios of queues run against.</summary>
    public IReadOnlyList<Target> PeerQueues { get; init; } = [];

    /// <summary>Clusters of three, for the scenarios of a cluster.</summary>
    public IReadOnlyList<Target> PeerClusters { get; init; } = [];

    /// <summary>The kinds of servers of other protocols that are started beside a broker by itself.</summary>
    public IReadOnlyList<string> PeerServers { get; init; } = [];

    /// <summary>The executable <c>fastlog</c>.</summary>
    public required string Server { get; init; }

    /// <summary>A fresh folder below this one holds the broker's log, and goes away afterwards.</summary>
    public required string DataFolder { get; init; }

    /// <summary>The same for the second and third node, each on a disk of its own; empty when all share one.</summary>
    public IReadOnlyList<string> NodeFolders { get; init; } = [];

    /// <summary>Another build of <see cref="Server"/> that runs in turns with it; null for none.</summary>
    public string? EarlierServer { get; init; }

    /// <summary>librdkafka's <c>rdkafka_performance</c>; null to do without.</summary>
    public string? RdkafkaProgram { get; init; }

    /// <summary>Whether the loads are those of <see cref="VersusTable"/>.</summary>
    public bool IsVersus { get; init; }

    /// <summary>Whether a report is kept.</summary>
    public required bool IsReported { get; init; }

    /// <summary>The command line that asked, as typed.</summary>
    public required string Command { get; init; }

    /// <summary>The scenarios there are.</summary>
    public static IReadOnlyList<Scenario> Table(bool isOfCluster, bool isVersus) =>
        isVersus ? VersusTable.All : isOfCluster ? ClusterScenarioTable.All : ScenarioTable.All;

    /// <summary>Those of a table that have a name that is asked for; all when none is.</summary>
    /// <exception cref="FormatException">A name is unknown.</exception>
    public static IReadOnlyList<Scenario> Named(
        IReadOnlyCollection<string> names, bool isOfCluster = false, bool isVersus = false)
    {
        var table = Table(isOfCluster, isVersus);
        if (names.FirstOrDefault(name => !table.Any(scenario => Matches(name, scenario))) is { } unknown)
        {
            throw new FormatException($"there is no scenario '{unknown}'; --list lists them");
        }

        return names.Count == 0 ? table : [.. table.Where(scenario => names.Any(name => Matches(name, scenario)))];
    }

    /// <summary>A line that names the scenarios that ignore <see cref="EarlierServer"/>; null when none does.</summary>
    public string? EarlierIgnoredNote()
    {
        string[] names = [.. Scenarios.Where(IgnoresEarlier).Select(scenario => scenario.Name)];
        return EarlierServer is null || names.Length == 0
            ? null
            : $"These scenarios ignore --earlier: {string.Join(", ", names)}.";
    }

    // Queues and protections have comparisons of their own; faults and starts drive only this build's processes.
    private static bool IgnoresEarlier(Scenario scenario) =>
        scenario.Load is { Type: LoadType.Queue or LoadType.Start } or { Guard: not Guard.None } or { IsFault: true };

    private static bool Matches(string pattern, Scenario scenario) =>
        FileSystemName.MatchesSimpleExpression(pattern, scenario.Name, ignoreCase: false);
}
