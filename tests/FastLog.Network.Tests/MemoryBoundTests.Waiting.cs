using System.Net.Sockets;

namespace FastLog.Network.Tests;

/// <content>Writes that wait for a slow follower, and what the kernel holds.</content>
public sealed partial class MemoryBoundTests
{
    private const int TcpNotSentLowWater = 25;

    private static readonly NetworkOptions OfWrites =
        new() { QueuedBytesMax = 2_000_000, WriteBytesMax = 1_000_000, RequestOverheadBytes = 2_000 };

    [Fact]
    public async Task Large_writes_that_wait_for_a_follower_count_only_with_what_they_keep()
    {
        await using var host = HostOfWaitingWrites();
        TestPeer[] peers = [.. Enumerable.Range(0, 20).Select(_ => host.Connect())];

        await Task.WhenAll(peers.Select(peer => peer.SendAsync(TestPeer.NumberedFrame(1, 500_000))));

        await Until.True(() => host.Processor.Held.Count == peers.Length, "none waits for another");
        await Until.True(() => host.Listener.QueuedBytes == peers.Length * 2_100, "their bytes count no more");
        Array.ForEach(peers, one => one.Dispose());
    }

    [Fact]
    public async Task Tiny_writes_that_wait_for_a_follower_leave_half_of_the_bound_to_others()
    {
        await using var host = HostOfWaitingWrites();
        using var greedy = host.Connect();
        await greedy.SendAsync(Enumerable.Range(0, 1000).SelectMany(at => TestPeer.NumberedFrame(at)).ToArray());
        await Until.True(() => host.Listener.QueuedBytes >= 500_000, "it has its half");
        Assert.InRange(await Until.Settled(() => host.Listener.QueuedBytes), 0, 502_100);
        var ahead = await SendAheadAsync(host, count: 10);
        host.Processor.OnRequest = AnswerShortly;

        using var bystander = host.Connect();
        await bystander.SendAsync(TestPeer.NumberedFrame(1, 400_000));

        Assert.Equal([1], await bystander.ReadFrameAsync());
        Array.ForEach(ahead, one => one.Dispose());
    }

    [Fact]
    public async Task A_waiting_write_counts_until_it_ends_although_its_client_has_left()
    {
        await using var host = HostOfWaitingWrites();
        using (var peer = host.Connect())
        {
            await peer.SendAsync(TestPeer.NumberedFrame(1, 500_000));
            await Until.True(() => !host.Processor.Held.IsEmpty, "the write waits");
            Assert.Single(host.Listener.Connections).Close("its client has given up");
        }

        await Until.True(() => host.Listener.ConnectionsOpen == 0, "the connection has ended");
        Assert.Equal(2_100, host.Listener.QueuedBytes);
        host.Processor.TakeHeld().Complete();
        Assert.Equal(0, host.Listener.QueuedBytes);
    }

    [Theory]
    [InlineData(-1, 100_000, KernelBuffers.Unlimited)]
    [InlineData(128 << 20, 32, KernelBuffers.Unlimited)]
    [InlineData(128 << 20, 33, 2 << 20)]
    [InlineData(128 << 20, 2048, 64 << 10)]
    public void Many_sockets_divide_the_share_of_the_kernel(long bytesMax, int count, int bytes) =>
        Assert.Equal(bytes, KernelBuffers.BytesOfEach(bytesMax, count));

    [Fact]
    public async Task The_first_socket_gets_smaller_buffers_when_others_come_and_a_follower_is_sent_as_much_as_ever()
    {
        var time = new ManualClock();
        await using var host = new TestHost(new NetworkOptions { KernelBytesMax = 4 << 20 }, time);
        var (peer, first) = await host.ConnectServedAsync();
        var (follower, ofNode) = await host.ConnectServedAsync();
        Assert.True(ofNode.TryIntroduce(PeerKind.Node));

        TestPeer[] others = [.. Enumerable.Range(0, 14).Select(_ => host.Connect())];

        await Until.True(() => UnsentBytesMaxOf(first) == 128 << 10, "it has a sixteenth");
        Assert.Equal(256 << 10, first.Socket.ReceiveBufferSize);
        await Until.True(() => UnsentBytesMaxOf(ofNode) == 0, "the follower has no bound");
        Array.ForEach([follower, .. others], one => one.Dispose());
        await Until.True(() => host.Listener.ConnectionsOpen == 1, "the others have left");
        await Until.True(
            () =>
            {
                time.Advance(10_000);
                return UnsentBytesMaxOf(first) == 0;
            },
            "its bound is lifted");
        Assert.InRange(first.Socket.ReceiveBufferSize, (256 << 10) + 1, KernelBuffers.Unlimited);
        peer.Dispose();
    }

    /// <summary>Each client has a write that waits, and sends a large one behind it.</summary>
    private static async Task<TestPeer[]> SendAheadAsync(TestHost host, int count)
    {
        var peers = new TestPeer[count];
        for (var i = 0; i < count; i++)
        {
            (peers[i], var connection) = await host.ConnectServedAsync();
            _ = peers[i].SendAsync((byte[])[.. TestPeer.NumberedFrame(1), .. TestPeer.NumberedFrame(2, 400_000)]);
            await Until.True(() => connection.Admission.IsWaiting, "its second write waits");
        }

        return peers;
    }

    private static int UnsentBytesMaxOf(Connection connection)
    {
        Span<byte> value = stackalloc byte[sizeof(int)];
        connection.Socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpNotSentLowWater, value);
        return BitConverter.ToInt32(value);
    }

    private static TestHost HostOfWaitingWrites()
    {
        var host = new TestHost(OfWrites, new ManualClock());
        var writes = new RequestStream { IsOfWrites = true };
        host.Processor.FindStream = (in _) => writes;
        host.Processor.OnRequest = (connection, in frame, response) =>
        {
            response.MarkStored(waitingBytes: 100);
            host.Processor.HoldShort(connection, frame, response);
        };
        return host;
    }
}
