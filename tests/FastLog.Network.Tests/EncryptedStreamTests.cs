using System.Net;
using System.Net.Sockets;
using FastLog.Network.Transport;
using FastLog.Security.Tls;

namespace FastLog.Network.Tests;

/// <summary>The buffers beneath TLS, seen from the sockets.</summary>
public sealed class EncryptedStreamTests : IDisposable
{
    private readonly Socket _peer = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Socket _socket;
    private readonly EncryptedStream _stream;
    private readonly byte[] _bytes = [.. Enumerable.Range(0, 20_000).Select(i => (byte)(i % 251))];

    public EncryptedStreamTests()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _peer.Connect(listener.LocalEndpoint);
        _socket = listener.AcceptSocket();
        _stream = new EncryptedStream(_socket, SocketCalls.Of(_socket)) { IsEstablished = true };
    }

    public void Dispose()
    {
        _stream.Dispose();
        _socket.Dispose();
        _peer.Dispose();
    }

    [Fact]
    public async Task One_receive_takes_all_that_has_arrived_and_the_end_comes_behind_it()
    {
        await _peer.SendAsync(_bytes);
        _peer.Shutdown(SocketShutdown.Send);
        await Until.True(() => _socket.Available == _bytes.Length, "the bytes arrive");
        var read = new byte[_bytes.Length];

        Assert.Equal(5, await _stream.ReadAsync(read.AsMemory(0, 5)));
        Assert.Equal(0, _socket.Available);

        await _stream.ReadExactlyAsync(read.AsMemory(5));
        Assert.Equal(_bytes, read);
        Assert.Equal(0, await _stream.ReadAsync(read));
    }

    [Fact]
    public async Task Writes_leave_together_at_the_flush_also_when_they_are_more_than_expected()
    {
        foreach (var piece in _bytes.Chunk(3_000))
        {
            await _stream.WriteAsync(piece);
        }

        Assert.Equal(0, _peer.Available);
        await _stream.FlushAsync();

        var read = new byte[_bytes.Length];
        await using var peer = new NetworkStream(_peer);
        await peer.ReadExactlyAsync(read).AsTask().WaitAsync(Until.Limit);
        Assert.Equal(_bytes, read);
    }
}
