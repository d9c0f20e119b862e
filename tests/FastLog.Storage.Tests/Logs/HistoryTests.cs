using System.Buffers;
using System.Runtime.InteropServices;
using FastLog.Storage.Gathering;
using FastLog.Testing.Programs;

namespace FastLog.Storage.Tests.Logs;

/// <summary>What has bypassed the page cache stays in the tail cache, where the kernel may take it back.</summary>
public sealed class HistoryTests
{
    private const int ChunkBytes = TailCache.ChunkBytes;
    private const int PageBytes = 4096;

    private readonly List<Memory<byte>> _offered = [];
    private readonly TailCache _cache;
    private readonly CachedTail _tail;

    public HistoryTests()
    {
        _cache = new TailCache(LogStand.Options with
        {
            AppendBufferBytes = 4 * ChunkBytes,
            HistoryBytes = 16 * ChunkBytes,
            OfferPages = _offered.Add,
        });
        _tail = new CachedTail(_cache);
    }

    private long End => _tail.Unwritten.End;

    [Theory]
    [InlineData(true, 10 * ChunkBytes, 600)]
    [InlineData(false, 0, 0)]
    public void Age_evicts_only_what_the_page_cache_has_too(bool isHistory, long usedBytes, long seconds)
    {
        Write(10, isHistory);

        PassSeconds(600);

        Assert.Equal((usedBytes, seconds), (_cache.UsedBytes, _cache.HistorySeconds));
    }

    [Fact]
    public void The_oldest_history_gives_way_to_appends()
    {
        Write(15, isHistory: true);
        PassSeconds(10);
        Write(15, isHistory: true);

        Assert.Equal((20 * ChunkBytes, 10 * ChunkBytes), (_cache.UsedBytes, _tail.Start));
    }

    [Fact]
    public void Bytes_that_are_not_written_out_keep_to_their_own_bound_and_cost_no_history()
    {
        Write(10, isHistory: true);
        var other = new CachedTail(_cache);

        Assert.True(other.TryAdd(0, default, Bytes(4 * ChunkBytes, 1)));
        Assert.False(other.TryAdd(4 * ChunkBytes, [1], default));

        Assert.Equal(0, _tail.Start);
    }

    [Fact]
    public void A_reader_is_sent_to_the_file_for_a_page_that_the_kernel_has_taken()
    {
        Write(10, isHistory: true);
        PageAt((3 * ChunkBytes) + PageBytes).Clear();
        var buffer = new byte[10 * ChunkBytes];

        Assert.Equal((0, 3 * ChunkBytes), _tail.CopyTo(0, buffer.AsSpan(0, 3 * ChunkBytes)));
        Assert.Equal((4 * ChunkBytes, 6 * ChunkBytes), _tail.CopyTo(0, buffer));
        Assert.False(buffer.AsSpan(4 * ChunkBytes).ContainsAnyExcept((byte)1));
    }

    [Fact]
    public void Records_of_zeros_are_not_taken_for_lost()
    {
        Write(10, isHistory: true, value: 0);
        PassSeconds(10);

        Assert.Equal((0, 10 * ChunkBytes), _tail.CopyTo(0, new byte[10 * ChunkBytes]));
    }

    [Fact]
    public void What_the_kernel_has_taken_no_longer_counts_as_history()
    {
        Write(10, isHistory: true);
        PassSeconds(10);
        PageAt(ChunkBytes).Clear();
        PageAt(0).Clear();

        PassSeconds(1);

        Assert.Equal((8 * ChunkBytes, 2 * ChunkBytes), (_cache.UsedBytes, _tail.Start));
    }

    [Fact]
    public void Bytes_that_a_write_still_needs_are_never_offered()
    {
        Write(2, isHistory: true);
        Assert.True(_tail.TryAdd(End, default, Bytes(ChunkBytes + 100, 2)));
        _tail.MarkWritten((2 * ChunkBytes) + 100, isKept: true, isHistory: true);
        _offered.Clear();
        PassSeconds(1);

        _offered.ForEach(memory => memory.Span.Clear());

        Assert.NotEmpty(_offered);
        Assert.False(_tail.Slice(2 * ChunkBytes, End).ToArray().AsSpan().ContainsAnyExcept((byte)2));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, ChunkBytes + 100)]
    public void A_log_that_goes_on_after_a_rest_builds_on_no_lost_page(bool isTaken, long start)
    {
        Assert.True(_tail.TryAdd(0, default, Bytes(ChunkBytes + 100, 1)));
        _tail.MarkWritten(End, isKept: true, hasEnded: true, isHistory: true);
        PageAt(ChunkBytes)[..(isTaken ? PageBytes : 0)].Clear();

        Assert.True(_tail.TryAdd(End, [2], default));

        Assert.Equal(start, _tail.Start);
    }

    [Fact]
    public void Linux_takes_offered_pages_and_leaves_those_that_were_written_to_since()
    {
        const int PageOut = 21;
        Needs.That(ReclaimableMemory.IsSupported, "This system takes no offers of memory.");
        var pageBytes = Environment.SystemPageSize;
        var memory = ReclaimableMemory.Allocate(AlignedMemory.HugePageBytes);
        memory.Span.Fill(1);

        ReclaimableMemory.Offer(memory[..(AlignedMemory.HugePageBytes / 2)]);
        new Chunk(0, memory[..ChunkBytes]).Reclaim();
        using var pinned = memory.Pin();
        unsafe
        {
            Needs.That(
                Libc.AdviseMemory((byte*)pinned.Pointer, AlignedMemory.HugePageBytes, PageOut) == 0,
                "This kernel cannot be asked to reclaim memory.");
        }

        Assert.False(memory.Span[..ChunkBytes].ContainsAnyExcept((byte)1));
        Assert.False(memory.Span[(AlignedMemory.HugePageBytes / 2)..].ContainsAnyExcept((byte)1));
        Assert.True(memory.Span[Math.Max(pageBytes, ChunkBytes)..].Contains((byte)0));
    }

    private static ReadOnlySequence<byte> Bytes(int count, byte value) => new([.. Enumerable.Repeat(value, count)]);

    private Span<byte> PageAt(long position) =>
        MemoryMarshal.CreateSpan(ref MemoryMarshal.GetReference(_tail.Slice(position, End).FirstSpan), PageBytes);

    private void Write(int chunksCount, bool isHistory, byte value = 1)
    {
        for (var i = 0; i < chunksCount; i++)
        {
            Assert.True(_tail.TryAdd(End, default, Bytes(ChunkBytes, value)));
            _tail.MarkWritten(End, isKept: true, isHistory: isHistory);
        }
    }

    private void PassSeconds(int count)
    {
        for (var i = 0; i < count; i++)
        {
            _cache.Tick();
        }
    }
}
