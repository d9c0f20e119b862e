using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using FastLog.Network.Transport;

namespace FastLog.Network.Tests;

/// <summary>Frames over TLS, beside plaintext in one listener: what every transport has to do.</summary>
public sealed class TransportLayerTests : IDisposable
{
    private const int RecordsBytes = 1_000_000;
    private const int RegionBytes = 3_000_000;

    private readonly SslChannelBuilder _ssl = new();

    public void Dispose() => _ssl.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_long_request_and_a_region_of_a_file_arrive_whole(bool isEncrypted)
    {
        await using var host = new TestHost();
        using var file = new TestFile(RegionBytes);
        var records = RandomBytes(RecordsBytes);
        host.Processor.OnRequest = (Connection connection, in ReadOnlySequence<byte> frame, PendingResponse response) =>
        {
            response.Output.Write(frame.Slice(0, sizeof(int)).ToArray());
            var isWhole = frame.Slice(sizeof(int)).ToArray().AsSpan().SequenceEqual(records);
            response.Output.Write([isWhole ? (byte)1 : (byte)0]);
            response.Output.WriteExternal(file.Region(0, RegionBytes));
            response.Output.WriteExternal(file.Region(5, 100));
            response.Complete();
        };
        await using var client = await ConnectAsync(host, isEncrypted);
        for (var id = 1; id <= 3; id++)
        {
            using var response = await SendAsync(client, id, records).WaitAsync(Until.Limit);
            var payload = response.Payload.ToArray();
            Assert.Equal(1, payload[sizeof(int)]);
            byte[] regions = [.. file.Bytes, .. file.Bytes.AsSpan(5, 100)];
            Assert.True(payload.AsSpan(sizeof(int) + 1).SequenceEqual(regions), $"response {id}");
        }

        Assert.Equal(isEncrypted ? "CN=localhost" : null, host.Processor.Seen.Last().PeerCertificate?.Subject);
        await Until.True(() => file.Released == 6, "all leases are released");
        Assert.Empty(host.Log.Lines);
    }

    [Fact]
    public async Task Many_requests_in_flight_are_answered_in_order_over_an_encrypted_connection()
    {
        await using var host = new TestHost();
        await using var client = await ConnectAsync(host, isEncrypted: true);
        var answers = Enumerable.Range(0, 500).Select(id => SendAsync(client, id, RandomBytes(id * 20))).ToList();
        for (var id = 0; id < answers.Count; id++)
        {
            using var response = await answers[id].WaitAsync(Until.Limit);
            Assert.True(response.Payload.Slice(sizeof(int)).ToArray().AsSpan().SequenceEqual(RandomBytes(id * 20)));
        }
    }

    [Fact]
    public async Task A_peer_that_leaves_in_the_middle_of_an_encrypted_frame_ends_its_connection_only()
    {
        await using var host = new TestHost();
        var endPoint = StartEncrypted(host);
        using var socket = await ConnectSocketAsync(endPoint);
        var peer = _ssl.Build(socket, SslChannelBuilder.Host);
        await peer.HandshakeAsync(CancellationToken.None);
        await peer.SendAsync(TestPeer.NumberedFrame(1, RecordsBytes).AsMemory(0, RecordsBytes / 2));
        await Until.True(() => host.Listener.Connections.Any(c => c.BytesReceived == RecordsBytes / 2), "bytes arrive");

        peer.Close();

        await Until.True(() => host.Processor.Disconnected == 1, "the connection ends");
        Assert.Empty(host.Log.Lines);
        await using var next = await ConnectAsync(endPoint.Port, _ssl, host);
        (await SendAsync(next, 1, [1]).WaitAsync(Until.Limit)).Dispose();
    }

