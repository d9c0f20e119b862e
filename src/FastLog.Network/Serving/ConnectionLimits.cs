using System.Net;

namespace FastLog.Network;

/// <summary>How many connections there may be at once.</summary>
/// <param name="Max">Over all addresses (max.connections).</param>
/// <param name="PerAddressMax">From one address (max.connections.per.ip).</param>
/// <param name="PerAddressMaxOverrides">Other numbers for some addresses (max.connections.per.ip.overrides), IPv4
/// addresses as such; null for none.</param>
/// <param name="ListenerMax">On one listener, by its name (listener.name.NAME.max.connections); null for no such
/// limits.</param>
/// <param name="NodesListener">A listener that is open even when there are <paramref name="Max"/> connections, so that
/// clients do not cut nodes off from each other; null for none.</param>
public sealed record ConnectionLimits(
    int Max = int.MaxValue,
    int PerAddressMax = int.MaxValue,
    IReadOnlyDictionary<IPAddress, int>? PerAddressMaxOverrides = null,
    IReadOnlyDictionary<string, int>? ListenerMax = null,
    string? NodesListener = null)
{
    /// <summary>Whether nodes and operators get in beyond <see cref="Max"/>: see <see cref="ConnectionReserve"/>.
    /// </summary>
    public bool HasReserve { get; init; }

    /// <summary>How many connections a listener may have.</summary>
    public int On(string listenerName) =>
        ListenerMax is not null && ListenerMax.TryGetValue(listenerName, out var max) ? max : int.MaxValue;

    /// <summary>How many connections an address may have.</summary>
    public int For(IPAddress address) =>
        PerAddressMaxOverrides is not null && PerAddressMaxOverrides.TryGetValue(address, out var max)
            ? max
            : PerAddressMax;
}
