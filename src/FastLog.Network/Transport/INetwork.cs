using System.Net;
using System.Net.Sockets;
using FastLog.Platform;

namespace FastLog.Network.Transport;

/// <summary>Where connections come from. Failures are a <see cref="SocketException"/>.</summary>
public interface INetwork
{
    /// <summary>The network of the <see cref="NodeEnvironment"/>: TCP, unless it is simulated.</summary>
    static INetwork Current => NodeEnvironment.Current.Choose<INetwork>(TcpNetwork.Instance);

    /// <summary>Listens on every address of a host, as <see cref="BoundSockets"/> describes.</summary>
    IReadOnlyList<IAcceptor> Listen(string host, int port, NetworkOptions options);

    /// <summary>Connects. The handshake and the time limit are left to the caller.</summary>
    Task<TransportLayer> ConnectAsync(
        string host, int port, OutgoingConnectionOptions options, CancellationToken cancellationToken);
}

/// <summary>Listens on one address until it is disposed.</summary>
public interface IAcceptor : IDisposable
{
    /// <summary>The address.</summary>
    IPEndPoint LocalEndPoint { get; }

    /// <summary>Waits for the next connection.</summary>
    ValueTask<IAcceptedSocket> AcceptAsync(CancellationToken cancellationToken);
}

/// <summary>A connection that the listener has yet to admit. Disposing refuses it.</summary>
public interface IAcceptedSocket : IDisposable
{
    /// <summary>The peer.</summary>
    IPEndPoint RemoteEndPoint { get; }

    /// <summary>Admits the connection, which belongs to the transport from here on.</summary>
    TransportLayer Open(IChannelBuilder channels);
}
