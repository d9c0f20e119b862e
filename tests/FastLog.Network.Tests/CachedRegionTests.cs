using System.Net;
using System.Net.Sockets;
using FastLog.Network.Transport;
using FastLog.Platform;
using FastLog.Testing.Programs;

namespace FastLog.Network.Tests;

/// <summary>Regions sent from a thread that is not the pool's, as one that watches sockets.</summary>
public sealed class CachedRegionTests
{
    [Fact]
    public void Bytes_beyond_the_end_of_a_file_are_not_in_memory()
    {
        using var file = new TestFile(10_000);
        Assert.False(CachedBytes.Cover(file.Handle, 0, 10_001));
        Assert.Equal(0, CachedBytes.Read(file.Handle, 10_000, new byte[1]));
    }

    [Fact]
    public void A_gap_in_the_page_cache_is_found_and_not_fetched()
    {
        const int SizeInBytes = 1_000_000;
        using var folder = new ScratchDirectory();
        var path = Path.Combine(folder.Path, "segment");
        using var handle = File.OpenHandle(
            path, FileMode.Create, FileAccess.ReadWrite, options: FileOptions.RandomAccess);
        RandomAccess.SetLength(handle, SizeInBytes);
        RandomAccess.Read(handle, new byte[1], 0);
        RandomAccess.Read(handle, new byte[1], SizeInBytes - 1);
        Needs.That(FilePages.ArePresent(handle, 0, 1) == true, "cachestat does not see the pages of this file system");

        Assert.True(CachedBytes.Cover(handle, 0, 100));
        Assert.False(CachedBytes.Cover(handle, 0, SizeInBytes));
        Assert.Equal(0, CachedBytes.Read(handle, 500_000, new byte[1]));
        Assert.False(FilePages.ArePresent(handle, 500_000, 500_001));
    }

    [Theory]
    [InlineData(1000, FileRegionSending.Default)]
    [InlineData(1_000_000, FileRegionSending.Default)]
    [InlineData(1_000_000, FileRegionSending.Pread)]
    [InlineData(5_000_000, FileRegionSending.Default)]
    public async Task A_region_arrives_whole_and_a_short_one_in_memory_needs_no_hop(
        int sizeBytes, FileRegionSending way)
    {
        using var file = new TestFile(sizeBytes + 20);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var socket = await listener.AcceptSocketAsync();
        var transport = new PlaintextTransportLayer(socket, way);
        var output = new TransportSendBuffer(transport, new BlockPool());
        using var region = file.Region(7, sizeBytes);

        var hasHopped = Task.Factory.StartNew(
            () => SendAsync(transport, output, region),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default).Unwrap();
        var received = new byte[sizeBytes];
        await client.GetStream().ReadExactlyAsync(received);

        Assert.True(file.Bytes.AsSpan(7, sizeBytes).SequenceEqual(received));
        // Not every file system tells what it has in memory.
        Assert.False(await hasHopped && sizeBytes == 1000 && CachedBytes.Cover(file.Handle, 7, sizeBytes));
    }

    private static async Task<bool> SendAsync(TransportLayer transport, TransportSendBuffer output, FileRegion region)
    {
        var threadId = Environment.CurrentManagedThreadId;
        await transport.SendRegionAsync(output, region);
        var hasHopped = Environment.CurrentManagedThreadId != threadId;
        await output.FlushAsync();
        output.Release();
        return hasHopped;
    }
}
