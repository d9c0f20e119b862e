using System.Net;

namespace FastLog.Configs;

/// <summary>A range of client addresses that lies in one rack.</summary>
public sealed record RackNetwork(string Rack, IPNetwork Network)
{
    public const string Key = "fastlog.client.racks";

    /// <summary>Reads RACK:NETWORK; null when the entry is something else.</summary>
    public static RackNetwork? Parse(string entry) =>
        entry.Split(':', 2, StringSplitOptions.TrimEntries) is [{ Length: > 0 } rack, var range]
        && IPNetwork.TryParse(range, out var network)
            ? new(rack, network)
            : null;

    /// <summary>The ranges in a value of the key, the narrowest first.</summary>
    public static RackNetwork[] ParseAll(string? list) =>
        [.. (list ?? "").Split(',').Select(Parse).OfType<RackNetwork>().OrderBy(one => -one.Network.PrefixLength)];
}
