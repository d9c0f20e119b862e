namespace FastLog.Network.Tests;

public sealed class MuteTests
{
    [Fact]
    public async Task A_muted_connection_answers_what_it_has_and_takes_nothing_more_until_its_time_is_up()
    {
        var time = new ManualClock();
        await using var host = new TestHost(time: time);
        (var peer, var connection) = await host.ConnectServedAsync();
        host.Processor.OnRequest = (served, in frame, response) =>
        {
            if (TestPeer.NumberOf(System.Buffers.BuffersExtensions.ToArray(frame)) == 1)
            {
                served.Mute(TimeSpan.FromSeconds(2));
                served.Mute(TimeSpan.FromSeconds(1));
            }

            TestProcessor.Echo(served, frame, response);
        };

        // Both arrive together, and only the first is handled.
        await peer.SendAsync((byte[])[.. TestPeer.NumberedFrame(1), .. TestPeer.NumberedFrame(2)]);
        Assert.Equal(1, TestPeer.NumberOf(await peer.ReadFrameAsync()));
        await Until.True(() => host.Listener.Counters.Requests > 0, "the request is counted");
        time.Advance(1999);
        Assert.Equal(1, host.Listener.Counters.Requests);
        time.Advance(1);
        Assert.Equal(2, TestPeer.NumberOf(await peer.ReadFrameAsync()));
        Assert.False(connection.IsClosed);
        peer.Dispose();
    }

    [Fact]
    public async Task A_muted_connection_is_not_idle_but_is_closed_when_its_peer_leaves()
    {
        var time = new ManualClock();
        await using var host = new TestHost(new NetworkOptions { ConnectionsIdleMsMax = 10_000 }, time);
        (var peer, var connection) = await host.ConnectServedAsync();
        connection.Mute(TimeSpan.FromSeconds(1000));
        await peer.SendAsync(TestPeer.NumberedFrame(1));
        await Until.True(() => connection.Admission.IsWaiting, "the request waits");
        time.Advance(100_000);
        Assert.False(connection.IsClosed);
        peer.Dispose();
        await Until.True(
            () =>
            {
                time.Advance(5_000);
                return connection.IsClosed;
            },
            "the peer is found to have left");
    }

    [Fact]
    public async Task A_connection_that_waits_for_a_disk_is_not_idle()
    {
        var time = new ManualClock();
        await using var host = new TestHost(new NetworkOptions { ConnectionsIdleMsMax = 10_000 }, time);
        (var peer, var connection) = await host.ConnectServedAsync();
        connection.Admission.Mute();
        await peer.SendAsync(TestPeer.NumberedFrame(1));
        await Until.True(() => connection.Admission.IsWaiting, "the request waits");

        time.Advance(100_000);
        connection.Admission.Unmute();

        Assert.Equal(1, TestPeer.NumberOf(await peer.ReadFrameAsync()));
        peer.Dispose();
    }

    [Fact]
    public async Task A_long_request_that_has_begun_to_arrive_is_taken_and_holds_no_memory()
    {
        var time = new ManualClock();
        await using var host = new TestHost(time: time);
        (var peer, var connection) = await host.ConnectServedAsync();
        host.Processor.OnRequest = TestProcessor.Echo;
        var first = TestPeer.NumberedFrame(1, payloadBytes: 1_000_000);
        await peer.SendAsync(first.AsMemory(0, 500_000));
        await Until.True(() => host.Listener.QueuedBytes > 0, "the first half is charged");
        connection.Mute(TimeSpan.FromSeconds(10));

        await peer.SendAsync(first.AsMemory(500_000));
        await peer.SendAsync(TestPeer.NumberedFrame(2));

        Assert.Equal(1, TestPeer.NumberOf(await peer.ReadFrameAsync()));
        await Until.True(() => host.Listener.QueuedBytes == 0, "nothing is charged any more");
        await Until.True(() => connection.Admission.IsWaiting, "the next request waits");
        await Until.True(() => host.Listener.Counters.Requests > 0, "the first request is counted");
        Assert.Equal(1, host.Listener.Counters.Requests);
        time.Advance(10_000);
        Assert.Equal(2, TestPeer.NumberOf(await peer.ReadFrameAsync()));
        peer.Dispose();
    }

    [Fact]
    public async Task The_time_of_sends_is_noted_while_somebody_wants_it()
    {
        await using var host = new TestHost();
        (var peer, var connection) = await host.ConnectServedAsync();
        await peer.SendAsync(TestPeer.NumberedFrame(1));
        await peer.ReadFrameAsync();
        Assert.Equal(TimeSpan.Zero, connection.TakeSendTime());
        connection.IsSendTimed = true;
        await peer.SendAsync(TestPeer.NumberedFrame(2));
        await peer.ReadFrameAsync();
        await Until.True(() => connection.TakeSendTime() > TimeSpan.Zero, "the send is noted");
        Assert.Equal(TimeSpan.Zero, connection.TakeSendTime());
        peer.Dispose();
    }
}
