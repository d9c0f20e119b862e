using System.Text.Json.Serialization;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;

namespace FastLog.LoadGen.Suite.Judging;

/// <summary>FastLog under one load, beside the machine's limits and the peer named kafka. Where librdkafka's program
/// ran, its figures count.</summary>
internal sealed record VersusVerdict(
    VersusGoal Goal, [property: JsonIgnore] ScenarioResult Result, [property: JsonIgnore] Capacity Capacity)
{
    private const double GuardedShareMin = 0.75;
    private const double DisturbedRatioMax = 1.5;

    /// <summary>FastLog's runs of <see cref="VersusGoal.Undisturbed"/>; null when there were none.</summary>
    [JsonIgnore]
    public CaseResult? Undisturbed { get; init; }

    [JsonIgnore]
    public CaseResult? Own => Result.Own(Driver.Rdkafka) ?? Result.Own(Driver.Own);

    [JsonIgnore]
    public CaseResult? Peer =>
        Result.Cases.FirstOrDefault(peer => VersusTable.IsKafka(peer.Target) && peer.Driver == Own?.Driver);

    public double? SpeedRatio => Ratio.OfSpeed(Own, Peer, Result.Scenario.Load);

    public double? CpuRatio => Ratio.Of(Own, Peer, FigureKind.BrokerCpuSecondsPerGigabyte);

    public double? DiskShare => Capacity.AcknowledgedShare(Own, Result.Scenario.Load);

    /// <summary>What was at its limit in FastLog's runs; null when there were none.</summary>
    public Saturated? Saturated => Own is null ? null : Capacity.SaturatedIn(Own);

    /// <summary>Each part of the goal, and what became of it.</summary>
    [JsonIgnore]
    public IEnumerable<(string Text, Outcome Outcome)> Parts
    {
        get
        {
            if (Goal.SpeedMin is { } speed)
            {
                yield return ($"speed ≥ {speed}x", OutcomeOf(SpeedRatio - speed));
            }

            if (Result.Scenario.Load.Guard != Guard.None)
            {
                var kept = Ratio.OfSpeed(Result.Cases.FirstOrDefault(one => one.IsPeer), Own, Result.Scenario.Load);
                yield return ($"≥ {GuardedShareMin:P0} of plaintext", OutcomeOf(kept - GuardedShareMin));
            }

            if (Goal.Undisturbed is { } name)
            {
                var ratio = Ratio.Of(Own, Undisturbed, FigureKind.P99Ms);
                yield return ($"p99 ≤ {DisturbedRatioMax}x {name}", OutcomeOf(DisturbedRatioMax - ratio));
            }

            if (Goal.DiskShareMin is { } share)
            {
                yield return ($"≥ {share:P0} of disk", OutcomeOf(DiskShare - share));
            }

            if (Goal.Own is { } own)
            {
                var above = Own?.Median(own.Kind) - own.Bound;
                yield return (own.Text, OutcomeOf(Figures.IsMoreBetter(own.Kind) ? above : -above));
            }

            if (Goal.P99MsMax is { } p99)
            {
                yield return ($"p99 ≤ {p99} ms", OutcomeOf(p99 - Own?.Median(FigureKind.P99Ms)));
            }

            if (Goal.CpuMax is { } cpu)
            {
                yield return ($"CPU ≤ {cpu}x", OutcomeOf(cpu - CpuRatio));
            }
        }
    }

    public Outcome Outcome =>
        Parts.Any(part => part.Outcome == Outcome.NotReached) ? Outcome.NotReached
        : Parts.All(part => part.Outcome == Outcome.Reached) ? Outcome.Reached
        : Outcome.NotMeasured;

    /// <summary>One for each load of the table that ran; none in a run with neither a timed load nor Kafka.</summary>
    public static IEnumerable<VersusVerdict> OfAll(IReadOnlyList<ScenarioResult> results, Capacity capacity) =>
        results.Any(result => result.Scenario.Load.IsTimed
            || result.Cases.Any(measured => VersusTable.IsKafka(measured.Target)))
            ? VersusTable.Goals.Join(
                results, goal => goal.Scenario, result => result.Scenario.Name,
                (goal, result) => new VersusVerdict(goal, result, capacity.Of(result.Scenario.Load))
                {
                    Undisturbed = results.FirstOrDefault(one => one.Scenario.Name == goal.Undisturbed)?.Own(Driver.Own),
                })
            : [];

    private Outcome OutcomeOf(double? margin) =>
        margin is null || Result.Failure is not null ? Outcome.NotMeasured
        : margin >= 0 ? Outcome.Reached
        : Outcome.NotReached;
}
