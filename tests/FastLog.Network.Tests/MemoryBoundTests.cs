namespace FastLog.Network.Tests;

/// <summary>Many clients that want more memory than there is.</summary>
public sealed partial class MemoryBoundTests
{
    private const int FrameBytes = 3_000_000;

    private static readonly NetworkOptions Options = new() { QueuedBytesMax = 2_000_000 };

    [Fact]
    public async Task Unfinished_requests_stay_within_the_bound_and_all_end_when_their_clients_go_on()
    {
        await using var host = new TestHost(Options, new ManualClock());
        host.Processor.OnRequest = AnswerShortly;
        var frame = TestPeer.NumberedFrame(1, FrameBytes);
        TestPeer[] peers = [.. Enumerable.Range(0, 20).Select(_ => host.Connect())];
        var goOn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var asking = Task.WhenAll(peers.Select(async peer =>
        {
            await peer.SendAsync(frame.AsMemory(..^1));
            await goOn.Task;
            await peer.SendAsync(frame.AsMemory(^1..));
            Assert.Equal([1], await peer.ReadFrameAsync());
            peer.Dispose();
        }));
        await Until.True(() => host.Pool.OutstandingBytes >= FrameBytes, "one request is read but for its end");

        // The oldest and the newest request, the bound, and two blocks for reading ahead on each connection.
        var bytesMax = (2 * FrameBytes) + 1_000_000 + (peers.Length * 2 * BlockPool.MediumBytes);
        Assert.InRange(await Until.Settled(() => host.Pool.OutstandingBytes), 0, bytesMax);
        using var other = host.Connect();
        await other.SendFrameAsync([1, 2, 3]);
        Assert.Equal([1], await other.ReadFrameAsync());
        goOn.SetResult();
        await asking;
    }

    [Theory]
    [InlineData(10_000)]
    [InlineData(500_000)]
    public async Task Other_requests_do_not_wait_behind_blocked_writes_of_their_size(int frameBytes)
    {
        var options = new NetworkOptions { QueuedBytesMax = 1_000, WriteBytesMax = 750, BufferBytesMax = 0 };
        await using var host = new TestHost(options, new ManualClock());
        var blocked = await BlockWritesAsync(host, frameBytes);
        using var consumer = host.Connect();

        await consumer.SendAsync(TestPeer.NumberedFrame(2, frameBytes));

        Assert.Equal([1], await consumer.ReadFrameAsync());
        Array.ForEach(blocked, one => one.Dispose());
    }

    [Fact]
    public async Task The_first_request_after_its_login_counts_as_that_of_a_node()
    {
        await using var host = new TestHost(Options with { QueuedBytesMax = 1_000 }, new ManualClock());
        host.Processor.OnRequest = AnswerShortly;
        var frame = TestPeer.NumberedFrame(1, 500_000);
        var slow = await BeginManyAsync(host, frame, count: 5);
        host.Processor.OnBegin = begun => begun.BeginLogin(10_000);
        var (follower, connection) = await host.ConnectServedAsync();
        Assert.True(connection.TryIntroduce(PeerKind.Node));
        Assert.Equal(PeerKind.Unknown, connection.Kind);
        connection.EndLogin();

        await follower.SendAsync(frame);

        Assert.Equal([1], await follower.ReadFrameAsync());
        Array.ForEach([follower, .. slow], one => one.Dispose());
    }

    [Fact]
    public async Task One_connection_does_not_fill_the_bound_of_other_requests()
    {
        await using var host = new TestHost(Options with { WriteBytesMax = 1_500_000 }, new ManualClock());
        host.Processor.OnRequest = host.Processor.HoldShort;
        var (greedy, connection) = await host.ConnectServedAsync();
        var frame = TestPeer.NumberedFrame(1, 50_000);
        _ = greedy.SendAsync(Enumerable.Range(0, 11).SelectMany(_ => frame).ToArray());
        await Until.True(() => connection.Admission.IsWaiting, "it is stopped");
        host.Processor.OnRequest = AnswerShortly;

        using var member = host.Connect();
        await member.SendAsync(frame);

        Assert.Equal([1], await member.ReadFrameAsync());
        Assert.Equal(5, connection.PendingResponses);
        greedy.Dispose();
    }

