using System.Net;
using System.Net.Sockets;

namespace FastLog.Network;

/// <summary>
/// Listening sockets on every address that a host name stands for, all with one port. <c>localhost</c> is two addresses
/// on most machines, and a client takes whichever its own resolver names first. An empty host, <c>0.0.0.0</c> and
/// <c>::</c> are every address of both families, as in Kafka.
/// </summary>
public static class BoundSockets
{
    /// <summary>How many ports are tried until one is free on all addresses.</summary>
    private const int PortAttemptsMax = 100;

    /// <summary>Binds and listens.</summary>
    /// <param name="host">An address or a name; may be empty.</param>
    /// <param name="port">The port; 0 lets the system choose.</param>
    /// <param name="backlog">Connections that may wait to be accepted, on each socket.</param>
    /// <param name="prepare">Sets options before a socket is bound.</param>
    /// <returns>At least one socket. An address of a name that this machine does not have is left out.</returns>
    /// <exception cref="SocketException">The name is unknown, the port is taken on one of its addresses, or none of
    /// them is an address of this machine.</exception>
    public static IReadOnlyList<Socket> Listen(string host, int port, int backlog, Action<Socket>? prepare = null)
    {
        ArgumentNullException.ThrowIfNull(host);
        return Listen(AddressesOf(host), port, backlog, prepare);
    }

    internal static IReadOnlyList<Socket> Listen(
        IReadOnlyList<IPAddress> addresses, int port, int backlog, Action<Socket>? prepare)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return ListenOnce(addresses, port, backlog, prepare);
            }
            catch (SocketException e) when (
                port == 0 && attempt < PortAttemptsMax && e.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                // The port that the first address got is taken on another one: the system chooses again.
            }
        }
    }

    private static List<Socket> ListenOnce(
        IReadOnlyList<IPAddress> addresses, int port, int backlog, Action<Socket>? prepare)
    {
        var sockets = new List<Socket>();
        SocketException? missing = null;
        try
        {
            foreach (var address in addresses)
            {
                try
                {
                    sockets.Add(ListenOn(new IPEndPoint(address, port), backlog, prepare));
                    port = ((IPEndPoint)sockets[0].LocalEndPoint!).Port;
                }
                catch (SocketException e) when (IsNotOfThisMachine(e.SocketErrorCode))
                {
                    missing ??= e;
                }
            }

            return sockets.Count > 0 ? sockets : throw missing ?? new SocketException((int)SocketError.HostNotFound);
        }
        catch
        {
            sockets.ForEach(socket => socket.Dispose());
            throw;
        }
    }

    private static Socket ListenOn(IPEndPoint endPoint, int backlog, Action<Socket>? prepare)
    {
        var socket = ReservedPorts.TakeOver(endPoint)
            ?? new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endPoint.Address.Equals(IPAddress.IPv6Any))
            {
                socket.DualMode = true;
            }

            prepare?.Invoke(socket);
            if (!socket.IsBound)
            {
                socket.Bind(endPoint);
            }

            socket.Listen(backlog);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static IReadOnlyList<IPAddress> AddressesOf(string host)
    {
        if (host.Length > 0 && !IPAddress.TryParse(host, out _))
        {
            return [.. Dns.GetHostAddresses(host).Distinct()];
        }

        var address = host.Length == 0 ? IPAddress.Any : IPAddress.Parse(host);
        return !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any) ? [address]
            : Socket.OSSupportsIPv6 ? [IPAddress.IPv6Any]
            : [IPAddress.Any];
    }

    // A hosts file often names ::1 where IPv6 is switched off.
    private static bool IsNotOfThisMachine(SocketError error) =>
        error is SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported;
}
