using System.Buffers;
using System.Runtime.InteropServices;
using FastLog.Storage.Gathering;
using FastLog.Testing.Programs;

namespace FastLog.Storage.Tests.Logs;

/// <summary>What has bypassed the page cache stays in the tail cache, where the kernel may take it back.</summary>
public sealed class LookbackTests
{
    private const int ChunkBytes = TailCache.ChunkBytes;
    private const int PageBytes = 4096;

    private readonly List<Memory<byte>> _offered = [];
    private readonly ModelPages _pages;
    private readonly TailCache _cache;
    private readonly CachedTail _tail;

    public LookbackTests()
    {
        _pages = new ModelPages(_offered.Add);
        _cache = new TailCache(LogStand.Options with
        {
            AppendBufferBytes = 4 * ChunkBytes,
            LookbackBytes = 16 * ChunkBytes,
            LookbackSource = _pages,
        });
        _tail = new CachedTail(_cache);
    }

    private long End => _tail.Unwritten.End;

    [Theory]
    [InlineData(true, 10 * ChunkBytes, 600)]
    [InlineData(false, 0, 0)]
    public void Age_evicts_only_what_the_page_cache_has_too(bool isLookback, long usedBytes, long seconds)
    {
        Write(10, isLookback);

        PassSeconds(600);

        Assert.Equal((usedBytes, seconds), (_cache.UsedBytes, _cache.CachedSeconds));
    }

    [Fact]
    public void Appends_take_no_more_memory_than_the_buffer_and_it_grows_only_with_what_is_written()
    {
        Write(10, isLookback: true, grows: false);
        Assert.Equal(4 * ChunkBytes, _pages.TakenBytes);

        PassSeconds(2);
        Assert.False(_cache.TryGrowLookback());

        Write(3, isLookback: true, grows: false);
        PassSeconds(1);
        Grow();
        Assert.Equal((4 + (2 * 3)) * ChunkBytes, _pages.TakenBytes);
    }

    [Fact]
    public void Lookback_stays_when_its_log_goes_on_through_the_page_cache_but_what_came_before_it_goes()
    {
        Write(2, isLookback: false);
        Write(3, isLookback: true);
        Write(3, isLookback: false);

        PassSeconds(600);

        Assert.Equal((6 * ChunkBytes, 2 * ChunkBytes), (_cache.UsedBytes, _tail.Start));
    }

    [Fact]
    public void Each_page_is_offered_once_in_a_lap()
    {
        Write(20, isLookback: true);
        _offered.Clear();

        Write(40, isLookback: true, grows: false);

        Assert.Equal(40, _offered.Count);
    }

    [Theory]
    [InlineData(0, 0, 4)]
    [InlineData(1, 0, 3)]
    [InlineData(100, 60, 4)]
    [InlineData(100, 59, 0)]
    public void Pages_are_held_back_only_for_a_minute_and_only_while_memory_is_to_spare(
        int spareChunksCount, int seconds, int offeredCount)
    {
        Write(20, isLookback: true);
        _cache.HoldLookback(() => long.MaxValue / 2);
        Write(8, isLookback: true, grows: false);
        PassSeconds(seconds);
        _offered.Clear();

        _cache.HoldLookback(() => spareChunksCount * ChunkBytes);

        Assert.Equal(offeredCount, _offered.Count);
    }

    [Fact]
    public void The_oldest_lookback_gives_way_to_appends()
    {
        Write(15, isLookback: true);
        PassSeconds(10);
        Write(15, isLookback: true);

        Assert.Equal((20 * ChunkBytes, 10 * ChunkBytes), (_cache.UsedBytes, _tail.Start));
    }

    [Fact]
    public void Bytes_that_are_not_written_out_keep_to_their_own_bound_and_cost_no_lookback()
    {
        Write(10, isLookback: true);
        var other = new CachedTail(_cache);

        Assert.True(other.TryAdd(0, default, Bytes(4 * ChunkBytes, 1), isLookback: true));
        Assert.False(other.TryAdd(4 * ChunkBytes, [1], default, isLookback: true));

        Assert.Equal(0, _tail.Start);
    }

    [Fact]
    public void A_reader_is_sent_to_the_file_for_a_page_that_the_kernel_has_taken()
    {
        Write(10, isLookback: true);
        PageAt((3 * ChunkBytes) + PageBytes).Clear();
        var buffer = new byte[10 * ChunkBytes];

        Assert.Equal((0, 3 * ChunkBytes), _tail.CopyTo(0, buffer.AsSpan(0, 3 * ChunkBytes)));
        Assert.Equal((4 * ChunkBytes, 6 * ChunkBytes), _tail.CopyTo(0, buffer));
        Assert.False(buffer.AsSpan(4 * ChunkBytes).ContainsAnyExcept((byte)1));
    }

