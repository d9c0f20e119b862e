using System.Buffers;
using FastLog.Storage.Gathering;

namespace FastLog.Storage.Tests.Logs;

/// <summary>The memory of the tail cache, without a log around it.</summary>
public sealed class CachedTailTests
{
    private const int PieceBytes = 4 * TailCache.ChunkBytes;

    private static readonly LogDirectoryOptions OnePiece = LogStand.Options with { AppendBufferBytes = PieceBytes };

    [Fact]
    public void A_cache_that_gets_no_memory_counts_as_full_and_asks_again_later()
    {
        var askedCount = 0;
        var cache = new TailCache(OnePiece) { Allocate = size => askedCount++ == 0 ? default : new byte[size] };
        var tail = new CachedTail(cache);

        Assert.False(tail.TryAdd(0, [1], default));
        Assert.False(tail.TryAdd(0, [1], default));
        Assert.Equal((1, 0), (askedCount, cache.UsedBytes));

        for (var seconds = 0; seconds < 10; seconds++)
        {
            cache.Tick();
        }

        Assert.True(tail.TryAdd(0, [1], default));
    }

    [Fact]
    public void A_cache_takes_nothing_of_a_heap_that_is_too_full() =>
        Assert.False(new CachedTail(new TailCache(OnePiece with { UsedHeapBytesMax = 1 })).TryAdd(0, [1], default));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Slow")]
    public async Task A_reader_never_gets_the_bytes_of_a_log_that_took_its_chunks_meanwhile(bool isCut)
    {
        const int CopiesCount = 2_000;
        var cache = new TailCache(OnePiece);
        var (read, other) = (new CachedTail(cache), new CachedTail(cache));
        var (own, foreign) = (Piece(1), Piece(2));
        var position = 0L;
        var reading = Task.Factory.StartNew(
            () =>
            {
                var buffer = new byte[PieceBytes];
                for (var count = 0; count < CopiesCount;)
                {
                    var (inFileBytes, copiedBytes) = read.CopyTo(Volatile.Read(ref position), buffer);
                    Assert.False(buffer.AsSpan(inFileBytes, copiedBytes).ContainsAnyExcept((byte)1));
                    count += Math.Sign(copiedBytes);
                }
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

        while (!reading.IsCompleted)
        {
            Assert.True(read.TryAdd(position, default, own));
            read.MarkWritten(position + PieceBytes, isKept: true);
            if (isCut)
            {
                read.Clear(position);
            }

            // The cache is full, so this takes the chunks of the other tail.
            Assert.True(other.TryAdd(0, default, foreign));
            other.Clear();
            Volatile.Write(ref position, isCut ? 0 : position + PieceBytes);
        }

        await reading;
    }

    private static ReadOnlySequence<byte> Piece(byte value) => new([.. Enumerable.Repeat(value, PieceBytes)]);
}