    [Fact]
    public async Task Announcing_a_request_takes_no_large_buffers()
    {
        await using var host = new TestHost(Options, new ManualClock());

        var peers = await BeginManyAsync(host, TestPeer.NumberedFrame(1, 60_000), count: 2);

        Assert.Equal(0, host.Listener.BufferBytes);
        Array.ForEach(peers, one => one.Dispose());
    }

    [Fact]
    public async Task Blocked_writes_do_not_close_a_consumer_that_pauses()
    {
        var time = new ManualClock();
        var options = Options with { WriteBytesMax = 750, SocketSendBufferBytes = 10_000 };
        await using var host = new TestHost(options, time);
        var (paused, connection) = await host.ConnectServedAsync(receiveBufferBytes: 10_000);
        await paused.SendAsync(TestPeer.NumberedFrame(2, 500_000));
        await Until.True(() => connection.Queue.IsSending, "its answer is on the way");
        var blocked = await BlockWritesAsync(host, frameBytes: 10_000);

        time.Advance(20_000);

        Assert.Equal(2, TestPeer.NumberOf(await paused.ReadFrameAsync()));
        Array.ForEach([paused, .. blocked], one => one.Dispose());
    }

    [Theory]
    [InlineData(30_000)]
    [InlineData(1_000_000)]
    public async Task Waiting_connections_hold_a_small_block_each_beside_the_shares(int frameBytes)
    {
        const int Count = 200;
        var options = new NetworkOptions { QueuedBytesMax = 400_000, BufferBytesMax = 600_000 };
        await using var host = new TestHost(options, new ManualClock());
        host.Processor.OnRequest = AnswerShortly;
        var frame = TestPeer.NumberedFrame(1, frameBytes);
        TestPeer[] peers = [.. Enumerable.Range(0, Count).Select(_ => host.Connect())];
        await Task.WhenAll(peers.Select(peer => peer.SendAsync(frame.AsMemory(0, 29_000))));
        await Until.True(
            () => host.Listener.Connections.Count(one => one.BytesReceived > 0) == Count, "all have begun");

        var sharesBytes = (options.QueuedBytesMax / 2) + (options.BufferBytesMax / 2) + (2 * frameBytes);
        Assert.InRange(
            await Until.Settled(() => host.Pool.OutstandingBytes),
            0,
            sharesBytes + (Count * BlockPool.SmallBytes));
        await Task.WhenAll(peers.Select(async peer =>
        {
            await peer.SendAsync(frame.AsMemory(29_000));
            Assert.Equal([1], await peer.ReadFrameAsync());
            peer.Dispose();
        }));
    }

    [Fact]
    public async Task Slow_readers_hold_a_small_block_each_beside_the_share_and_get_all_their_bytes()
    {
        const int Count = 60;
        using var file = new TestFile(500_000);
        var options = new NetworkOptions { BufferBytesMax = 1_000_000, SocketSendBufferBytes = 20_000 };
        await using var host = new TestHost(options, new ManualClock());
        host.Processor.OnRequest = (_, in _, response) =>
        {
            response.Output.WriteExternal(file.Region(0, file.Bytes.Length));
            response.Complete();
        };
        TestPeer[] peers = [.. Enumerable.Range(0, Count).Select(_ => host.Connect(receiveBufferBytes: 20_000))];
        await Task.WhenAll(peers.Select(peer => peer.SendAsync(TestPeer.NumberedFrame(1))));
        await Until.True(() => host.Listener.Connections.Count(one => one.BytesSent > 0) == Count, "all are sent to");

        Assert.InRange(
            await Until.Settled(() => host.Pool.OutstandingBytes),
            0,
            (options.BufferBytesMax / 2) + (Count * 2 * BlockPool.SmallBytes));
        await Task.WhenAll(peers.Select(async peer =>
        {
            Assert.True((await peer.ReadFrameAsync()).AsSpan().SequenceEqual(file.Bytes));
            peer.Dispose();
        }));
    }

