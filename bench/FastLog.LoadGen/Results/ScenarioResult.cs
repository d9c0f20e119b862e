using System.Text.Json.Serialization;
using FastLog.Load.Results;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Limits;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Results;

/// <summary>One scenario's outcome.</summary>
internal sealed record ScenarioResult(Scenario Scenario)
{
    public List<CaseResult> Cases { get; init; } = [];

    /// <summary>What the machine can do of it; null where that makes no sense.</summary>
    public LimitFigures? Limits { get; set; }

    /// <summary>What the disk takes in commits of half of what a replay has in flight; null without syncs.</summary>
    public CommitRate? BareCommits { get; set; }

    /// <summary>Why there are no figures, or not all.</summary>
    public string? Failure { get; set; }

    public CaseResult? Find(string? name, Driver? driver) => Cases.Find(
        one => one.Driver == driver && string.Equals(one.Target, name, StringComparison.OrdinalIgnoreCase));
}

/// <summary>A row of the table: all runs against one broker by one driver, or of one case of an experiment.</summary>
internal sealed record CaseResult(string Target, Driver Driver = Driver.Own)
{
    private const double SaturatedShareMin = 0.9;

    public List<Sample> Runs { get; init; } = [];

    /// <summary>Null unless the warm-up waited for level figures.</summary>
    public WarmupSummary? Warmup { get; set; }

    public bool HasFailed { get; set; }

    public Dictionary<string, double> MedianByFigure => Runs.SelectMany(run => run.Figures)
        .GroupBy(figure => figure.Key, figure => figure.Value)
        .ToDictionary(values => values.Key, values => Math.Round(Medians.Of([.. values])!.Value, 4));

    [JsonIgnore]
    public bool IsOwn => Target == Targets.Target.OwnName;

    /// <summary>The disk counts by its rate, because one small request at a time also keeps it busy.</summary>
    [JsonIgnore]
    public Saturated Saturated => (this[DeviceShare] >= SaturatedShareMin ? Saturated.Disk : Saturated.Neither)
        | (this[CoresShare] >= SaturatedShareMin ? Saturated.Cores : Saturated.Neither);

    /// <summary>The run of the median rate, or the faster of the middle two.</summary>
    [JsonIgnore]
    public Sample? Middle => Runs.OrderBy(run => run[RecordsPerSecond]).ElementAtOrDefault(Runs.Count / 2);

    /// <summary>The median of one figure on its own; null when no run has it.</summary>
    public double? this[Figure figure] => Medians.Of([.. Runs.Select(run => run[figure]).OfType<double>()]);

    /// <summary>From the least to the most, as a share of the median; null of fewer than two runs.</summary>
    public double? Spread(Figure figure) => Runs.Count > 1 && this[figure] is > 0 and var median
        ? (Runs.Max(run => run[figure]) - Runs.Min(run => run[figure])) / median
        : null;

    public double? Over(CaseResult? other, Figure figure) =>
        this[figure] / other?[figure] is { } ratio && double.IsFinite(ratio) ? ratio : null;
}
