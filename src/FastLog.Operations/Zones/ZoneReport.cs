using FastLog.Protocol;

namespace FastLog.Operations.Zones;

/// <summary>The bytes that went from one rack to another on one path. A rack is null where it is unknown.</summary>
public sealed record RackFlow(string Path, string? From, string? To, long Bytes, double BytesPerSecond)
{
    internal bool IsUnknown => From is null || To is null;

    internal bool Crosses => !IsUnknown && From != To;
}

/// <summary>All bytes of one path, and what would cross between racks in 30 days at their rate.</summary>
public sealed record PathTraffic(
    string Path, long WithinBytes, long BetweenBytes, long UnknownBytes, long BetweenBytesPerMonth);

/// <summary>A change, and how many of the counted bytes it would have kept within their racks at most.</summary>
public sealed record ZoneRemedy(string Name, long SavedBytes, long SavedBytesPerMonth, string Advice);

/// <summary>A cluster's traffic between racks. Its properties are the JSON keys of the command and the console.
/// </summary>
/// <param name="Paths">The totals.</param>
/// <param name="Flows">The same by pair of racks.</param>
/// <param name="Remedies">What would save something, the best first.</param>
/// <param name="Notes">What the figures leave out.</param>
public sealed record ZoneReport(
    IReadOnlyList<PathTraffic> Paths,
    IReadOnlyList<RackFlow> Flows,
    IReadOnlyList<ZoneRemedy> Remedies,
    IReadOnlyList<string> Notes)
{
    private const int SecondsPerMonth = 30 * 24 * 60 * 60;

    private const string UnknownNote = "The racks of some clients are unknown. Set their client.rack, add "
        + "',rack=NAME' to their client.id, or list their networks in fastlog.client.racks.";

    public static ZoneReport Of(IReadOnlyList<RackSample> samples)
    {
        var flows = FlowsOf(samples);
        string[] usual = [RackPaths.Produce, RackPaths.Replicate, RackPaths.Consume];
        var paths = usual.Union(flows.Select(flow => flow.Path))
            .Select(path => Total(path, flows.FindAll(flow => flow.Path == path)));
        var remedies = RemediesFor(flows, [.. samples.Select(sample => sample.Rack)])
            .Where(remedy => remedy is { SavedBytes: > 0, SavedBytesPerMonth: > 0 })
            .OrderByDescending(remedy => remedy.SavedBytes);
        var notes = samples.Where(sample => sample.Problem is not null)
            .Select(sample => $"Broker {sample.BrokerId} is not counted: {sample.Problem}.")
            .Concat(flows.Exists(flow => flow is { IsUnknown: true, Path: not RackPaths.Replicate })
                ? [UnknownNote]
                : []);
        return new([.. paths], flows, [.. remedies], [.. notes]);
    }

    private static List<RackFlow> FlowsOf(IEnumerable<RackSample> samples) =>
    [
        .. from sample in samples
           from count in sample.Bytes
           where count.Value > 0
           let key = count.Key.Path == RackPaths.Produce
               ? (count.Key.Path, From: count.Key.PeerRack, To: sample.Rack)
               : (count.Key.Path, From: sample.Rack, To: count.Key.PeerRack)
           group (Bytes: count.Value, Rate: 1000.0 * count.Value / Math.Max(1, sample.Ms)) by key into flow
           orderby flow.Key
           select new RackFlow(
               flow.Key.Path, flow.Key.From, flow.Key.To, flow.Sum(one => one.Bytes), flow.Sum(one => one.Rate)),
    ];

    private static PathTraffic Total(string path, List<RackFlow> flows) => new(
        path,
        BytesOf(flows.Where(flow => flow.From == flow.To)),
        BytesOf(flows.Where(flow => flow.Crosses)),
        BytesOf(flows.Where(flow => flow.IsUnknown)),
        PerMonth(flows.Where(flow => flow.Crosses)));

    // Nothing helps a client in a rack without brokers.
    private static IEnumerable<ZoneRemedy> RemediesFor(List<RackFlow> flows, HashSet<string?> racks)
    {
        var produced = flows.FindAll(
            flow => flow is { Path: RackPaths.Produce, IsUnknown: false } && racks.Contains(flow.From));
        if (produced.GroupBy(flow => flow.From).MaxBy(BytesOf) is { } busiest)
        {
            // What producers in the other racks keep within them today would cross.
            var within = produced.FindAll(flow => !flow.Crosses);
            yield return new(
                "pin-leaders",
                BytesOf(busiest) - BytesOf(within),
                PerMonth(busiest) - PerMonth(within),
                $"Lead where most is produced: set {LeaderPreference.Key}=racks:{busiest.Key}.");
        }

        var sent = produced.FindAll(flow => flow.Crosses);
        yield return new(
            "rack-aware-producers",
            BytesOf(sent),
            PerMonth(sent),
            "For records without keys, set partitioner.rack.aware=true and client.rack instead of pinning leaders.");

        var read = flows.FindAll(flow => flow is { Path: RackPaths.Consume, Crosses: true } && racks.Contains(flow.To));
        yield return new(
            "follower-reads",
            BytesOf(read),
            PerMonth(read),
            "Set replica.selector.class on brokers and client.rack on consumers, and keep a replica in each rack.");
    }

    private static long BytesOf(IEnumerable<RackFlow> flows) => flows.Sum(flow => flow.Bytes);

    private static long PerMonth(IEnumerable<RackFlow> flows) =>
        (long)(flows.Sum(flow => flow.BytesPerSecond) * SecondsPerMonth);
}
