using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using FastLog.Records;

namespace FastLog.Network;

/// <summary>Free ports of 127.0.0.1 for servers that must know their ports before they listen, or keep them across a
/// restart.</summary>
/// <remarks>
/// Each port is held by a socket that is bound and does not listen. Linux then gives the port to no outgoing connection
/// and to nobody who asks for port 0, but lets a server of any process listen on it by its number, provided that the
/// server sets SO_REUSEADDR, as .NET does. macOS and Windows allow no second socket, so there a server of this process
/// takes over the one that holds the port.
/// </remarks>
public sealed class ReservedPorts : IDisposable
{
    private static readonly ConcurrentDictionary<IPEndPoint, Socket> ToTakeOver = new();

    private readonly List<(IPEndPoint EndPoint, Socket Holder)> _ports = [];

    /// <summary>Reserves so many different ports.</summary>
    /// <param name="count">How many.</param>
    /// <param name="preferredPort">The first one, unless it is in use; 0 for any.</param>
    public ReservedPorts(int count, int preferredPort = 0)
    {
        while (_ports.Count < count)
        {
            _ports.Add(_ports.Count == 0 && preferredPort != 0 ? TryHold(preferredPort) ?? Hold(0) : Hold(0));
        }
    }

    /// <summary>Whether the system refuses a connection to a port that is only held. macOS lets it wait.</summary>
    internal bool RefusesWhileHeld { get; init; } = !OperatingSystem.IsMacOS();

    /// <summary>One of the ports.</summary>
    public int this[int index] => _ports[index].EndPoint.Port;

    /// <summary>Holds again the ports that a server has taken over and closed, unless that would keep its peers
    /// from finding out that it is gone.</summary>
    public void Renew()
    {
        if (!RefusesWhileHeld)
        {
            return;
        }

        for (var index = 0; index < _ports.Count; index++)
        {
            if (_ports[index].Holder.SafeHandle.IsClosed && TryHold(this[index]) is { } held)
            {
                _ports[index] = held;
            }
        }
    }

    /// <summary>Gives the ports back. A server that listens on one goes on.</summary>
    public void Dispose()
    {
        foreach (var (endPoint, holder) in _ports)
        {
            if (LinuxCalls.AreUsed || ToTakeOver.TryRemove(KeyValuePair.Create(endPoint, holder)))
            {
                holder.Dispose();
            }
        }
    }

    /// <summary>The bound socket that a server is to listen on; null where it binds its own.</summary>
    internal static Socket? TakeOver(IPEndPoint endPoint) =>
        !LinuxCalls.AreUsed && ToTakeOver.TryRemove(endPoint, out var holder) ? holder : null;

    private static (IPEndPoint EndPoint, Socket Holder)? TryHold(int port)
    {
        try
        {
            return Hold(port);
        }
        catch (SocketException e) when (
            e.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
        {
            return null;
        }
    }

    private static (IPEndPoint EndPoint, Socket Holder) Hold(int port)
    {
        var holder = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            holder.Bind(new IPEndPoint(IPAddress.Loopback, port));
        }
        catch
        {
            holder.Dispose();
            throw;
        }

        var endPoint = (IPEndPoint)holder.LocalEndPoint!;
        if (!LinuxCalls.AreUsed)
        {
            ToTakeOver[endPoint] = holder;
        }

        return (endPoint, holder);
    }
}
