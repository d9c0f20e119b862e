using System.Net;

namespace FastLog.Network;

/// <summary>Counts the open connections, in all, by listener and by address, against their limits.
/// Thread-safe.</summary>
internal sealed class ConnectionCounts
{
    private readonly Lock _lock = new();
    private readonly Dictionary<IPAddress, int> _byAddress = [];
    private readonly Dictionary<string, int> _byListener = new(StringComparer.Ordinal);
    private int _open;

    public int Open => Volatile.Read(ref _open);

    /// <summary>Counts one more connection if it may be; otherwise says why not. The limit over all addresses is
    /// raised by <paramref name="reserveCount"/>.</summary>
    public string? TryAdd(IPAddress peer, ConnectionLimits limits, string listenerName = "", int reserveCount = 0)
    {
        var address = Plain(peer);
        lock (_lock)
        {
            var ofAddress = _byAddress.GetValueOrDefault(address);
            if (_open - reserveCount >= limits.Max && listenerName != limits.NodesListener)
            {
                return $"{limits.Max} connections are open (max.connections)";
            }

            var ofListener = _byListener.GetValueOrDefault(listenerName);
            if (ofListener >= limits.On(listenerName))
            {
                return $"{ofListener} connections are open on this listener "
                    + $"(listener.name.{listenerName}.max.connections)";
            }

            if (ofAddress >= limits.For(address))
            {
                return $"{ofAddress} connections from this address are open (max.connections.per.ip)";
            }

            _byAddress[address] = ofAddress + 1;
            _byListener[listenerName] = ofListener + 1;
            _open++;
            return null;
        }
    }

    /// <summary>One connection of this address has ended.</summary>
    public void Remove(IPAddress peer, string listenerName = "")
    {
        var address = Plain(peer);
        lock (_lock)
        {
            _open--;
            _byListener[listenerName]--;
            var left = _byAddress[address] - 1;
            if (left == 0)
            {
                _byAddress.Remove(address);
            }
            else
            {
                _byAddress[address] = left;
            }
        }
    }

    // A socket for both families shows IPv4 peers as ::ffff:a.b.c.d.
    internal static IPAddress Plain(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}
