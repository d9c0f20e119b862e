namespace FastLog.Network.Tests;

/// <content>Requests that arrive slowly, or stand still.</content>
public sealed partial class MemoryBoundTests
{
    [Fact]
    public async Task Who_does_not_finish_his_request_is_closed_only_when_another_waits()
    {
        var time = new ManualClock();
        await using var host = new TestHost(Options with { QueuedBytesMax = 1_000 }, time);
        host.Processor.OnRequest = AnswerShortly;
        var frame = TestPeer.NumberedFrame(1, FrameBytes);
        var (oldest, oldestConnection) = await SendAllButTheEndAsync(host, frame);
        var (newest, newestConnection) = await SendAllButTheEndAsync(host, frame);
        time.Advance(60_000);
        Assert.False(oldestConnection.IsClosed || newestConnection.IsClosed);

        var (peer, connection) = await host.ConnectServedAsync();
        var sending = peer.SendAsync(frame);
        await Until.True(() => connection.Admission.IsWaitingForOthers, "the third request waits");
        time.Advance(4_000);
        Assert.False(oldestConnection.IsClosed || newestConnection.IsClosed);
        time.Advance(2_000);

        await sending;
        Assert.Equal([1], await peer.ReadFrameAsync());
        Assert.True(oldestConnection.IsClosed && newestConnection.IsClosed);
        Assert.All(host.Log.Lines, line => Assert.Contains("did not finish its", line, StringComparison.Ordinal));
        Array.ForEach([oldest, newest, peer], one => one.Dispose());
    }

    [Fact]
    public async Task The_oldest_request_may_stand_still_for_five_seconds_while_others_wait()
    {
        var time = new ManualClock();
        await using var host = new TestHost(Options with { QueuedBytesMax = 1_000 }, time);
        host.Processor.OnRequest = host.Processor.HoldShort;
        var frame = TestPeer.NumberedFrame(1, FrameBytes);
        var (oldest, connection) = await SendAllButTheEndAsync(host, frame);
        var others = await BeginManyAsync(host, frame, count: 5);

        time.Advance(4_000);
        Assert.False(connection.IsClosed);
        time.Advance(2_000);

        Assert.True(connection.IsClosed);
        Array.ForEach([oldest, .. others], one => one.Dispose());
    }

    [Fact]
    public async Task Slow_senders_of_long_requests_do_not_delay_a_shorter_one()
    {
        await using var host = new TestHost(Options with { QueuedBytesMax = 1_000 }, new ManualClock());
        host.Processor.OnRequest = AnswerShortly;
        var slow = await BeginManyAsync(host, TestPeer.NumberedFrame(1, FrameBytes), count: 20);

        using var peer = host.Connect();
        await peer.SendAsync(TestPeer.NumberedFrame(2, 200_000));

        Assert.Equal([1], await peer.ReadFrameAsync());
        Assert.Empty(host.Log.Lines);
        Array.ForEach(slow, one => one.Dispose());
    }

    [Fact]
    public async Task A_newcomer_waits_for_one_slow_sender_of_its_size_and_not_for_all()
    {
        var time = new ManualClock();
        await using var host = new TestHost(Options with { QueuedBytesMax = 1_000 }, time);
        host.Processor.OnRequest = AnswerShortly;
        var frame = TestPeer.NumberedFrame(1, FrameBytes);
        var slow = await BeginManyAsync(host, frame, count: 20);
        var (peer, connection) = await host.ConnectServedAsync();
        var sending = peer.SendAsync(frame);
        await Until.True(() => connection.Admission.IsWaitingForOthers, "the newcomer waits");

        time.Advance(3_000);

        await sending;
        Assert.Equal([1], await peer.ReadFrameAsync());
        Assert.Empty(host.Log.Lines);
        Array.ForEach([peer, .. slow], one => one.Dispose());
    }

    [Theory]
    [InlineData(60_000, 2_000)]
    [InlineData(FrameBytes, 300_000)]
    public async Task Steady_senders_are_not_closed_however_long_others_wait(int frameBytes, int bytesPerSecond)
    {
        var time = new ManualClock();
        await using var host = new TestHost(Options with { QueuedBytesMax = 1_000, BufferBytesMax = 0 }, time);
        host.Processor.OnRequest = AnswerShortly;
        var frame = TestPeer.NumberedFrame(1, frameBytes);
        var peers = await BeginManyAsync(host, frame, count: 5);

        // The second has gone ahead of the others. It gives way, unless it holds too much by then.
        var sentBytes = await TrickleAsync(host, time, peers, frame, bytesPerSecond);

        await Task.WhenAll(peers.Select(async peer =>
        {
            await peer.SendAsync(frame.AsMemory(sentBytes));
            Assert.Equal([1], await peer.ReadFrameAsync());
        }));
        Assert.Empty(host.Log.Lines);
        Array.ForEach(peers, one => one.Dispose());
    }

