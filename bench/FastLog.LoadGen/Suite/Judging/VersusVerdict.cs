using System.Text.Json.Serialization;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;

namespace FastLog.LoadGen.Suite.Judging;

/// <summary>FastLog beside the peer named kafka under one load, by librdkafka's program where that ran.</summary>
internal sealed record VersusVerdict(VersusGoal Goal, [property: JsonIgnore] ScenarioResult Result)
{
    [JsonIgnore]
    public CaseResult? Own => Result.Own(Driver.Rdkafka) ?? Result.Own(Driver.Own);

    [JsonIgnore]
    public CaseResult? Peer =>
        Result.Cases.FirstOrDefault(peer => VersusTable.IsKafka(peer.Target) && peer.Driver == Own?.Driver);

    public double? SpeedRatio => Ratio.OfSpeed(Own, Peer, Result.Scenario.Load);

    public double? CpuRatio => Ratio.Of(Own, Peer, FigureKind.BrokerCpuSecondsPerGigabyte);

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

    /// <summary>One for each load of the table that ran; none without such a peer.</summary>
    public static IEnumerable<VersusVerdict> OfAll(IReadOnlyList<ScenarioResult> results) =>
        results.SelectMany(result => result.Cases).Any(measured => VersusTable.IsKafka(measured.Target))
            ? VersusTable.Goals.Join(
                results, goal => goal.Scenario, result => result.Scenario.Name,
                (goal, result) => new VersusVerdict(goal, result))
            : [];

    private Outcome OutcomeOf(double? margin) =>
        margin is null || Result.Failure is not null ? Outcome.NotMeasured
        : margin >= 0 ? Outcome.Reached
        : Outcome.NotReached;
}