    [Fact]
    public async Task A_file_that_ends_inside_of_a_region_ends_the_encrypted_response_and_its_connection()
    {
        await using var host = new TestHost();
        using var file = new TestFile(RegionBytes);
        host.Processor.OnRequest = (Connection connection, in ReadOnlySequence<byte> frame, PendingResponse response) =>
        {
            response.Output.Write(frame.Slice(0, sizeof(int)).ToArray());
            response.Output.WriteExternal(file.Region(0, RegionBytes));
            response.Complete();
        };
        file.Truncate(RegionBytes / 2);
        await using var client = await ConnectAsync(host, isEncrypted: true);

        await Assert.ThrowsAsync<ConnectionLostException>(() => SendAsync(client, 1, [1]).WaitAsync(Until.Limit));

        await Until.True(() => file.Released == 1, "the lease is released");
        Assert.Contains("the file ends at", Assert.Single(host.Log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Closing_drops_an_encrypted_response_that_nobody_reads()
    {
        await using var host = new TestHost(new NetworkOptions { SocketSendBufferBytes = 20_000 });
        using var file = new TestFile(RegionBytes);
        host.Processor.OnRequest = (Connection connection, in ReadOnlySequence<byte> frame, PendingResponse response) =>
        {
            response.Output.WriteExternal(file.Region(0, RegionBytes));
            response.Complete();
        };
        using var socket = await ConnectSocketAsync(StartEncrypted(host), receiveBufferBytes: 10_000);
        var peer = _ssl.Build(socket, SslChannelBuilder.Host);
        await peer.HandshakeAsync(CancellationToken.None);
        await peer.SendAsync(TestPeer.NumberedFrame(1));
        var connection = Assert.Single(host.Listener.Connections);
        await Until.True(() => connection.Queue.IsSending, "the response is being sent");
        await Until.Settled(() => connection.BytesSent);
        Assert.Equal(0, file.Released);

        connection.Close("the test closes it");

        await Until.True(() => file.Released == 1 && host.Processor.Disconnected == 1, "the connection ends");
        Assert.Empty(host.Log.Lines);
        peer.Close();
    }

    [Fact]
    public async Task A_peer_that_speaks_plaintext_to_an_encrypted_listener_is_refused_with_one_line()
    {
        await using var host = new TestHost();
        using var peer = new TestPeer(StartEncrypted(host));
        await peer.SendAsync(TestPeer.NumberedFrame(1, 300));

        await Until.True(() => host.Listener.Counters.ConnectionsClosed == 1, "the connection ends");

        Assert.Contains("the handshake failed", Assert.Single(host.Log.Lines), StringComparison.Ordinal);
        Assert.Equal(0, host.Processor.Connected);
    }

    [Fact]
    public async Task Stopping_does_not_wait_for_a_peer_that_never_ends_its_handshake()
    {
        await using var host = new TestHost();
        using var peer = new TestPeer(StartEncrypted(host));
        await Until.True(() => host.Listener.ConnectionsOpen == 1, "the peer is accepted");

        await host.Listener.StopAsync(Until.Limit).WaitAsync(Until.Limit / 2);

        Assert.Equal(0, host.Processor.Connected);
    }

    [Fact]
    public async Task A_broker_with_a_certificate_that_is_not_trusted_is_not_connected_to()
    {
        await using var host = new TestHost();
        using var others = new SslChannelBuilder();
        var port = StartEncrypted(host).Port;

        await Assert.ThrowsAsync<AuthenticationException>(() => ConnectAsync(port, others, host));
    }

    private IPEndPoint StartEncrypted(TestHost host) => host.Listener.Start("SSL", "127.0.0.1", 0, _ssl);

    private Task<OutgoingConnection> ConnectAsync(TestHost host, bool isEncrypted) => isEncrypted
        ? ConnectAsync(StartEncrypted(host).Port, _ssl, host)
        : ConnectAsync(host.EndPoint.Port, new PlaintextChannelBuilder(), host);

    private static Task<OutgoingConnection> ConnectAsync(int port, IChannelBuilder channels, TestHost host) =>
        OutgoingConnection.ConnectAsync(
            SslChannelBuilder.Host, port, new OutgoingConnectionOptions { ChannelBuilder = channels }, host.Pool);

    private static async Task<Socket> ConnectSocketAsync(IPEndPoint endPoint, int receiveBufferBytes = -1)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        if (receiveBufferBytes > 0)
        {
            socket.ReceiveBufferSize = receiveBufferBytes;
        }

        await socket.ConnectAsync(endPoint);
        return socket;
    }

    private static Task<ResponseFrame> SendAsync(OutgoingConnection connection, int id, byte[] records)
    {
        var frame = connection.RentFrame();
        BinaryPrimitives.WriteInt32BigEndian(frame.GetSpan(sizeof(int)), id);
        frame.Advance(sizeof(int));
        frame.WriteExternal(new MemoryRecords(records));
        return connection.SendAsync(id, frame).AsTask();
    }

    private static byte[] RandomBytes(int count)
    {
        var bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }
}
