namespace FastLog.Network.Tests;

/// <content>The total that all shares borrow from. The shares themselves have room in these tests.</content>
public sealed partial class MemoryBoundTests
{
    private const int WriteNumber = 1 << 24;
    private const int TotalBytes = 10 * TrafficShares.ConnectionBytes;

    private static readonly NetworkOptions OfTotal = new() { TotalBytesMax = TotalBytes, WriteBytesMax = 100_000_000 };

    [Fact]
    public async Task At_the_total_writes_wait_and_get_no_large_buffers_but_other_requests_go_on()
    {
        await using var host = HostOfWritesAndOthers(OfTotal, new ManualClock());
        var idle = await ConnectIdleAsync(host, count: 10);
        var frame = TestPeer.NumberedFrame(WriteNumber, 500_000);

        var writers = await BeginManyAsync(host, frame, count: 5);
        var (consumer, _) = await SendAllButTheEndAsync(host, TestPeer.NumberedFrame(2, 500_000));

        Assert.Equal(0, host.Listener.BufferBytes);
        await Task.WhenAll(writers.Select(async writer =>
        {
            await writer.SendAsync(frame.AsMemory(1_000));
            Assert.Equal([1], await writer.ReadFrameAsync());
        }));
        Array.ForEach([consumer, .. writers, .. idle], one => one.Dispose());
    }

    [Fact]
    public async Task A_write_goes_on_when_another_share_gives_memory_back()
    {
        var time = new ManualClock();
        await using var host = HostOfWritesAndOthers(OfTotal, time);
        var idle = await ConnectIdleAsync(host, count: 10);
        var frame = TestPeer.NumberedFrame(WriteNumber, 20_000);
        var writers = await BeginManyAsync(host, frame, count: 3);

        Array.ForEach(idle, one => one.Dispose());
        await Until.True(() => host.Listener.ConnectionsOpen == writers.Length, "the idle clients have left");
        time.Advance(1_000);

        await writers[2].SendAsync(frame.AsMemory(1_000));
        Assert.Equal([1], await writers[2].ReadFrameAsync());
        Array.ForEach(writers, one => one.Dispose());
    }

    [Fact]
    public async Task Connections_beyond_their_share_leave_the_rest_of_the_total_to_requests()
    {
        var options = OfTotal with { ConnectionsBytesMax = TotalBytes / 4 };
        await using var host = HostOfWritesAndOthers(options, new ManualClock());
        var idle = await ConnectIdleAsync(host, count: 20);
        var writers = new TestPeer[4];

        for (var i = 0; i < writers.Length; i++)
        {
            (writers[i], var connection) =
                await SendAllButTheEndAsync(host, TestPeer.NumberedFrame(WriteNumber, 8_000));
            Assert.False(connection.Admission.IsWaiting);
        }

        Array.ForEach([.. writers, .. idle], one => one.Dispose());
    }

    [Fact]
    public void Free_blocks_keep_only_what_no_share_has_borrowed()
    {
        const int BlockBytes = BlockPool.MediumBytes;
        using var pool = new BlockPool();
        Array.ForEach([.. Enumerable.Range(0, 8).Select(_ => pool.RentBlock(BlockBytes))], block => block.Dispose());
        var total = new TrafficTotal(10 * BlockBytes, countBorrowed: () => 7 * BlockBytes, pool);

        Assert.Equal((true, false), (total.TryMakeRoom(3 * BlockBytes), total.TryMakeRoom((3 * BlockBytes) + 1)));

        Assert.Equal(3 * BlockBytes, pool.CachedBytes);
    }

    private static TestHost HostOfWritesAndOthers(NetworkOptions options, ManualClock time)
    {
        var host = new TestHost(options, time);
        var writes = new RequestStream { IsOfWrites = true };
        host.Processor.FindStream = (in frame) => TestPeer.ByteAt(frame, 0) == 1 ? writes : null;
        host.Processor.OnRequest = AnswerShortly;
        return host;
    }

    private static async Task<TestPeer[]> ConnectIdleAsync(TestHost host, int count)
    {
        var peers = new TestPeer[count];
        for (var i = 0; i < count; i++)
        {
            (peers[i], _) = await host.ConnectServedAsync();
        }

        return peers;
    }
}
