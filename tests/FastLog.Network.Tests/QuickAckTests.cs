using System.Buffers;
using System.Net;
using System.Net.Sockets;
using FastLog.Network.Transport;
using FastLog.Records;

namespace FastLog.Network.Tests;

/// <summary>When a connection tells TCP to acknowledge at once, and how often.</summary>
public sealed class QuickAckTests
{
    private const int Short = QuickAcks.ShortRequestBytesMax;

    private readonly QuickAcks _acks = new();

    [Fact]
    public void The_end_of_a_handshake_is_acknowledged() =>
        Assert.True(_acks.TakeDue(isInRequest: false, isSending: false, sentBytes: 0));

    [Theory]
    [InlineData(Short, true, 0, true)]
    [InlineData(Short, true, 1, false)]
    [InlineData(Short, false, 0, false)]
    [InlineData(Short + 1, true, 0, false)]
    public void A_whole_request_is_acknowledged_if_it_is_short_and_unanswered_and_another_may_overlap(
        int bytes, bool mayOverlap, int answerBytes, bool isDue)
    {
        _acks.OnRequest(bytes, mayOverlap, sentBytes: 100);

        Assert.Equal(isDue, _acks.TakeDue(isInRequest: false, isSending: false, 100 + answerBytes));
    }

    [Fact]
    public void A_send_that_was_under_way_may_not_have_acknowledged_a_request()
    {
        _acks.OnRequest(Short, mayOverlap: true, sentBytes: null);

        Assert.True(_acks.TakeDue(isInRequest: false, isSending: false, sentBytes: 100));
    }

    [Fact]
    public void A_request_in_many_receives_costs_one_call_for_each_send()
    {
        for (var receive = 0; receive < 1000; receive++)
        {
            Assert.Equal(receive % 100 == 0, _acks.TakeDue(isInRequest: true, isSending: false, 1 + (receive / 100)));
        }
    }

    [Fact]
    public void A_send_that_is_not_counted_yet_may_have_ended_the_last_call()
    {
        Assert.True(_acks.TakeDue(isInRequest: true, isSending: false, sentBytes: 100));
        Assert.True(_acks.TakeDue(isInRequest: true, isSending: true, sentBytes: 100));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_piece_that_follows_an_answer_is_acknowledged(bool isEncrypted)
    {
        await using var host = new TestHost();
        using var ssl = new SslChannelBuilder();
        host.Processor.OnRequest = host.Processor.Hold;
        var port = isEncrypted ? host.Listener.Start("SSL", "127.0.0.1", 0, ssl).Port : host.EndPoint.Port;
        IChannelBuilder channels = isEncrypted ? ssl : new PlaintextChannelBuilder();
        var options = new OutgoingConnectionOptions { ChannelBuilder = channels };
        var peer = await INetwork.Current.ConnectAsync(
            SslChannelBuilder.Host, port, options, TestContext.Current.CancellationToken);
        await peer.HandshakeAsync(TestContext.Current.CancellationToken);
        await Until.True(() => host.Processor.Connected == 1, "the connection is served");
        var connection = host.Processor.Seen.Single();
        await CallsAsync(connection, 1);

        // Two requests, and the size of a third. No answer has undone the first call.
        var frame = TestPeer.NumberedFrame(1);
        await peer.SendAsync((byte[])[.. frame, .. frame, .. frame[..4]]);
        await Until.True(() => host.Processor.Held.Count == 2, "two requests are taken");

        // The reader does not return for a further piece, which must be acknowledged all the same.
        await AnswerAsync(host, connection);
        await peer.SendAsync(frame.AsMemory(4, 1));
        await CallsAsync(connection, 2);

        // The third request is whole and unanswered, and the peer may have a fourth.
        await AnswerAsync(host, connection);
        await peer.SendAsync(frame.AsMemory(5));
        await CallsAsync(connection, 3);
        peer.Close();
    }

    [Fact]
    public async Task Linux_acknowledges_quickly_after_the_call()
    {
        Assert.SkipUnless(LinuxCalls.AreUsed, "Only Linux has TCP_QUICKACK.");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var peer = new TestPeer((IPEndPoint)listener.LocalEndpoint);
        using var socket = await listener.AcceptSocketAsync(TestContext.Current.CancellationToken);
        var transport = new PlaintextChannelBuilder().Build(socket, peerHost: null);
        var value = new byte[sizeof(int)];
        socket.SetRawSocketOption(6, 12, value);

        transport.AcknowledgeQuickly();

        socket.GetRawSocketOption(6, 12, value);
        Assert.Equal(1, BitConverter.ToInt32(value));

        // The connection may be closed by another thread at any time.
        transport.Close();
        transport.AcknowledgeQuickly();
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task Brokers_and_fetches_cost_no_call(bool hasNoDelay, bool mayOverlap)
    {
        await using var host = new TestHost();
        host.Processor.OnRequest = host.Processor.HoldShort;
        host.Processor.FindStream = mayOverlap ? host.Processor.FindStream : (in ReadOnlySequence<byte> _) => null;
        var (peer, connection) = await host.ConnectServedAsync();
        using var closing = peer;
        await CallsAsync(connection, 1);
        connection.PeerHasNoDelay = hasNoDelay;
        for (var i = 0; i < 20; i++)
        {
            await peer.SendAsync(TestPeer.NumberedFrame(i));
            await Until.True(() => !host.Processor.Held.IsEmpty, "the request is taken");
            await AnswerAsync(host, connection);
            Assert.Equal(i, TestPeer.NumberOf(await peer.ReadFrameAsync()));
        }

        Assert.Equal(1, connection.QuickAcks.CallsCount);
    }

    private static Task CallsAsync(Connection connection, int count) =>
        Until.True(() => connection.QuickAcks.CallsCount >= count, $"call {count} is made");

    private static Task AnswerAsync(TestHost host, Connection connection)
    {
        var before = connection.BytesSent;
        host.Processor.TakeHeld().Complete();
        return Until.True(() => connection.BytesSent > before && !connection.Queue.IsSending, "the answer is sent");
    }
}
