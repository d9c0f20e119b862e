using System.Buffers;

namespace FastLog.Network.Tests;

public sealed class DeletedFileTests
{
    private const int FileBytes = 20_000_000;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_peer_that_does_not_read_is_disconnected_once_a_file_of_its_responses_is_deleted(int deleted)
    {
        var time = new ManualClock();
        await using var host = new TestHost(time: time);
        using TestFile sending = new(FileBytes), queued = new(1_000);
        TestFile[] files = [sending, queued];
        var answeredCount = 0;
        host.Processor.OnRequest = (Connection _, in ReadOnlySequence<byte> _, PendingResponse response) =>
        {
            var file = files[answeredCount];
            response.Output.WriteExternal(file.Region(0, file.Bytes.Length));
            response.Complete();
            Interlocked.Increment(ref answeredCount);
        };
        var (peer, connection) = await host.ConnectServedAsync(receiveBufferBytes: 8_000);
        await peer.SendAsync(TestPeer.NumberedFrame(1));
        await Until.True(() => connection.Queue.IsSending, "the first response is under way");
        await peer.SendAsync(TestPeer.NumberedFrame(2));
        await Until.True(() => Volatile.Read(ref answeredCount) == 2, "the second one waits");
        time.Advance(60_000);
        Assert.False(connection.IsClosed);

        files[deleted].Delete();
        time.Advance(20_000);

        Assert.True(connection.IsClosed);
        await Until.True(() => files.All(file => file.Released == 1), "the files are released");
        peer.Dispose();
    }
}
