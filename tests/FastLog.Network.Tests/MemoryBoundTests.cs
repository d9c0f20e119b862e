namespace FastLog.Network.Tests;

/// <summary>Many clients that want more memory than there is.</summary>
public sealed class MemoryBoundTests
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

        // One request, the bound with the slack of its blocks, and the first block of each connection.
        Assert.InRange(await Until.Settled(() => host.Pool.OutstandingBytes), 0, FrameBytes + 4_000_000);
        using var other = host.Connect();
        await other.SendFrameAsync([1, 2, 3]);
        Assert.Equal([1], await other.ReadFrameAsync());
        goOn.SetResult();
        await asking;
    }

    [Fact]
    public async Task Who_does_not_finish_his_request_is_closed_only_when_another_waits()
    {
        var time = new ManualClock();
        await using var host = new TestHost(Options with { QueuedBytesMax = 1_000 }, time);
        host.Processor.OnRequest = AnswerShortly;
        var frame = TestPeer.NumberedFrame(1, FrameBytes);
        var (slow, slowConnection) = await host.ConnectServedAsync();
        await slow.SendAsync(frame.AsMemory(..^1));
        await Until.True(() => slowConnection.BytesReceived == frame.Length - 1, "all but its end has arrived");
        time.Advance(60_000);
        Assert.False(slowConnection.IsClosed);

        var (peer, connection) = await host.ConnectServedAsync();
        var sending = peer.SendAsync(frame);
        await Until.True(() => connection.Queue.IsWaitingForOthers, "the second request waits");
        time.Advance(4_000);
        Assert.False(slowConnection.IsClosed);
        time.Advance(2_000);

        await sending;
        Assert.Equal([1], await peer.ReadFrameAsync());
        Assert.Contains("did not finish its request", Assert.Single(host.Log.Lines), StringComparison.Ordinal);
        slow.Dispose();
        peer.Dispose();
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
        await Until.True(() => patientConnection.Queue.IsReaderWaiting, "the long request waits for the held one");
        var (peer, connection) = await host.ConnectServedAsync();
        await peer.SendAsync(TestPeer.NumberedFrame(3, FrameBytes).AsMemory(..1_000));
        await Until.True(() => connection.Queue.IsWaitingForOthers, "another waits for the memory");

        time.Advance(10_000);

        Assert.False(patientConnection.IsClosed);
        patient.Dispose();
        peer.Dispose();
    }

    [Fact]
    public async Task A_short_request_is_woken_when_the_headroom_frees_up()
    {
        await using var host = new TestHost(Options);
        var (peer, connection) = await host.ConnectServedAsync();
        var budget = new RequestBytesBudget(bytesMax: 100, headroomBytes: 50);
        budget.Charge(160);
        Assert.False(budget.TryCharge(1, connection.Queue, isShort: true));

        budget.Release(10);
        Assert.True(budget.HasWaiters);
        budget.Release(1);
        Assert.False(budget.HasWaiters);
        peer.Dispose();
    }

    private static void AnswerShortly(
        Connection connection, in System.Buffers.ReadOnlySequence<byte> frame, PendingResponse response)
    {
        response.Output.GetSpan(1)[0] = 1;
        response.Output.Advance(1);
        response.Complete();
    }
}