    [Fact]
    public async Task Tiny_requests_that_wait_for_a_slow_follower_count_with_their_objects()
    {
        await using var host = new TestHost(new() { QueuedBytesMax = 20_080, RequestOverheadBytes = 2_000 });
        host.Processor.OnRequest = host.Processor.HoldShort;
        using var peer = host.Connect();

        await peer.SendAsync(Enumerable.Range(0, 100).SelectMany(at => TestPeer.NumberedFrame(at)).ToArray());

        await Until.True(() => host.Processor.Held.Count >= 10, "the bound is reached");
        Assert.Equal(10, await Until.Settled(() => host.Processor.Held.Count));
    }

    [Fact]
    public async Task A_long_request_counts_with_the_objects_that_it_is_decoded_to()
    {
        await using var host = new TestHost(Options with { DecodedFactor = 4 }, new ManualClock());
        host.Processor.OnRequest = host.Processor.HoldShort;
        host.Processor.FindStream = (in _) => null;
        using var peer = host.Connect();

        await peer.SendFrameAsync(new byte[100_000]);

        await Until.True(() => host.Processor.Held.Count == 1, "the request is taken");
        Assert.Equal(400_000, host.Listener.QueuedBytes);
    }

    [Fact]
    public async Task Answers_that_nobody_reads_do_not_delay_a_write()
    {
        var options = Options with { WriteBytesMax = 1_000_000, SocketSendBufferBytes = 10_000 };
        await using var host = new TestHost(options, new ManualClock());
        var (deaf, deafConnection) = await host.ConnectServedAsync(receiveBufferBytes: 10_000);
        await deaf.SendAsync(TestPeer.NumberedFrame(1, FrameBytes));
        await Until.True(() => deafConnection.Queue.IsSending, "its answer is on the way");
        var writes = new RequestStream { IsOfWrites = true };
        host.Processor.FindStream = (in _) => writes;
        host.Processor.OnRequest = AnswerShortly;

        using var peer = host.Connect();
        await peer.SendAsync(TestPeer.NumberedFrame(2, 500_000));

        Assert.Equal([1], await peer.ReadFrameAsync());
        deaf.Dispose();
    }

    [Fact]
    public async Task A_long_request_of_a_node_is_taken_while_clients_fill_all_bounds()
    {
        await using var host = new TestHost(Options with { QueuedBytesMax = 1_000 }, new ManualClock());
        host.Processor.OnRequest = host.Processor.HoldShort;
        var frame = TestPeer.NumberedFrame(1, 500_000);
        using var producer = host.Connect();
        await producer.SendAsync(frame);
        await Until.True(() => host.Processor.Held.Count == 1, "the bound is reached");
        var waiting = await BeginManyAsync(host, frame, count: 5);
        host.Processor.OnRequest = AnswerShortly;
        var (follower, connection) = await host.ConnectServedAsync();
        Assert.True(connection.TryIntroduce(PeerKind.Node));

        await follower.SendAsync(frame);

        Assert.Equal([1], await follower.ReadFrameAsync());
        Array.ForEach([follower, .. waiting], one => one.Dispose());
    }

    [Fact]
    public async Task A_fetch_of_a_follower_does_not_wait_behind_requests_of_clients_that_are_no_writes()
    {
        var options = new NetworkOptions { QueuedBytesMax = 1_000, WriteBytesMax = 750, BufferBytesMax = 0 };
        await using var host = HostOfWritesAndOthers(options, new ManualClock());
        var frame = TestPeer.NumberedFrame(2, 30_000);
        var clients = await BeginManyAsync(host, frame, count: 5);
        var (follower, connection) = await host.ConnectServedAsync();
        Assert.True(connection.TryIntroduce(PeerKind.Node));

        await follower.SendAsync(frame);

        Assert.Equal([1], await follower.ReadFrameAsync());
        Array.ForEach([follower, .. clients], one => one.Dispose());
    }

