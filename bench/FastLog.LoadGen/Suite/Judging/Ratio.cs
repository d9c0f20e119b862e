using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;

namespace FastLog.LoadGen.Suite.Judging;

/// <summary>A median of FastLog over that of a peer, under the same load in the same run.</summary>
internal sealed record Ratio(string Scenario, Driver Driver, string Peer, FigureKind Kind, double Value)
{
    /// <summary>What brokers are compared by.</summary>
    public static IReadOnlyList<FigureKind> Compared { get; } =
        [FigureKind.RecordsPerSecond, FigureKind.BrokerCpuSecondsPerGigabyte, FigureKind.P99Ms];

    public static IEnumerable<Ratio> OfAll(ScenarioResult result, FigureKind kind) =>
        from peer in result.Cases
        where peer.IsPeer
        let value = Of(result.OwnBeside(peer), peer, kind)
        where value is not null
        select new Ratio(result.Scenario.Name, peer.Driver, peer.Target, kind, value.Value);

    /// <summary>One median over another; null where one is missing.</summary>
    public static double? Of(CaseResult? one, CaseResult? other, FigureKind kind) =>
        one?.Median(kind) / other?.Median(kind) is { } value && double.IsFinite(value) ? value : null;

    /// <summary>How many times as fast FastLog is.</summary>
    public static double? OfSpeed(CaseResult? own, CaseResult? peer, LoadShape load)
    {
        var kind = Figures.OfSpeed(load);
        return Figures.IsMoreBetter(kind) ? Of(own, peer, kind) : Of(peer, own, kind);
    }
}
