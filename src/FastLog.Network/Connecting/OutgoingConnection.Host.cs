using System.Net.Sockets;

namespace FastLog.Network;

/// <content>
/// Giving up a connection whose host has moved, so that its owner connects anew and looks the name up again. A
/// container that is replaced gets another address; the old one then leads nowhere, or to another container.
/// </content>
public sealed partial class OutgoingConnection
{
    private static readonly TimeSpan FirstLookupPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LastLookupPause = TimeSpan.FromMinutes(10);

    // Only an answer that was outdated when the connection was made leads to the wrong host. Caches keep such answers
    // for seconds or minutes, so the lookups become rare and then stop.
    private async Task WatchNameAsync(string host)
    {
        for (var pause = FirstLookupPause; pause <= LastLookupPause && IsOpen; pause *= 2)
        {
            await _loops.WaitAsync(pause, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (IsOpen && await HasMovedAsync(host).ConfigureAwait(false))
            {
                Fail(Lost($"{host} has another address now", null));
            }
        }
    }

    private async Task<bool> HasMovedAsync(string host)
    {
        try
        {
            var addresses = await _options.FindAddressesAsync(host).ConfigureAwait(false);

            // Bytes, because an address may come mapped to IPv6 or with a scope.
            var connected = RemoteEndPoint.Address.MapToIPv6().GetAddressBytes();
            return addresses.Length > 0
                && !addresses.Any(address => address.MapToIPv6().GetAddressBytes().AsSpan().SequenceEqual(connected));
        }
        catch (SocketException)
        {
            // A name server that fails is no reason to end a connection that works.
            return false;
        }
    }
}