    [Fact]
    public async Task Idle_connections_leave_half_of_the_large_blocks_for_receiving_to_busy_ones()
    {
        const int ReceivingBytes = 8 * BlockPool.MediumBytes;
        await using var host = new TestHost(new() { BufferBytesMax = 2 * ReceivingBytes }, new ManualClock());
        host.Processor.OnRequest = AnswerShortly;
        TestPeer[] peers = [.. Enumerable.Range(0, 8).Select(_ => host.Connect())];

        foreach (var peer in peers)
        {
            await peer.SendAsync(TestPeer.NumberedFrame(1, 50_000));
            Assert.Equal([1], await peer.ReadFrameAsync());
        }

        await Until.True(() => host.Listener.BufferBytes <= ReceivingBytes / 2, "they keep half at most");
        Array.ForEach(peers, one => one.Dispose());
    }

    [Fact]
    public async Task The_pool_lets_go_of_its_blocks_when_the_clients_have_left()
    {
        var time = new ManualClock();
        await using var host = new TestHost(Options, time);
        using (var peer = host.Connect())
        {
            await peer.SendAsync(TestPeer.NumberedFrame(1, 500_000));
            await peer.ReadFrameAsync();
        }

        await Until.True(() => host.Listener.ConnectionsOpen == 0, "the client has left");
        time.Advance(10_000);
        Assert.InRange(host.Pool.CachedBytes, 500_000, long.MaxValue);
        time.Advance(10_000);

        Assert.Equal(0, host.Pool.CachedBytes);
    }

    [Fact]
    public async Task Who_does_not_read_his_answers_is_closed_when_another_waits()
    {
        var time = new ManualClock();
        await using var host = new TestHost(Options with { SocketSendBufferBytes = 10_000 }, time);
        var (deaf, deafConnection) = await host.ConnectServedAsync(receiveBufferBytes: 10_000);
        await deaf.SendAsync(TestPeer.NumberedFrame(1, FrameBytes));
        await Until.True(() => deafConnection.Queue.IsSending, "its answer is on the way");
        using var peer = host.Connect();
        await peer.SendAsync(TestPeer.NumberedFrame(2, 10_000));

        await Until.True(
            () =>
            {
                time.Advance(deafConnection.IsClosed ? 0 : 1_000);
                return deafConnection.IsClosed;
            },
            "the first client is closed");

        Assert.Equal(2, TestPeer.NumberOf(await peer.ReadFrameAsync()));
        Assert.Contains("did not read its responses", Assert.Single(host.Log.Lines), StringComparison.Ordinal);
        deaf.Dispose();
    }

    [Fact]
    public async Task A_fetch_is_taken_while_the_produces_that_wait_for_it_fill_the_bound()
    {
        await using var host = new TestHost(Options);
        host.Processor.OnRequest = host.Processor.HoldShort;
        using var producer = host.Connect();
        await producer.SendAsync(TestPeer.NumberedFrame(1, FrameBytes));
        await Until.True(() => host.Processor.Held.Count == 1, "the bound is reached");
        host.Processor.FindStream = (in _) => null;
        host.Processor.OnRequest = AnswerShortly;

        using var follower = host.Connect();
        await follower.SendAsync(TestPeer.NumberedFrame(2, 30_000));

        Assert.Equal([1], await follower.ReadFrameAsync());
    }

    [Fact]
    public async Task A_request_that_waits_for_its_turn_is_not_stalled()
    {
        var time = new ManualClock();
        await using var host = new TestHost(Options with { QueuedBytesMax = 1_000 }, time);
        host.Processor.FindStream = (in _) => null;
        host.Processor.OnRequest = host.Processor.HoldShort;
        var (patient, patientConnection) = await host.ConnectServedAsync();
        await patient.SendAsync(TestPeer.NumberedFrame(1, 100));
        await patient.SendAsync(TestPeer.NumberedFrame(2, FrameBytes));
        await Until.True(() => patientConnection.Admission.IsWaiting, "the long request waits for the held one");
        var others = await BeginManyAsync(host, TestPeer.NumberedFrame(3, FrameBytes), count: 10);

        time.Advance(10_000);

        Assert.False(patientConnection.IsClosed);
        Array.ForEach([patient, .. others], one => one.Dispose());
    }

