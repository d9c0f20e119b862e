using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Scenarios;

namespace FastLog.LoadGen.Results;

internal enum Outcome
{
    Reached,
    NotReached,
    NotMeasured,
}

/// <summary>A goal, and the median or ratio that was measured for it.</summary>
internal sealed record Verdict(string Scenario, Goal Goal, Driver? Driver, double? Figure)
{
    public Outcome Outcome =>
        Figure is not { } figure ? Outcome.NotMeasured
        : Goal.IsReachedBy(figure) ? Outcome.Reached
        : Outcome.NotReached;

    /// <summary>librdkafka's program decides where it ran. A scenario that failed reaches nothing.</summary>
    public static Verdict Of(Goal goal, ScenarioResult result, IEnumerable<ScenarioResult> all)
    {
        var name = goal.Of ?? result.Cases.FirstOrDefault()?.Target;
        var judged = (goal.IsForOwnGenerator ? null : result.Find(name, Drivers.Driver.Rdkafka))
            ?? result.Find(name, Drivers.Driver.Own);
        var figure = judged is null || result.Failure is not null ? null : goal.Times switch
        {
            null => judged[goal.Kind],
            Goal.AnyPeer => result.Cases.Where(peer => !peer.IsOwn && peer.Driver == judged.Driver)
                .Min(peer => judged.Over(peer, goal.Kind)),
            var other => judged.Over(
                result.Find(other, judged.Driver)
                    ?? all.FirstOrDefault(one => one.Scenario.Name == other)?.Find(name, judged.Driver),
                goal.Kind),
        };
        return new(result.Scenario.Name, goal, judged?.Driver, figure);
    }
}