    [Fact]
    public void A_fast_sender_goes_ahead_of_a_newer_request_whose_sender_was_slow_before()
    {
        var budget = new ArrivalBudget(bytesMax: 100, requestBytesMax: 100_000);
        var (oldest, ahead, between, fast, slow) = (Ask(), Ask(), Ask(), Ask(), Ask(wasSlow: true));
        Assert.Equal([false, false, true, true, true], [.. new[] { oldest, ahead, between, fast, slow }.Select(Waits)]);

        budget.Release(ahead);

        Assert.Equal([true, false, true], [Waits(between), Waits(fast), Waits(slow)]);

        static bool Waits(ArrivalBudget.Claim claim) => claim.IsWaiting;

        ArrivalBudget.Claim Ask(bool wasSlow = false)
        {
            var claim = new ArrivalBudget.Claim(() => { }) { IsSlow = wasSlow };
            budget.Open(claim, sizeBytes: 20_000, isOfNode: false);
            budget.TryReserve(claim, arrivedBytes: 0, wantedBytes: 20_000);
            return claim;
        }
    }

    [Fact]
    public async Task A_crowd_of_slow_senders_does_not_keep_the_place_of_the_newest_for_long()
    {
        var time = new ManualClock();
        await using var host = new TestHost(Options with { QueuedBytesMax = 1_000, BufferBytesMax = 0 }, time);
        host.Processor.OnRequest = AnswerShortly;
        var frame = TestPeer.NumberedFrame(1, 60_000);
        var crowd = await BeginManyAsync(host, frame, count: 20);
        var sentBytes = await TrickleAsync(host, time, crowd, frame, bytesPerSecond: 5_000);
        await crowd[^1].SendAsync(frame.AsMemory(sentBytes));
        Assert.Equal([1], await crowd[^1].ReadFrameAsync());

        // The last of the crowd had the place, and the others are too old for it. No time passes for the newcomer.
        using var newcomer = host.Connect();
        await newcomer.SendAsync(frame);

        Assert.Equal([1], await newcomer.ReadFrameAsync());
        Array.ForEach(crowd, one => one.Dispose());
    }

    [Fact]
    public void Slow_senders_that_give_up_their_place_exceed_the_bound_by_little()
    {
        const int SizeBytes = 400_000;
        var budget = new ArrivalBudget(bytesMax: 100, requestBytesMax: 10 * SizeBytes);
        var claims = Enumerable.Range(0, 20).Select(_ => new ArrivalBudget.Claim(() => { })).ToArray();

        foreach (var claim in claims)
        {
            budget.Open(claim, SizeBytes, isOfNode: false);
            budget.TryReserve(claim, arrivedBytes: 0, SizeBytes);
            Array.ForEach(claims, budget.LetNewerPass);
        }

        // The oldest, the newest, and the two that fit into one block of the largest size.
        Assert.Equal(4, claims.Count(claim => claim.ReservedBytes > 0));
    }

    [Theory]
    [InlineData(20_000, false, true)]
    [InlineData(20_000, true, false)]
    [InlineData(1_000, false, false)]
    public void A_sender_that_has_proved_to_be_fast_does_not_wait_behind_newcomers(
        int earlierBytes, bool wasSlow, bool isGranted)
    {
        var budget = new ArrivalBudget(bytesMax: 100, requestBytesMax: 100_000);
        var known = new ArrivalBudget.Claim(() => { });
        Assert.True(Ask(known, earlierBytes));
        known.IsSlow = wasSlow;
        budget.Release(known);
        Assert.Equal(2, Enumerable.Range(0, 10).Count(_ => Ask(new(() => { }), 20_000)));

        Assert.Equal(isGranted, Ask(known, 20_000));

        bool Ask(ArrivalBudget.Claim claim, int sizeBytes)
        {
            budget.Open(claim, sizeBytes, isOfNode: false);
            return budget.TryReserve(claim, arrivedBytes: 0, sizeBytes);
        }
    }

    [Fact]
    public void Only_one_of_the_largest_requests_exceeds_the_bound()
    {
        var budget = new ArrivalBudget(bytesMax: 100, requestBytesMax: 100_000);

        Assert.Equal((1, 2), (CountGranted(sizeBytes: 100_000), CountGranted(sizeBytes: 20_000)));

        int CountGranted(int sizeBytes) => Enumerable.Range(0, 5).Count(_ =>
        {
            var claim = new ArrivalBudget.Claim(() => { });
            budget.Open(claim, sizeBytes, isOfNode: false);
            return budget.TryReserve(claim, arrivedBytes: 0, sizeBytes);
        });
    }

    /// <summary>The clients of <see cref="BeginManyAsync"/> send on for nine seconds.</summary>
    /// <returns>How much each has sent in all.</returns>
    private static async Task<int> TrickleAsync(
        TestHost host, ManualClock time, TestPeer[] peers, byte[] frame, int bytesPerSecond)
    {
        var (connections, sentBytes) = (host.Processor.Seen.ToArray(), 1_000);
        for (var second = 0; second < 9; second++, sentBytes += bytesPerSecond)
        {
            for (var i = 0; i < peers.Length; i++)
            {
                _ = peers[i].SendAsync(frame.AsMemory(sentBytes, bytesPerSecond));
                var (connection, expected) = (connections[i], sentBytes + bytesPerSecond);
                await Until.True(
                    () => connection.BytesReceived == expected || connection.Admission.IsWaitingForOthers,
                    "it is read");
            }

            time.Advance(1_000);
        }

        return sentBytes;
    }
}
