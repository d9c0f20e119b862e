using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Storage.Disk;
using FastLog.Storage.Segments;
using FastLog.Testing.Programs;

namespace FastLog.Storage.Tests.Disk;

/// <summary>What reads make the machine's own disk fetch.</summary>
public sealed class ReadAheadTests : IDisposable
{
    private const int Block = 64 * 1024;
    private const int FileBytes = 64 * Block;

    private readonly ScratchDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_kernel_reads_nothing_ahead()
    {
        using var file = ColdFile();

        RandomAccess.Read(file.Handle!, new byte[Block], 0);
        RandomAccess.Read(file.Handle!, new byte[Block], Block);

        Assert.Equal(2, PresentBlocksOf(file));
    }

    [Fact]
    public void A_read_from_memory_fetches_nothing()
    {
        using var file = ColdFile();
        RandomAccess.Read(file.Handle!, new byte[Block], 0);

        Assert.True(file.TryReadCached(0, new byte[Block], out _));
        Assert.False(file.TryReadCached(1, new byte[Block], out _));
        Assert.False(file.TryReadCached(9 * Block, new byte[1], out _));

        Assert.Equal(1, PresentBlocksOf(file));
    }

    [Theory]
    [InlineData(false, 8, 24)]
    [InlineData(true, 8, 8)]
    [InlineData(true, 9, 24)]
    public async Task Beside_commits_a_walk_reads_ahead_only_after_a_miss(bool hasCommits, int read, int present)
    {
        using var file = ColdFile();
        RandomAccess.Read(file.Handle!, new byte[8 * Block], 0);
        var disk = new DiskExecutor(_folder.Path) { Device = new DiskDevice(new StoppedClock()) };
        if (hasCommits)
        {
            disk.Device.NoteStep(began: 0, isJournal: true);
        }

        await disk.RunAsync(
            DiskClass.Consumer, () => Enumerable.Range(0, read).Sum(i => file.Read(i * Block, new byte[Block])));
        disk.Close();

        Assert.Equal(present, PresentBlocksOf(file));
    }

    [Theory]
    [InlineData(4096, 400, 430)]
    [InlineData(16_000, 400, 430)]
    [InlineData(1_000_000, 0, 1)]
    public void A_walk_over_headers_makes_large_requests_unless_it_skips_most(int stride, int least, int most)
    {
        var (window, requestsCount) = (default(ReadAheadWindow), 0L);
        for (var at = 0; at < 400 * FilePages.RequestBytes; at += stride)
        {
            var (start, end) = window.Next(at, at + 4096, isBesideCommits: false);
            requestsCount += (end - start + FilePages.RequestBytes - 1) / FilePages.RequestBytes;
            Assert.InRange(end, at, at + 4096 + ReadAheadWindow.BytesMax);
        }

        Assert.InRange(requestsCount, least, most);
    }

    [Theory]
    [InlineData(0, 800, 400, 400)]
    [InlineData(10, 800, 400, 390)]
    [InlineData(10, 410, 400, 290)]
    [InlineData(10, 20, 400, 10)]
    [InlineData(0, 800, 1, 100)]
    public void A_piece_touches_no_more_pages_than_fit_its_size(int position, int end, int bytesMax, int bytes) =>
        Assert.Equal(bytes, PageLoad.PieceBytesAt(position, end, bytesMax, pageBytes: 100));

    private static int PresentBlocksOf(IFile file) => Enumerable.Range(0, FileBytes / Block)
        .Count(i => FilePages.ArePresent(file.Handle!, i * Block, (i * Block) + 1) == true);

    private IFile ColdFile()
    {
        var file = new PosixFileSystem().Open(Path.Combine(_folder.Path, "segment"), FileOpenMode.OpenOrCreate);
        file.Write(0, new byte[FileBytes]);
        Needs.That(PresentBlocksOf(file) > 0, "cachestat does not see the pages of this file system");
        file.FlushData();
        file.Uncache(0, 0);
        Needs.That(PresentBlocksOf(file) == 0, "the file system keeps its pages in the cache");
        return file;
    }

    private sealed class StoppedClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
