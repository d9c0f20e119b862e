namespace FastLog.Storage.Gathering;

/// <summary>
/// The memory that holds the recent records of one directory's logs. It is lent in chunks, which are open until their
/// file has the bytes, then sealed, and then evicted. How long they are to stay decides where they lie:
/// <para>Most stay for seconds at most, and lie in the heap. The lowest free ones are lent first: so a large append
/// gets neighbours, which the disk takes as one piece, and memory that is never needed never becomes resident.</para>
/// <para>Lookback stays while there is room. It lies in a <see cref="LookbackRing"/>, whose pages the kernel may take.
/// </para>
/// <para>Safe for threads. Lock order: a tail's lock, then this one.</para>
/// </summary>
public sealed class TailCache
{
    public const int ChunkBytes = 16 * 1024;

    private const int SlabChunksMax = 1024;
    private const int KeptTicksMax = 5;

    // An allocation that fails costs a full collection, so the next attempt waits.
    private const int GrowthPauseTicks = 10;

    // That is 128 MiB a second, far more than the kernel joins.
    private const int RepeatedOffersPerTick = 64;

    private readonly Lock _lock = new();
    private readonly IPageSource? _source;
    private readonly LookbackRing? _ring;
    private readonly PriorityQueue<Chunk, int> _freeInHeap = new();
    private readonly Queue<Chunk> _readyInRing = [];
    private readonly Queue<(CachedTail Tail, long End, long Tick)> _kept = [];
    private long _tick;
    private long _growthTick;
    private int _inHeapCount;
    private int _openInRingCount;
    private int _lentCount;
    private int _openTailsCount;
    private int _repeatedPage;

    public TailCache(LogDirectoryOptions options)
    {
        (Options, Allocate) = (options, AllocateIfSpare);
        _source = options.LookbackBytes == 0 ? null
            : options.LookbackSource ?? ReclaimableMemory.TryReserve(options.AppendBufferBytes + options.LookbackBytes);
        _ring = _source is null ? null : new(options.AppendBufferBytes, options.LookbackBytes, _source.PieceAt);
    }

    public LogDirectoryOptions Options { get; }

    /// <summary>Gives memory in the heap, or none when that cannot spare it.</summary>
    public Func<int, Memory<byte>> Allocate { get; init; }

    /// <summary>False if the options allow none, or the kernel could not take its memory back.</summary>
    public bool HasLookback => _ring is not null;

    /// <summary>
    /// Whether one more log may begin a tail. Each tail takes a whole chunk, however few its bytes are. So a crowd of
    /// quiet logs must leave a quarter of the cache to the tails that are growing.
    /// </summary>
    public bool HasRoomForTail => Volatile.Read(ref _openTailsCount) < InHeapMax - (InHeapMax / 4);

    /// <summary>Bytes that logs have borrowed.</summary>
    public long UsedBytes => (long)Volatile.Read(ref _lentCount) * ChunkBytes;

    /// <summary>The age of the oldest bytes that are kept.</summary>
    public long CachedSeconds =>
        Locked(() => Math.Max(_ring?.Seconds ?? 0, _kept.TryPeek(out var oldest) ? _tick - oldest.Tick : 0));

    /// <inheritdoc cref="LookbackRing.WantsToGrow"/>
    public bool WantsMoreLookback => Locked(() => _ring?.WantsToGrow == true);

    private int InHeapMax => Options.AppendBufferBytes / ChunkBytes;

    /// <summary>A tail has begun, with 1, or no longer needs its last chunk, with -1.</summary>
    public void CountOpenTails(int change) => Interlocked.Add(ref _openTailsCount, change);

    /// <summary>Adds so many open chunks to a tail's list, or none when there are not enough.</summary>
    public bool TryLend(int count, bool isLookback, CachedTail tail, List<Chunk> chunks)
    {
        lock (_lock)
        {
            if (isLookback ? !MayOpenInRing(count) || _readyInRing.Count < count : !TryHaveInHeap(count))
            {
                return false;
            }

            for (var i = 0; i < count; i++)
            {
                chunks.Add(isLookback ? _readyInRing.Dequeue() : _freeInHeap.Dequeue());
                chunks[^1].Owner = tail;
                SetState(chunks[^1], ChunkState.Open);
            }

            _lentCount += count;
            return true;
        }
    }

    /// <summary>Evicts the oldest sealed chunks for <see cref="TryLend"/>. The caller holds no tail's lock.</summary>
    /// <returns>False if that would not help, because bytes that are not written out yet leave no room.</returns>
    public bool TryMakeRoom(int count, bool isLookback) => isLookback ? TryTurnRing(count) : TryEvict(long.MaxValue);

    /// <summary>The file has a tail's bytes before a position, and these chunks will not change.</summary>
    public void Seal(ReadOnlySpan<Chunk> chunks, CachedTail tail, long end)
    {
        foreach (var chunk in chunks)
        {
            chunk.NoteBlocks();
        }

        lock (_lock)
        {
            // First, because a full heap can refuse it. The tail then still takes the chunks for open, and appends.
            _kept.Enqueue((tail, end, _tick));
            foreach (var chunk in chunks)
            {
                SetState(chunk, ChunkState.Sealed);
            }
        }
    }

    /// <summary>A sealed chunk is to be appended to after all. The kernel takes none of it from now on.</summary>
    public void Reopen(Chunk chunk)
    {
        if (chunk.Page is not null)
        {
            lock (_lock)
            {
                SetState(chunk, ChunkState.Open);
            }

            chunk.TakeOfferBack();
        }
    }