    [Fact]
    public void Records_of_zeros_are_not_taken_for_lost()
    {
        Write(10, isLookback: true, value: 0);
        PassSeconds(10);

        Assert.Equal((0, 10 * ChunkBytes), _tail.CopyTo(0, new byte[10 * ChunkBytes]));
    }

    [Fact]
    public void What_the_kernel_has_taken_no_longer_counts_as_lookback()
    {
        Write(10, isLookback: true);
        PassSeconds(10);
        PageAt(ChunkBytes).Clear();
        PageAt(0).Clear();

        PassSeconds(1);

        Assert.Equal((8 * ChunkBytes, 2 * ChunkBytes), (_cache.UsedBytes, _tail.Start));
    }

    [Theory]
    [InlineData(59, 0, false)]
    [InlineData(60, 0, true)]
    [InlineData(1, 4, true)]
    public void For_a_minute_after_a_loss_the_ring_grows_only_by_pages_that_it_may_hold_back(
        int seconds, int spareChunksCount, bool grows)
    {
        Write(20, isLookback: true);
        for (var i = 0; i < 16; i++)
        {
            PageAt(i * ChunkBytes).Clear();
        }

        PassSeconds(seconds);
        _cache.HoldLookback(() => spareChunksCount * ChunkBytes);
        Write(1, isLookback: true);
        PassSeconds(1);

        Assert.Equal(grows, _cache.TryGrowLookback());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_append_gets_a_page_that_the_kernel_has_taken_after_its_log_was_deleted(bool isTaken)
    {
        Write(20, isLookback: true);
        var oldest = _tail.Slice(_tail.Start, End).First;
        _tail.Clear();
        MemoryMarshal.AsMemory(oldest).Span[..(isTaken ? PageBytes : 0)].Clear();
        PassSeconds(1);

        var next = new CachedTail(_cache);
        Write(next, 1);

        Assert.Equal(isTaken, !next.Slice(0, ChunkBytes).FirstSpan.Overlaps(oldest.Span));
    }

    [Fact]
    public void Bytes_that_a_write_still_needs_are_never_offered()
    {
        Write(2, isLookback: true);
        Assert.True(_tail.TryAdd(End, default, Bytes(ChunkBytes + 100, 2), isLookback: true));
        _tail.MarkWritten((2 * ChunkBytes) + 100, isKept: true);
        Write(new CachedTail(_cache), 10);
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
        Assert.True(_tail.TryAdd(0, default, Bytes(ChunkBytes + 100, 1), isLookback: true));
        _tail.MarkWritten(End, isKept: true, hasEnded: true);
        PageAt(ChunkBytes)[..(isTaken ? PageBytes : 0)].Clear();

        Assert.True(_tail.TryAdd(End, [2], default));

        Assert.Equal(start, _tail.Start);
    }

    [Fact]
    public void Linux_takes_offered_pages_and_leaves_those_that_were_written_to_since()
    {
        const int PageOut = 21;
        var source = ReclaimableMemory.TryReserve(AlignedMemory.HugePageBytes);
        Needs.That(source is not null, "This system takes no offers of memory.");
        var pageBytes = Environment.SystemPageSize;
        var memory = source!.PieceAt(0, AlignedMemory.HugePageBytes);
        memory.Span.Fill(1);

        source.Offer(memory[..(AlignedMemory.HugePageBytes / 2)]);
        new Chunk(memory[..ChunkBytes]).TakeOfferBack();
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

    private static void Write(CachedTail tail, int chunksCount, bool isLookback = true, byte value = 1)
    {
        for (var i = 0; i < chunksCount; i++)
        {
            Assert.True(tail.TryAdd(tail.Unwritten.End, default, Bytes(ChunkBytes, value), isLookback));
            tail.MarkWritten(tail.Unwritten.End, isKept: true);
        }
    }

    private Span<byte> PageAt(long position) =>
        MemoryMarshal.CreateSpan(ref MemoryMarshal.GetReference(_tail.Slice(position, End).FirstSpan), PageBytes);

    private void Write(int chunksCount, bool isLookback, byte value = 1, bool grows = true)
    {
        // The ring grows by what the second before has used.
        if (isLookback && grows && _pages.TakenBytes == 0)
        {
            var earlier = new CachedTail(_cache);
            Write(earlier, 10);
            earlier.Clear();
            PassSeconds(1);
            Grow();
        }

        Write(_tail, chunksCount, isLookback, value);
    }

    private void Grow() => _ = Enumerable.Range(0, 100).TakeWhile(_ => _cache.TryGrowLookback()).Count();

    private void PassSeconds(int count)
    {
        for (var i = 0; i < count; i++)
        {
            _cache.Tick();
        }
    }
}
