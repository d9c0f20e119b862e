using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Results;

/// <summary>An entry of <c>versus</c> in results.json: FastLog under one load of <c>--versus</c>, beside the machine's
/// limits and the peer named kafka. Verdicts and ratios say the same, one figure at a time.</summary>
/// <param name="Goal">All goals of that load.</param>
/// <param name="SpeedRatio">Above 1 when FastLog was faster; at a fixed rate, Kafka's p99 over FastLog's.</param>
/// <param name="CpuRatio">FastLog's CPU seconds per GB over Kafka's.</param>
/// <param name="DiskShare">What was acknowledged, times the replicas, over the disk's sustained rate.</param>
/// <param name="Saturated">Null when FastLog has no run.</param>
/// <param name="Outcome">Reached only when every goal is.</param>
internal sealed record VersusSummary(
    VersusGoals Goal, double? SpeedRatio, double? CpuRatio, double? DiskShare, Saturated? Saturated, Outcome Outcome)
{
    /// <summary>One for each such load that ran; none in a run with neither a timed load nor Kafka.</summary>
    public static IEnumerable<VersusSummary> OfAll(IReadOnlyList<ScenarioResult> results) =>
        from scenario in VersusScenarios.All
        where results.Any(one => one.Scenario.Load.IsTimed || one.Cases.Exists(IsKafka))
        join result in results on scenario.Name equals result.Scenario.Name
        select Of(scenario, result, results);

    private static bool IsKafka(CaseResult row) =>
        string.Equals(row.Target, Target.KafkaName, StringComparison.OrdinalIgnoreCase);

    private static VersusSummary Of(Scenario scenario, ScenarioResult result, IReadOnlyList<ScenarioResult> all)
    {
        var own = result.Find(Target.OwnName, Driver.Rdkafka) ?? result.Find(Target.OwnName, Driver.Own);
        var (kafka, speed) = (result.Find(Target.KafkaName, own?.Driver), scenario.Speed);
        var outcomes = scenario.Goals.Select(goal => Verdict.Of(goal, result, all).Outcome).ToList();
        return new(
            VersusGoals.Of(scenario),
            speed.IsMoreBetter ? own?.Over(kafka, speed) : kafka?.Over(own, speed),
            own?.Over(kafka, BrokerCpuSecondsPerGigabyte),
            own?[KnownFigures.DiskShare],
            own is { Runs: [_, ..] } ? own.Saturated : null,
            outcomes.Contains(Outcome.NotReached) ? Outcome.NotReached
                : outcomes.Contains(Outcome.NotMeasured) ? Outcome.NotMeasured
                : Outcome.Reached);
    }
}

/// <summary>The goals of a scenario, each under the key of its kind.</summary>
internal sealed record VersusGoals(
    string Scenario,
    long? RecordsCount,
    double? SpeedMin,
    double? CpuMax,
    double? P99MsMax,
    double? DiskShareMin,
    Goal? Own,
    RecordedFigure? KafkaRecorded,
    string? Undisturbed)
{
    public static VersusGoals Of(Scenario scenario)
    {
        var goals = scenario.Goals.Where(goal => goal.Of is null).ToList();
        var speed = Bound(scenario.Speed, Target.KafkaName);
        return new(
            scenario.Name,
            scenario.Load.IsTimed ? null : scenario.Load.RecordsCount,
            scenario.Speed.IsMoreBetter ? speed : 1 / speed,
            Bound(BrokerCpuSecondsPerGigabyte, Target.KafkaName),
            Bound(P99Ms, times: null),
            Bound(DiskShare, times: null),
            goals.Find(goal => goal.Times is null && goal.Kind != P99Ms && goal.Kind != DiskShare),
            scenario.KafkaRecorded,
            goals.Find(goal => goal.Times is not (null or Target.KafkaName))?.Times);

        double? Bound(Figure kind, string? times) =>
            goals.Find(goal => goal.Kind == kind && goal.Times == times)?.Bound;
    }
}
