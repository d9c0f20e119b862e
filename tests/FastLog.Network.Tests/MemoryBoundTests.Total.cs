namespace FastLog.Network.Tests;

/// <content>The total that all shares borrow from. The shares themselves have room in these tests.</content>
public sealed partial class MemoryBoundTests
{
    private const int WriteNumber = 1 << 24;
    private const int TotalBytes = 10 * TrafficShares.ConnectionBytes;

    private static readonly NetworkOptions OfTotal = new() { TotalBytesMax = TotalBytes, WriteBytesMax = 100_000_000 };

    [Theory]
    [InlineData(long.MaxValue, 0)]
    [InlineData(TotalBytes / 4, 2 * BlockPool.MediumBytes)]
    public async Task A_write_goes_on_at_the_total_but_gets_large_buffers_only_if_connections_leave_room(
        long connectionsBytesMax, long bufferBytes)
    {
        var options = OfTotal with { ConnectionsBytesMax = connectionsBytesMax };
        await using var host = HostOfWritesAndOthers(options, new ManualClock());
        var idle = await ConnectIdleAsync(host, count: 20);
        var frame = TestPeer.NumberedFrame(WriteNumber, 50_000);

        var (writer, _) = await SendAllButTheEndAsync(host, frame);

        Assert.Equal(bufferBytes, host.Listener.BufferBytes);
        await writer.SendAsync(frame.AsMemory(^1..));
        Assert.Equal([1], await writer.ReadFrameAsync());
        Array.ForEach([writer, .. idle], one => one.Dispose());
    }

    [Fact]
    public async Task Free_blocks_give_way_to_connections_that_ask_nothing()
    {
        var time = new ManualClock();
        await using var host = HostOfWritesAndOthers(OfTotal, time);
        host.Pool.RentBlock(BlockPool.MediumBytes).Dispose();
        var idle = await ConnectIdleAsync(host, count: 10);

        time.Advance(1_000);

        Assert.InRange(host.Pool.CachedBytes, 0, BlockPool.MediumBytes - 1);
        Array.ForEach(idle, one => one.Dispose());
    }

    [Fact]
    public void The_shares_that_never_give_way_fit_into_the_total()
    {
        var shares = TrafficShares.OfMemory(1L << 30);

        var bytes = shares.ConnectionsBytes + shares.LoginBytes + shares.ArrivingBytes + shares.OtherArrivingBytes
            + shares.QueuedBytes;

        Assert.InRange(bytes, 0, shares.TotalBytes);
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
