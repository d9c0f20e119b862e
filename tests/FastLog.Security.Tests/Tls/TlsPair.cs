using System.Net;
using System.Net.Sockets;
using FastLog.Network.Transport;

namespace FastLog.Security.Tests.Tls;

/// <summary>Two connected sockets, and the handshake between them.</summary>
internal sealed class TlsPair : IDisposable
{
    private readonly Socket _serverSocket;
    private readonly Socket _clientSocket;

    private TlsPair(Socket serverSocket, Socket clientSocket) =>
        (_serverSocket, _clientSocket) = (serverSocket, clientSocket);

    /// <summary>For a test that is the client itself.</summary>
    public Socket ClientSocket => _clientSocket;

    /// <summary>The accepting side; null before the handshake.</summary>
    public TransportLayer? Server { get; private set; }

    /// <summary>The connecting side; null before the handshake.</summary>
    public TransportLayer? Client { get; private set; }

    /// <summary>Why the accepting side gave up; null when it did not.</summary>
    public Exception? ServerFailure { get; private set; }

    /// <summary>Why the connecting side gave up; null when it did not.</summary>
    public Exception? ClientFailure { get; private set; }

    public static async Task<TlsPair> ConnectAsync()
    {
        using var listening = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listening.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listening.Listen(1);
        var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(listening.LocalEndPoint!);
        return new TlsPair(await listening.AcceptAsync(), client);
    }

    /// <summary>Has both sides shake hands; what goes wrong is in the failures.</summary>
    public static async Task<TlsPair> HandshakeAsync(
        IChannelBuilder server, IChannelBuilder client, string host = "localhost")
    {
        var pair = await ConnectAsync();
        pair.Server = server.Build(pair._serverSocket, null);
        pair.Client = client.Build(pair._clientSocket, host);
        await Task.WhenAll(
            ShakeAsync(pair.Server, failure => pair.ServerFailure = failure),
            ShakeAsync(pair.Client, failure => pair.ClientFailure = failure));
        return pair;
    }

    /// <summary>The accepting side alone, whose peer sends these bytes and nothing more.</summary>
    public async Task ServeAsync(IChannelBuilder server, ReadOnlyMemory<byte> sent)
    {
        Server = server.Build(_serverSocket, null);
        if (!sent.IsEmpty)
        {
            await _clientSocket.SendAsync(sent);
        }

        await ShakeAsync(Server, failure => ServerFailure = failure);
    }

    public void Dispose()
    {
        // One that failed has been closed, as who uses it does.
        if (ServerFailure is null)
        {
            Server?.Close();
        }

        if (ClientFailure is null)
        {
            Client?.Close();
        }

        _serverSocket.Dispose();
        _clientSocket.Dispose();
    }

    private static async Task ShakeAsync(TransportLayer transport, Action<Exception> onFailed)
    {
        try
        {
            await transport.HandshakeAsync(Wait.Timeout());
        }
        catch (Exception e)
        {
            onFailed(e);
            transport.Close();
        }
    }
}
