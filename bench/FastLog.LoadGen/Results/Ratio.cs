using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Results;

/// <summary>One median over another of the same scenario.</summary>
internal sealed record Ratio(string Scenario, Driver Driver, string Of, string Peer, Figure Kind, double Value)
{
    /// <summary>FastLog over each other broker, by the same driver where that can load both. In an experiment, each
    /// case over the first.</summary>
    public static IEnumerable<Ratio> OfAll(ScenarioResult result) =>
        from other in result.Cases.Skip(1)
        where !other.IsOwn
        let first = result.Find(Target.OwnName, other.Driver) ?? result.Cases[0]
        let pair = first.IsOwn ? (Above: first, Below: other) : (Above: other, Below: first)
        from figure in result.Scenario.Compared
        let value = pair.Above.Over(pair.Below, figure)
        where value is not null
        select new Ratio(result.Scenario.Name, other.Driver, pair.Above.Target, pair.Below.Target, figure, value.Value);
}
