using System.Numerics;

namespace FastLog.Storage.Gathering;

/// <summary>
/// The memory that holds the ends of one directory's busy logs. It is lent in chunks, the lowest free ones first: so a
/// large append gets neighbours, which the disk takes as one piece, and memory that is never needed never becomes
/// resident. What is written out stays for readers for a few seconds, or until appends need its place.
/// <para>What has bypassed the page cache has no other copy in memory. It stays as <i>history</i> for as long as there
/// is room, if the options allow that. The kernel may take history back, so it costs no other program its memory.
/// Without history, the cache grows only while the heap has room to spare, and otherwise counts as full.</para>
/// <para>Safe for threads. Lock order: a tail's lock, then this one.</para>
/// </summary>
public sealed class TailCache
{
    public const int ChunkBytes = 16 * 1024;

    private const int WordBits = 64;
    private const int SlabChunksMax = 1024;
    private const int KeptTicksMax = 5;

    // An allocation that fails costs a full collection, so the next attempt waits.
    private const int GrowthPauseTicks = 10;
    private const long SpareHeapBytesMax = 1024 * 1024 * 1024;

    // That is 128 MiB a second, far more than the kernel joins.
    private const int RepeatedOffersPerTick = 64;

    private readonly Lock _lock = new();
    private readonly int _openChunksMax;
    private readonly int _chunksMax;
    private readonly List<Chunk> _chunks = [];
    private readonly ulong[] _lentBits;
    private readonly Queue<Kept> _recent = [];
    private readonly Queue<Kept> _history = [];
    private readonly PageOffers? _offers;
    private long _tick;
    private long _growthTick;
    private int _lentCount;
    private int _openCount;

    // No word of the bits before it has a free chunk.
    private int _freeWord;

    public TailCache(LogDirectoryOptions options)
    {
        (Options, _openChunksMax) = (options, options.AppendBufferBytes / ChunkBytes);
        if (options.HistoryBytes > 0 && (options.OfferPages is not null || ReclaimableMemory.IsSupported))
        {
            _offers = new(_chunks, options.AppendBufferBytes, options.OfferPages ?? ReclaimableMemory.Offer);
        }

        _chunksMax = _openChunksMax + (KeepsHistory ? (int)(options.HistoryBytes / ChunkBytes) : 0);
        _lentBits = new ulong[(_chunksMax / WordBits) + 1];
        Allocate = KeepsHistory && options.OfferPages is null ? ReclaimableMemory.Allocate : AllocateIfSpare;
    }

    public enum Lending
    {
        Done,

        /// <summary>Kept bytes have to go first.</summary>
        NeedsEviction,

        /// <summary>Bytes that are not written out yet fill the cache.</summary>
        Full,
    }

    public LogDirectoryOptions Options { get; }

    /// <summary>Gives memory for chunks, or none when there is none to spare.</summary>
    public Func<int, Memory<byte>> Allocate { get; init; }

    public bool KeepsHistory => _offers is not null;

    /// <summary>Bytes that logs have borrowed.</summary>
    public long UsedBytes => (long)Volatile.Read(ref _lentCount) * ChunkBytes;

    /// <summary>How long ago the oldest bytes that are kept were written out.</summary>
    public long HistorySeconds
    {
        get
        {
            lock (_lock)
            {
                return _history.TryPeek(out var oldest) || _recent.TryPeek(out oldest) ? _tick - oldest.Tick : 0;
            }
        }
    }

    /// <summary>Adds so many open chunks to a list, or none when there are not enough.</summary>
    public Lending TryLend(int count, List<Chunk> chunks)
    {
        lock (_lock)
        {
            if (count > _openChunksMax - _openCount)
            {
                return Lending.Full;
            }

            // First, since memory may run out.
            while (_chunks.Count < _lentCount + count)
            {
                if (_chunks.Count == _chunksMax || _tick < _growthTick || !TryAddSlab())
                {
                    return Lending.NeedsEviction;
                }
            }

            for (var i = 0; i < count; i++)
            {
                _freeWord += _lentBits.AsSpan(_freeWord).IndexOfAnyExcept(ulong.MaxValue);
                var number = (_freeWord * WordBits) + BitOperations.TrailingZeroCount(~_lentBits[_freeWord]);
                _lentBits[_freeWord] |= 1UL << (number % WordBits);
                chunks.Add(_chunks[number]);
                SetOpen(_chunks[number], true);
            }

            _lentCount += count;
            return Lending.Done;
        }
    }

