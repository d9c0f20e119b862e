using System.Net;
using FastLog.Configs;
using FastLog.Protocol;

namespace FastLog.Broker.Racks;

/// <summary>Decides in which rack the other end of a connection is. Immutable.</summary>
/// <param name="brokers">The rack of each broker.</param>
/// <param name="networks">The racks of addresses, the narrowest range first.</param>
public sealed class RackMap(Dictionary<int, string?> brokers, RackNetwork[] networks)
{
    private const string Hint = "rack=";

    public string? OfBroker(int id) => brokers.GetValueOrDefault(id);

    /// <summary>A client's rack by its client.rack, else by a hint in its id, else by its address; or null.</summary>
    public string? OfClient(string? clientRack, string? clientId, IPAddress address)
    {
        var named = string.IsNullOrEmpty(clientRack) ? HintIn(clientId) : clientRack;
        if (string.IsNullOrEmpty(named))
        {
            var plain = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
            return Array.Find(networks, one => one.Network.Contains(plain))?.Rack;
        }

        var isKnown = brokers.ContainsValue(named) || Array.Exists(networks, one => one.Rack == named);
        return isKnown ? named : RackPaths.OtherRack;
    }

    private static string? HintIn(string? clientId) => clientId?.Split(',', StringSplitOptions.TrimEntries)
        .FirstOrDefault(part => part.StartsWith(Hint, StringComparison.Ordinal))?[Hint.Length..];
}
