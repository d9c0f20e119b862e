using System.Net;
using System.Net.Sockets;
using FastLog.Records;

namespace FastLog.Network.Transport;

/// <summary>The sockets of the operating system, and their options.</summary>
internal sealed class TcpNetwork : INetwork
{
    // Below the default of broker.session.timeout.ms, so that a broker finds its controller again before it is fenced.
    private const int SilenceMsMax = 5000;
    private const int IdleSecondsBeforeProbes = 2;
    private const int SecondsBetweenProbes = 1;
    private const int ProbesCount = 3;

    // TCP_USER_TIMEOUT, for which .NET has no name.
    private const int UserTimeoutOption = 18;

    public static TcpNetwork Instance { get; } = new();

    public static IReadOnlyList<IAcceptor> Listen(IPEndPoint endPoint, NetworkOptions options) =>
        AcceptOn(BoundSockets.Listen([endPoint.Address], endPoint.Port, options.SocketListenBacklog, Prepare(options)));

    public IReadOnlyList<IAcceptor> Listen(string host, int port, NetworkOptions options) =>
        AcceptOn(BoundSockets.Listen(host, port, options.SocketListenBacklog, Prepare(options)));

    public async Task<TransportLayer> ConnectAsync(
        string host, int port, OutgoingConnectionOptions options, CancellationToken cancellationToken)
    {
        if (options.ChannelBuilder is InProcessChannels own)
        {
            return own.Connect();
        }

        var socket = await ConnectToAnyAsync(host, port, options, cancellationToken).ConfigureAwait(false);
        try
        {
            if (options.FollowsHost)
            {
                LimitSilence(socket, options.HasSmallRequests);
            }

            return options.ChannelBuilder.Build(socket, host);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static async Task<Socket> ConnectToAnyAsync(
        string host, int port, OutgoingConnectionOptions options, CancellationToken cancellationToken)
    {
        // A lookup would take an empty name for this machine.
        ArgumentException.ThrowIfNullOrEmpty(host);

        // The lookup of a name heeds no token, and takes many seconds when the name server is away.
        var family = Socket.OSSupportsIPv6 ? AddressFamily.Unspecified : AddressFamily.InterNetwork;
        var addresses = IPAddress.TryParse(host, out var only) ? [only]
            : await Dns.GetHostAddressesAsync(host, family, cancellationToken).WaitAsync(cancellationToken)
                .ConfigureAwait(false);
        foreach (var (index, address) in addresses.Index())
        {
            try
            {
                return await ConnectAsync(new(address, port), options, cancellationToken).ConfigureAwait(false);
            }
            catch (SocketException) when (index < addresses.Length - 1)
            {
                // For example, localhost is ::1 first, and the broker listens on 127.0.0.1.
            }
        }

        throw new SocketException((int)SocketError.HostNotFound);
    }

    private static async Task<Socket> ConnectAsync(
        IPEndPoint peer, OutgoingConnectionOptions options, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        var calls = SocketCalls.Of(socket, SocketWatcher.ForConnecting);
        try
        {
            socket.NoDelay = true;
            SetBufferSizes(socket, options.SocketReceiveBufferBytes, options.SocketSendBufferBytes);
            await calls.ConnectAsync(peer, cancellationToken).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
        finally
        {
            calls.End();
        }
    }

    private static IAcceptor[] AcceptOn(IEnumerable<Socket> sockets) => [.. sockets.Select(one => new Acceptor(one))];

    // Accepted sockets inherit both sizes; the window scale is agreed on before accept returns.
    private static Action<Socket> Prepare(NetworkOptions options) =>
        socket => SetBufferSizes(socket, options.SocketReceiveBufferBytes, options.SocketSendBufferBytes);

    private static void SetBufferSizes(Socket socket, int receiveBytes, int sendBytes)
    {
        if (receiveBytes > 0)
        {
            socket.ReceiveBufferSize = receiveBytes;
        }

        if (sendBytes > 0)
        {
            socket.SendBufferSize = sendBytes;
        }
    }

    // The peer's kernel acknowledges for a process that is slow or paused, so only a host that is away misses probes.
    // Probes go out only while nothing waits to be sent or acknowledged. The user timeout covers the rest, but it also
    // ends a connection whose healthy peer has stopped reading, once that peer's window is full. Small requests never
    // fill it.
    private static void LimitSilence(Socket socket, bool hasSmallRequests)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, IdleSecondsBeforeProbes);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, SecondsBetweenProbes);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, ProbesCount);
        }
        catch (SocketException) when (!LinuxCalls.AreUsed)
        {
            // Wine and older Windows lack these options. Nodes there share one process, so no host goes away.
        }

        if (hasSmallRequests && LinuxCalls.AreUsed)
        {
            socket.SetRawSocketOption(
                (int)SocketOptionLevel.Tcp, UserTimeoutOption, BitConverter.GetBytes(SilenceMsMax));
        }
    }

    private sealed class Acceptor(Socket socket) : IAcceptor
    {
        public IPEndPoint LocalEndPoint => (IPEndPoint)socket.LocalEndPoint!;

        public async ValueTask<IAcceptedSocket> AcceptAsync(CancellationToken cancellationToken) =>
            new AcceptedSocket(await socket.AcceptAsync(cancellationToken).ConfigureAwait(false));

        public void Dispose() => socket.Dispose();
    }

    private sealed class AcceptedSocket(Socket socket) : IAcceptedSocket
    {
        public IPEndPoint RemoteEndPoint => (IPEndPoint)socket.RemoteEndPoint!;

        public TransportLayer Open(IChannelBuilder channels)
        {
            socket.NoDelay = true;

            // Lets the system find out when a peer vanished without a word, as a machine does that loses its power.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            return channels.Build(socket, peerHost: null);
        }

        public void Dispose() => socket.Dispose();
    }
}
