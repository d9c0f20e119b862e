using System.Text.Json.Serialization;
using FastLog.LoadGen.Reports;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;

namespace FastLog.LoadGen.Results;

/// <summary>All that a command measured, and what is needed to judge and repeat it. This is results.json.</summary>
internal sealed record BenchResult(string Command, Extent Extent, IReadOnlyList<ScenarioResult> Results)
{
    public DateTimeOffset Date { get; init; } = DateTimeOffset.UtcNow;

    public Machine Machine { get; init; } = Machine.Describe();

    /// <summary>What is not near zero disturbed the run.</summary>
    public string LoadAverageBefore { get; init; } = Surroundings.LoadAverage();

    /// <summary>The caps of the volume under the logs, in words; null on a plain disk.</summary>
    public string? VolumeCaps { get; init; } = Surroundings.VolumeCaps();

    public string FileSystem { get; init; } = "";

    public string Commit { get; init; } = "";

    public string BrokerCommand { get; init; } = "";

    /// <summary>The disk's sustained rate; null when no scenario is held against it.</summary>
    public double? DiskMegabytesPerSecond { get; init; }

    /// <summary>How many such disks the nodes of a cluster had together.</summary>
    public int DisksCount { get; init; } = 1;

    /// <summary>Between nodes in zones, as it was measured; null when no scenario has zones.</summary>
    public double? NodesRoundTripMs { get; init; }

    /// <summary>Whether Ctrl-C or a failure left some of the runs undone.</summary>
    public bool HasEndedEarly { get; init; }

    /// <summary>What peers promise and how they were loaded, and what disturbed the run.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    public IReadOnlyList<Verdict> Verdicts =>
        [.. from result in Results from goal in result.Scenario.Goals select Verdict.Of(goal, result, Results)];

    public IReadOnlyList<Ratio> Ratios => [.. Results.SelectMany(Ratio.OfAll)];

    public IReadOnlyList<VersusSummary> Versus => [.. VersusSummary.OfAll(Results)];

    public IReadOnlyList<Ceiling> Ceilings => [.. Ceiling.OfAll(Rows)];

    [JsonIgnore]
    public IEnumerable<ResultRow> Rows =>
        from result in Results from one in result.Cases select new ResultRow(result.Scenario, one);
}

internal sealed record ResultRow(Scenario Scenario, CaseResult Case);