    public void Return(ReadOnlySpan<Chunk> chunks)
    {
        lock (_lock)
        {
            foreach (var chunk in chunks)
            {
                // A chunk of the ring waits for its page's next turn.
                SetState(chunk, ChunkState.Free);
                (chunk.Owner, _lentCount) = (null, _lentCount - 1);
                if (chunk.Page is null)
                {
                    _freeInHeap.Enqueue(chunk, chunk.Number);
                }
            }
        }
    }

    /// <summary>Takes back what is old, or what the kernel has taken. To be called once a second.</summary>
    public void Tick()
    {
        var tick = Interlocked.Increment(ref _tick);
        while (TryEvict(tick - KeptTicksMax))
        {
        }

        if (_ring is null)
        {
            return;
        }

        lock (_lock)
        {
            _ring.Tick();
        }

        while (Locked(_ring.DropLost) is { } lost)
        {
            lost.Evict();
        }

        // A chunk that was open has missed its offer. And when the kernel joins small pages into huge ones in the
        // background, older versions forget that they were offered.
        for (var i = 0; i < Math.Min(RepeatedOffersPerTick, _ring.Pages.Count); i++)
        {
            lock (_lock)
            {
                _repeatedPage = (_repeatedPage + 1) % _ring.Pages.Count;
                _ring.Pages[_repeatedPage].OfferAllButOpenChunks(_source!);
            }
        }
    }

    /// <summary>Says how much lookback need not be offered to the kernel. To be called once a second.</summary>
    public void HoldLookback(Func<long> readSpareBytes)
    {
        if (_ring is not { Pages.Count: > 0 })
        {
            return;
        }

        var spareBytes = readSpareBytes();
        lock (_lock)
        {
            _ring.HoldUpTo(spareBytes);
        }

        while (Locked(TryOfferOlder))
        {
            // Each offer takes the lock anew, so that appends get their turn.
        }
    }

    /// <summary>Adds a page to the ring, if that is wanted. The kernel must clear its memory, which on a virtual
    /// machine can cost more CPU time than all else that the broker does with those records. So no append waits for
    /// that.</summary>
    public bool TryGrowLookback()
    {
        if (Locked(() => _ring?.WantsToGrow == true ? _ring.TakeNew() : null) is not { } page)
        {
            return false;
        }

        // A page that was lost may still have open chunks. Nothing is lent from it before it is in the ring again.
        if (Locked(() => Array.TrueForAll(page.Chunks, chunk => chunk.State == ChunkState.Free)))
        {
            _source!.Renew(page.Bytes);
        }

        lock (_lock)
        {
            _ring!.AddNext(page);
            page.OfferAllButOpenChunks(_source!);
        }

        return true;
    }

    private T Locked<T>(Func<T> decide)
    {
        lock (_lock)
        {
            return decide();
        }
    }

    private bool MayOpenInRing(int count) => _openInRingCount + count <= _ring!.OpenChunksMax;

    private void SetState(Chunk chunk, ChunkState state)
    {
        _openInRingCount += chunk.Page is null ? 0 : Change(ChunkState.Open);
        chunk.Page?.SealedCount += Change(ChunkState.Sealed);
        chunk.State = state;

        int Change(ChunkState counted) => (state == counted ? 1 : 0) - (chunk.State == counted ? 1 : 0);
    }

    private bool TryEvict(long tickMax)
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

    private bool TryTurnRing(int count)
    {
        RingPage? page;
        lock (_lock)
        {
            if (!MayOpenInRing(count) || _readyInRing.Count >= count)
            {
                return MayOpenInRing(count);
            }

            page = _ring!.TakeNext();
        }

        if (page is null)
        {
            return false;
        }

        page.Evict();
        lock (_lock)
        {
            foreach (var chunk in page.Chunks)
            {
                if (chunk.State == ChunkState.Free)
                {
                    chunk.State = ChunkState.Ready;
                    _readyInRing.Enqueue(chunk);
                }
            }

            _ring.AddNewest(page);
            TryOfferOlder();
            return true;
        }
    }

    private bool TryOfferOlder()
    {
        var page = _ring!.Age();
        page?.OfferAllButOpenChunks(_source!);
        return page is not null;
    }

    private bool TryHaveInHeap(int count)
    {
        while (_freeInHeap.Count < count)
        {
            if (count - _freeInHeap.Count > InHeapMax - _inHeapCount || _tick < _growthTick)
            {
                return false;
            }

            // The first slabs are small, because that is all that a quiet broker needs.
            var slabCount = Math.Min(Math.Clamp(3 * _inHeapCount, 1, SlabChunksMax), InHeapMax - _inHeapCount);
            var slab = Allocate(slabCount * ChunkBytes);
            _growthTick = slab.IsEmpty ? _tick + GrowthPauseTicks : 0;
            for (; !slab.IsEmpty; slab = slab[ChunkBytes..], _inHeapCount++)
            {
                // So no return needs memory.
                _freeInHeap.EnsureCapacity(_inHeapCount + 1);
                _freeInHeap.Enqueue(new Chunk(slab[..ChunkBytes]) { Number = _inHeapCount }, _inHeapCount);
            }
        }

        return true;
    }

    // Requests cannot do without memory, and the cache can.
    private Memory<byte> AllocateIfSpare(int sizeInBytes)
    {
        try
        {
            var isSpare = GC.GetTotalMemory(forceFullCollection: false) + sizeInBytes <= Options.UsedHeapBytesMax;
            return isSpare ? AlignedMemory.Allocate(sizeInBytes) : default;
        }
        catch (OutOfMemoryException)
        {
            return default;
        }
    }
}
