using System.Buffers;
using FastLog.Platform;

namespace FastLog.Network.Tests;

/// <summary>Regions whose bytes have to come from a disk.</summary>
public sealed class ColdRegionTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_disk_that_hangs_holds_up_only_the_connection_that_sends_from_it(bool isClosedMeanwhile)
    {
        await using var host = new TestHost();
        ColdFile hung = new(), healthy = new();
        var files = new Queue<ColdFile>([hung, healthy]);
        healthy.Answers.SetResult();
        host.Processor.OnRequest = (Connection _, in ReadOnlySequence<byte> _, PendingResponse response) =>
        {
            response.Output.WriteExternal(files.Dequeue().Region());
            response.Complete();
        };
        var (waiting, connection) = await host.ConnectServedAsync();
        try
        {
            await waiting.SendAsync(TestPeer.NumberedFrame(1));
            await hung.Asked.Task;

            using var other = host.Connect();
            await other.SendAsync(TestPeer.NumberedFrame(2));
            Assert.Equal(ColdFile.Bytes, await other.ReadFrameAsync());
            if (isClosedMeanwhile)
            {
                connection.Close("the test closes it");
            }

            Assert.False(hung.Released.Task.IsCompleted);
        }
        finally
        {
            hung.Answers.SetResult();
        }

        if (!isClosedMeanwhile)
        {
            Assert.Equal(ColdFile.Bytes, await waiting.ReadFrameAsync());
        }

        Assert.True(await hung.Asked.Task, "the disk's own thread reads");
        Assert.False(await hung.Released.Task, "the loop does not go on as the disk's work");
        waiting.Dispose();
    }

    // Its tasks tell whether the thread could wait for the disk at that moment.
    private sealed class ColdFile : IDisposable
    {
        public static readonly byte[] Bytes = [.. Enumerable.Range(0, 600_000).Select(i => (byte)(i % 251))];

        private readonly DiskExecutor _disk = new("test");

        public TaskCompletionSource Answers { get; } = new();

        public TaskCompletionSource<bool> Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource<bool> Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public FileRegion Region()
        {
            var region = FileRegion.OfMemory(0, Bytes.Length, this, Read);
            region.Disk = _disk;
            return region;
        }

        public void Dispose()
        {
            _disk.Close();
            Released.SetResult(_disk.IsCurrent);
        }

        private int Read(IDisposable lease, long offset, Span<byte> buffer)
        {
            DiskAccess.BeforeWait(_disk, "pread", "test");
            Asked.TrySetResult(_disk.IsCurrent);
            Answers.Task.Wait();
            Bytes.AsSpan((int)offset, buffer.Length).CopyTo(buffer);
            return buffer.Length;
        }
    }
}