    /// <summary>The file has the bytes of these chunks, and they will not change.</summary>
    public void Seal(ReadOnlySpan<Chunk> chunks)
    {
        for (var i = 0; KeepsHistory && i < chunks.Length; i++)
        {
            chunks[i].NotePages();
        }

        lock (_lock)
        {
            foreach (var chunk in chunks)
            {
                SetOpen(chunk, false);
            }
        }
    }

    /// <summary>A sealed chunk is to be appended to after all. The kernel takes none of its pages from now on.
    /// </summary>
    public void Reopen(Chunk chunk)
    {
        lock (_lock)
        {
            SetOpen(chunk, true);
        }

        chunk.Reclaim();
    }

    public void Return(ReadOnlySpan<Chunk> chunks)
    {
        lock (_lock)
        {
            foreach (var chunk in chunks)
            {
                SetOpen(chunk, false);
                _lentBits[chunk.Number / WordBits] &= ~(1UL << (chunk.Number % WordBits));
                _freeWord = Math.Min(_freeWord, chunk.Number / WordBits);
            }

            _lentCount -= chunks.Length;
        }
    }

    /// <summary>A tail keeps the bytes before a position only for its readers.</summary>
    public void NoteKept(CachedTail tail, long end)
    {
        lock (_lock)
        {
            _recent.Enqueue(new(tail, end, _tick));
        }
    }

    /// <summary>Takes back what has been kept for some ticks, unless it is history. To be called once a second.
    /// </summary>
    public void Tick()
    {
        var tick = Interlocked.Increment(ref _tick);
        while (TryTakeOld(tick - KeptTicksMax, out var old))
        {
            old.Tail.Evict(old.End);
        }

        while (TryTakeLost(out var lost))
        {
            lost.Tail.Evict(lost.End);
        }

        for (var i = 0; i < RepeatedOffersPerTick && _offers is not null; i++)
        {
            lock (_lock)
            {
                _offers.RepeatNext();
            }
        }
    }

    /// <summary>Takes the oldest kept bytes back; false when there are none. The caller holds no tail's lock.</summary>
    public bool TryEvict()
    {
        Kept oldest;
        lock (_lock)
        {
            if (!_history.TryDequeue(out oldest) && !_recent.TryDequeue(out oldest))
            {
                return false;
            }
        }

        oldest.Tail.Evict(oldest.End);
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

    private void SetOpen(Chunk chunk, bool isOpen)
    {
        if (chunk.IsOpen != isOpen)
        {
            (chunk.IsOpen, _openCount) = (isOpen, _openCount + (isOpen ? 1 : -1));
            _offers?.NoteWritten(chunk);
        }
    }

    private bool TryTakeOld(long tickMax, out Kept old)
    {
        while (true)
        {
            lock (_lock)
            {
                if (!_recent.TryPeek(out old) || old.Tick > tickMax)
                {
                    return false;
                }

                _recent.Dequeue();
                if (!old.Tail.HasHistory)
                {
                    return true;
                }

                // Retention frees chunks without a word to this queue, which must not grow for ever.
                _history.Enqueue(old);
                if (_history.Count > _chunksMax)
                {
                    old = _history.Dequeue();
                    return true;
                }
            }
        }
    }

    // The kernel takes the oldest pages first. Readers then go to the disk without a try here.
    private bool TryTakeLost(out Kept lost)
    {
        lock (_lock)
        {
            if (!_history.TryPeek(out lost))
            {
                return false;
            }
        }

        if (lost.Tail.StillHas(lost.End))
        {
            return false;
        }

        lock (_lock)
        {
            return _history.TryPeek(out var oldest) && oldest == lost && _history.TryDequeue(out _);
        }
    }

    private bool TryAddSlab()
    {
        var slab = Allocate(Math.Min(_chunksMax - _chunks.Count, SlabChunksMax) * ChunkBytes);
        if (slab.IsEmpty)
        {
            _growthTick = _tick + GrowthPauseTicks;
            return false;
        }

        _offers?.Add(slab);
        for (; !slab.IsEmpty; slab = slab[ChunkBytes..])
        {
            _chunks.Add(new Chunk(_chunks.Count, slab[..ChunkBytes]));
        }

        return true;
    }

    /// <summary>A tail keeps the bytes before <c>End</c>, since that tick.</summary>
    private readonly record struct Kept(CachedTail Tail, long End, long Tick);
}
