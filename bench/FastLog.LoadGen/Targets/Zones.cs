using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace FastLog.LoadGen.Targets;

/// <summary>The distance between nodes. <c>bench/stand/enter.sh</c> delays the packets of one loopback address, at
/// which nodes reach each other. Clients use another, and so are near to every node.</summary>
internal static class Zones
{
    public const string Host = "127.0.0.2";

    private const int RoundTripsCount = 50;

    /// <summary>A byte's way there and back, so that a report gives the distance that nodes had. The shortest counts,
    /// because a peer that has just started keeps the cores busy.</summary>
    public static double MeasureRoundTripMs()
    {
        using var listener = new TcpListener(IPAddress.Parse(Host), 0);
        listener.Start();
        using var near = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        near.Connect(listener.LocalEndpoint);
        using var far = listener.AcceptSocket();
        near.NoDelay = far.NoDelay = true;
        var message = new byte[1];
        return Enumerable.Range(0, RoundTripsCount).Min(_ => RoundTripMs());

        double RoundTripMs()
        {
            var startedAt = Stopwatch.GetTimestamp();
            near.Send(message);
            far.Receive(message);
            far.Send(message);
            near.Receive(message);
            return Stopwatch.GetElapsedTime(startedAt).TotalMilliseconds;
        }
    }
}