    [Fact]
    public async Task A_short_request_is_woken_when_the_headroom_frees_up()
    {
        await using var host = new TestHost(Options);
        var (peer, connection) = await host.ConnectServedAsync();
        var budget = new RequestBytesBudget(bytesMax: 100, headroomBytes: 50);
        budget.Charge(160);
        Assert.False(budget.TryCharge(1, connection.Admission, isShort: true));

        budget.Release(10);
        Assert.True(budget.HasWaiters);
        budget.Release(1);
        Assert.False(budget.HasWaiters);
        peer.Dispose();
    }

    [Fact]
    public async Task Requests_get_room_in_the_order_in_which_they_have_waited()
    {
        await using var host = new TestHost(Options);
        var clients = new List<(TestPeer Peer, Connection Connection)>();
        while (clients.Count < 3)
        {
            clients.Add(await host.ConnectServedAsync());
        }

        var (budget, first, second, newcomer) = (new RequestBytesBudget(bytesMax: 100), Of(0), Of(1), Of(2));
        budget.Charge(100);
        Assert.False(budget.TryCharge(60, first, isShort: false) || budget.TryCharge(60, second, isShort: false));

        budget.Release(50);

        Assert.False(budget.TryCharge(1, newcomer, isShort: false) || budget.TryCharge(60, second, isShort: false));
        Assert.True(budget.TryCharge(60, first, isShort: false));
        budget.Release(60);
        Assert.False(budget.TryCharge(1, newcomer, isShort: false));
        Assert.True(budget.TryCharge(60, second, isShort: false));
        clients.ForEach(client => client.Peer.Dispose());

        RequestAdmission Of(int index) => clients[index].Connection.Admission;
    }

    /// <summary>One write fills the bound and is not answered, and five more wait. Other requests are answered.
    /// </summary>
    private static async Task<TestPeer[]> BlockWritesAsync(TestHost host, int frameBytes)
    {
        var writes = new RequestStream { IsOfWrites = true };
        host.Processor.FindStream = (in frame) => TestPeer.ByteAt(frame, 0) == 1 ? writes : null;
        host.Processor.OnRequest = host.Processor.HoldShort;
        var peers = new TestPeer[6];
        for (var i = 0; i < peers.Length; i++)
        {
            (peers[i], var connection) = await host.ConnectServedAsync();
            _ = peers[i].SendAsync(TestPeer.NumberedFrame(WriteNumber, frameBytes));
            await Until.True(
                () => i == 0 ? !host.Processor.Held.IsEmpty : connection.Admission.IsWaitingForOthers,
                "the write waits");
        }

        host.Processor.OnRequest = AnswerShortly;
        return peers;
    }

    private static async Task<(TestPeer, Connection)> SendAllButTheEndAsync(TestHost host, byte[] frame)
    {
        var (peer, connection) = await host.ConnectServedAsync();
        await peer.SendAsync(frame.AsMemory(..^1));
        await Until.True(() => connection.BytesReceived == frame.Length - 1, "all but its end has arrived");
        return (peer, connection);
    }

    /// <summary>One client after the other sends the first bytes of a request, until some of them wait.</summary>
    private static async Task<TestPeer[]> BeginManyAsync(TestHost host, byte[] frame, int count)
    {
        var peers = new TestPeer[count];
        for (var i = 0; i < count; i++)
        {
            var arrivedBytes = host.Listener.QueuedBytes;
            (peers[i], var connection) = await host.ConnectServedAsync();
            await peers[i].SendAsync(frame.AsMemory(..1_000));
            await Until.True(() => host.Listener.QueuedBytes == arrivedBytes + 1_000, "its first bytes are counted");
            await Until.True(() => i < 2 || connection.Admission.IsWaitingForOthers, "it waits for the memory");
        }

        return peers;
    }

    private static void AnswerShortly(
        Connection connection, in System.Buffers.ReadOnlySequence<byte> frame, PendingResponse response)
    {
        response.Output.GetSpan(1)[0] = 1;
        response.Output.Advance(1);
        response.Complete();
    }
}
