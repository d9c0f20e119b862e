namespace FastLog.Network.Tests;

/// <summary>What a client may have before it has proved who it is.</summary>
public sealed class LoginBoundsTests
{
    private static readonly NetworkOptions Options = new() { LoginMsMax = 30_000, LoginBytesMax = 20_000 };

    [Fact]
    public async Task Who_does_not_log_in_in_time_is_closed_whatever_he_sends()
    {
        var time = new ManualClock();
        await using var host = new TestHost(Options, time);
        var (served, servedConnection) = await host.ConnectServedAsync();
        host.Processor.OnBegin = begun => begun.BeginLogin(10_000);
        var (peer, connection) = await host.ConnectServedAsync();
        time.Advance(TimeSpan.FromSeconds(20));
        await peer.SendAsync(TestPeer.NumberedFrame(1));
        await peer.ReadFrameAsync();
        Assert.False(connection.IsClosed);

        time.Advance(TimeSpan.FromSeconds(25));

        Assert.True(connection.IsClosed);
        Assert.False(servedConnection.IsClosed);
        await peer.AssertClosedAsync();
        peer.Dispose();
        served.Dispose();
    }

    [Fact]
    public async Task Who_has_logged_in_stays()
    {
        var time = new ManualClock();
        await using var host = new TestHost(Options, time);
        host.Processor.OnBegin = begun => begun.BeginLogin(10_000);
        host.Processor.OnRequest = (asking, in frame, response) =>
        {
            asking.EndLogin();
            TestProcessor.Echo(asking, frame, response);
        };
        var (peer, connection) = await host.ConnectServedAsync();
        await peer.SendAsync(TestPeer.NumberedFrame(1));
        await peer.ReadFrameAsync();

        time.Advance(TimeSpan.FromSeconds(100));
        await peer.SendAsync(TestPeer.NumberedFrame(2, 50_000));

        Assert.Equal(50_000, (await peer.ReadFrameAsync()).Length);
        Assert.False(connection.IsClosed);
        peer.Dispose();
    }

    [Fact]
    public async Task A_handshake_that_does_not_end_is_given_up()
    {
        var time = new ManualClock();
        await using var host = new TestHost(Options, time);
        using var channels = new SslChannelBuilder();
        using var silent = new TestPeer(host.Listener.Start("SSL", "127.0.0.1", 0, channels));
        using var slow = new TestPeer(host.Listener.EndPoints[^1].EndPoint);
        await slow.SendAsync(new byte[] { 22, 3, 1, 2, 0 });
        await Until.True(() => host.Listener.Connections.Count() == 2, "both are there");

        time.Advance(TimeSpan.FromSeconds(45));

        await silent.AssertClosedAsync();
        await slow.AssertClosedAsync();
        await Until.True(() => host.Listener.ConnectionsOpen == 0, "both are gone");
        Assert.Empty(host.Log.Lines);
    }

    [Fact]
    public async Task Those_without_a_login_share_few_bytes_and_take_none_from_others()
    {
        await using var host = new TestHost(Options);
        var (served, _) = await host.ConnectServedAsync();
        host.Processor.OnBegin = begun => begun.BeginLogin(10_000);
        TestPeer[] strangers = [.. Enumerable.Range(0, 5).Select(_ => host.Connect())];
        await Until.True(() => host.Processor.Connected == 6, "all are served");

        // Announced, and not sent to its end.
        var cut = TestPeer.NumberedFrame(1, 10_000).AsMemory(0, 100);
        await Task.WhenAll(strangers.Select(peer => peer.SendAsync(cut)));

        await Until.True(() => host.Listener.QueuedBytes == 20_000, "the bound is reached");
        Assert.Equal(20_000, await Until.Settled(() => host.Listener.QueuedBytes));
        await served.SendAsync(TestPeer.NumberedFrame(7, 100_000));
        Assert.Equal(100_000, (await served.ReadFrameAsync()).Length);
        using var modest = host.Connect();
        await modest.SendAsync(TestPeer.NumberedFrame(8));
        Assert.Equal(8, TestPeer.NumberOf(await modest.ReadFrameAsync()));

        // The others get their turn when the first are gone.
        Array.ForEach(strangers, peer => peer.Dispose());
        await Until.True(() => host.Listener.QueuedBytes == 0, "nothing is held any more");
        served.Dispose();
    }
}
