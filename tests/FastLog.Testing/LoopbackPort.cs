using System.Net;
using System.Net.Sockets;

namespace FastLog.Testing;

/// <summary>Finds ports to listen on.</summary>
public static class LoopbackPort
{
    // Below the range that Linux takes for outgoing connections: a broker that is started again on its port
    // must not find that a client of another test has been given it meanwhile.
    private const int First = 20_000;
    private const int Last = 32_000;

    private static int _given = Random.Shared.Next(Last - First);

    /// <summary>A port of 127.0.0.1 that nobody listens on now, and that no other test of this run is given: a broker
    /// that is killed comes back to its own.</summary>
    public static int Free()
    {
        for (var attempt = 0; attempt < 1_000; attempt++)
        {
            var port = First + (int)((uint)Interlocked.Increment(ref _given) % (Last - First));
            using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
                return port;
            }
            catch (SocketException)
            {
                // Taken: try another one.
            }
        }

        throw new InvalidOperationException($"No free port between {First} and {Last}.");
    }
}
