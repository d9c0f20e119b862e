using System.Numerics;

namespace FastLog.Storage.Gathering;

/// <summary>
/// The memory that holds the ends of one directory's logs. It is lent in chunks, the lowest free ones first: so a
/// large append gets neighbours, which the disk takes as one piece, and memory that is never needed never becomes
/// resident. What is written out stays for readers until it is old or appends need its place, the oldest first.
/// <para>The cache grows only while the heap has room to spare. Otherwise it counts as full.</para>
/// <para>Bytes that bypass the page cache go to the <see cref="Lookback"/> instead, if there is one.</para>
/// <para>Safe for threads. Lock order: a tail's lock, then this one, then that of the lookback.</para>
/// </summary>
public sealed class TailCache(LogDirectoryOptions options)
{
    public const int ChunkBytes = 16 * 1024;

    private const int WordBits = 64;
    private const int SlabChunksMax = 1024;
    private const int KeptTicksMax = 5;

    // An allocation that fails costs a full collection, so the next attempt waits.
    private const int GrowthPauseTicks = 10;
    private const long SpareHeapBytesMax = 1024 * 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly int _chunksMax = options.AppendBufferBytes / ChunkBytes;
    private readonly List<Chunk> _chunks = [];
    private readonly ulong[] _lentBits = new ulong[(options.AppendBufferBytes / ChunkBytes / WordBits) + 1];
    private readonly Queue<(CachedTail Tail, long End, long Tick)> _kept = [];
    private long _tick;
    private long _growthTick;
    private int _lentCount;
    private int _openTailsCount;

    public LogDirectoryOptions Options => options;

    /// <summary>Gives memory for chunks, or none when the heap cannot spare it.</summary>
    public Func<int, Memory<byte>> Allocate { get; init; } = AllocateIfSpare;

    /// <summary>Null if the options allow none, or the kernel could not take its memory back.</summary>
    public LookbackRing? Lookback { get; } = options.LookbackBytes > 0
        && (options.LookbackSource ?? ReclaimableMemory.TryReserve(options.AppendBufferBytes + options.LookbackBytes))
            is { } source
        ? new(options.AppendBufferBytes, options.LookbackBytes, source)
        : null;

    /// <summary>
    /// Whether one more log may begin a tail. Each tail takes a whole chunk, however few its bytes are. So a crowd of
    /// quiet logs must leave a quarter of the cache to the tails that are growing.
    /// </summary>
    public bool HasRoomForTail => Volatile.Read(ref _openTailsCount) < _chunksMax - (_chunksMax / 4);

    /// <summary>Bytes that logs have borrowed.</summary>
    public long UsedBytes => ((long)Volatile.Read(ref _lentCount) * ChunkBytes) + (Lookback?.UsedBytes ?? 0);

    /// <summary>The age of the oldest bytes that are kept.</summary>
    public long CachedSeconds
    {
        get
        {
            var ofRing = Lookback?.Seconds ?? 0;
            lock (_lock)
            {
                return Math.Max(ofRing, _kept.TryPeek(out var oldest) ? _tick - oldest.Tick : 0);
            }
        }
    }

    /// <summary>Adds so many chunks to a list, or none when there are not enough.</summary>
    public bool TryLend(int count, List<Chunk> chunks)
    {
        lock (_lock)
        {
            if (count > _chunksMax - _lentCount)
            {
                return false;
            }

            // First, since memory may run out.
            while (_chunks.Count < _lentCount + count)
            {
                if (_tick < _growthTick || !TryAddSlab())
                {
                    return false;
                }
            }

            for (int i = 0, word = 0; i < count; i++)
            {
                word += _lentBits.AsSpan(word).IndexOfAnyExcept(ulong.MaxValue);
                var number = (word * WordBits) + BitOperations.TrailingZeroCount(~_lentBits[word]);
                _lentBits[word] |= 1UL << (number % WordBits);
                chunks.Add(_chunks[number]);
            }

            _lentCount += count;
            return true;
        }
    }

    /// <summary>A tail has begun, with 1, or no longer needs its last chunk, with -1.</summary>
    public void CountOpenTails(int change) => Interlocked.Add(ref _openTailsCount, change);

    public void Return(ReadOnlySpan<Chunk> chunks)
    {
        lock (_lock)
        {
            foreach (var chunk in chunks)
            {
                if (chunk.IsOfLookback)
                {
                    Lookback!.Return(chunk);
                }
                else
                {
                    _lentBits[chunk.Number / WordBits] &= ~(1UL << (chunk.Number % WordBits));
                    _lentCount--;
                }
            }
        }
    }

    /// <summary>A tail keeps the bytes before a position only for its readers.</summary>
    public void NoteKept(CachedTail tail, long end)
    {
        lock (_lock)
        {
            _kept.Enqueue((tail, end, _tick));
        }
    }

    /// <summary>Takes back what has been kept for some ticks. To be called once a second.</summary>
    public void Tick()
    {
        var tick = Interlocked.Increment(ref _tick);
        while (TryEvict(tick - KeptTicksMax))
        {
        }

        Lookback?.Tick();
    }

    /// <summary>Takes the oldest kept bytes back; false when there are none. The caller holds no tail's lock.</summary>
    public bool TryEvict(long tickMax = long.MaxValue)
    {
        (CachedTail Tail, long End, long Tick) oldest;
        lock (_lock)
        {
            if (!_kept.TryPeek(out oldest) || oldest.Tick > tickMax)
            {
                return false;
            }

            _kept.Dequeue();
        }

        oldest.Tail.EvictUnlessLookback(oldest.End);
        return true;
    }

    // Requests cannot do without memory, and the cache can. So it leaves them half of a small heap.
    private static Memory<byte> AllocateIfSpare(int sizeInBytes)
    {
        var heapBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        var freeBytes = heapBytes - GC.GetTotalMemory(forceFullCollection: false) - sizeInBytes;
        if (freeBytes < Math.Min(heapBytes / 2, SpareHeapBytesMax))
        {
            return default;
        }

        try
        {
            return AlignedMemory.Allocate(sizeInBytes);
        }
        catch (OutOfMemoryException)
        {
            return default;
        }
    }

    private bool TryAddSlab()
    {
        // The first slabs are small, because that is all that a quiet broker needs.
        var wantedCount = Math.Clamp(3 * _chunks.Count, 1, SlabChunksMax);
        var slab = Allocate(Math.Min(_chunksMax - _chunks.Count, wantedCount) * ChunkBytes);
        if (slab.IsEmpty)
        {
            _growthTick = _tick + GrowthPauseTicks;
            return false;
        }

        for (; !slab.IsEmpty; slab = slab[ChunkBytes..])
        {
            _chunks.Add(new Chunk(_chunks.Count, slab[..ChunkBytes]));
        }

        return true;
    }
}
