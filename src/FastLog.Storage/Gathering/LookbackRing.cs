using System.Numerics;

namespace FastLog.Storage.Gathering;

/// <summary>
/// The part of a <see cref="TailCache"/> for bytes that bypass the page cache, and so have no other copy in memory.
/// They stay until the ring comes round to them. Its memory is offered to the kernel, which may take it back at any
/// time, so it costs no other program its memory.
/// <para>Chunks are lent from one huge page after the other. So each page is offered once in a lap, and as a whole.
/// An offer for each chunk would cost more CPU time than all else that the broker does with it.</para>
/// <para>Safe for threads. Lock order: a tail's lock, then this one.</para>
/// </summary>
public sealed class LookbackRing
{
    private const int ChunkBytes = TailCache.ChunkBytes;

    // That is 128 MiB a second, far more than the kernel joins.
    private const int RepeatedOffersPerTick = 64;

    // Once the kernel has taken pages, more of them would only push out others.
    private const int GrowthPauseTicks = 60;

    private const int HeldTicksMax = 60;

    private readonly Lock _lock = new();
    private readonly IPageSource _source;
    private readonly int _pageBytes;
    private readonly int _pagesMax;

    // So many pages are taken as appends need them. As many of the newest are not offered, and may be open.
    private readonly int _pagesMin;
    private readonly List<Page> _pages = [];

    // The next to be used comes first.
    private readonly LinkedList<Page> _ring = [];
    private readonly Queue<(Page Page, long Tick)> _newest = [];
    private readonly Stack<Page> _lost = [];
    private readonly Queue<Chunk> _ready = [];
    private (int Now, int Before) _usedPagesCounts;
    private long _tick;
    private long _growthTick;
    private int _heldPagesCount;
    private int _repeatedPage;
    private int _lentCount;
    private int _openCount;
    private bool _wasUsed;

    /// <param name="bufferBytes">The most that is open, and also what the kernel is not offered.</param>
    /// <param name="lookbackBytes">How much more there may be.</param>
    /// <param name="source">Has as much memory as both.</param>
    public LookbackRing(int bufferBytes, long lookbackBytes, IPageSource source)
    {
        // A small buffer has smaller pages, so that it has several.
        var pageBytesMin = Math.Max(ChunkBytes, source.PageBytes);
        var pageBytes = 1 << BitOperations.Log2((uint)bufferBytes / 8);
        (_source, _pageBytes) = (source, Math.Clamp(pageBytes, pageBytesMin, AlignedMemory.HugePageBytes));
        _pagesMin = bufferBytes / _pageBytes;
        _pagesMax = _pagesMin + (int)(lookbackBytes / _pageBytes);
    }

    /// <summary>Bytes that logs have borrowed.</summary>
    public long UsedBytes => (long)Volatile.Read(ref _lentCount) * ChunkBytes;

    /// <summary>Whether appends have ever used it.</summary>
    public bool WasUsed => Volatile.Read(ref _wasUsed);

    /// <summary>The age of the oldest bytes.</summary>
    public long Seconds
    {
        get
        {
            lock (_lock)
            {
                return _tick - (FindOldest()?.Tick ?? _tick);
            }
        }
    }

    /// <summary>Whether the appends of the next two seconds would evict lookback, although it may have more memory.
    /// </summary>
    public bool WantsToGrow
    {
        get
        {
            lock (_lock)
            {
                var wantedCount = 2 * _usedPagesCounts.Before;
                return PagesCount < (_tick < _growthTick ? _pagesMin + _heldPagesCount : _pagesMax)
                    && _ring.Take(wantedCount).TakeWhile(page => page.IsUnused).Count() < wantedCount;
            }
        }
    }

    private int PagesCount => _pages.Count - _lost.Count;

    private int PageChunksCount => _pageBytes / ChunkBytes;

    /// <summary>Adds so many open chunks to a tail's list, or none when there are not enough.</summary>
    public bool TryLend(int count, CachedTail tail, List<Chunk> chunks)
    {
        lock (_lock)
        {
            if (!MayOpen(count) || _ready.Count < count)
            {
                return false;
            }

            for (var i = 0; i < count; i++)
            {
                chunks.Add(_ready.Dequeue());
                chunks[^1].Owner = tail;
                SetState(chunks[^1], ChunkState.Open);
            }

            (_lentCount, _wasUsed) = (_lentCount + count, true);
            return true;
        }
    }

    /// <summary>Makes the next page ready for <see cref="TryLend"/>. The caller holds no tail's lock.</summary>
    /// <returns>False if that would not help, because bytes that are not written out yet leave no room.</returns>
    public bool TryAdvance(int wantedCount)
    {
        Page? page;
        lock (_lock)
        {
            if (!MayOpen(wantedCount))
            {
                return false;
            }

            if (_ready.Count >= wantedCount)
            {
                return true;
            }

            page = PagesCount < _pagesMin && _ring.First?.Value.IsUnused != true ? TakeNewPage() : _ring.First?.Value;
            if (page is null)
            {
                // Other threads are evicting the only pages that there are.
                return false;
            }

            page.Place.List?.Remove(page.Place);
        }

        Evict(page);
        lock (_lock)
        {
            Use(page);
        }

        return true;
    }

    /// <summary>Adds a page, if that is wanted. The kernel must clear its memory, which on a virtual machine can cost
    /// more CPU time than all else that the broker does with those records. So no append waits for that.</summary>
    public bool TryGrow()
    {
        Page page;
        bool isFree;
        lock (_lock)
        {
            if (!WantsToGrow)
            {
                return false;
            }

            page = TakeNewPage();
            isFree = Array.TrueForAll(page.Chunks, chunk => chunk.State == ChunkState.Free);
        }

        if (isFree)
        {
            _source.Renew(page.Bytes);
        }

        lock (_lock)
        {
            _ring.AddFirst(page.Place);
            Offer(page);
        }

        return true;
    }

    /// <summary>The file has the bytes of this chunk, and they will not change.</summary>
    public void Seal(Chunk chunk)
    {
        chunk.NotePages();
        lock (_lock)
        {
            SetState(chunk, ChunkState.Sealed);
        }
    }

    /// <summary>A sealed chunk is to be appended to after all. The kernel takes none of its pages from now on.
    /// </summary>
    public void Reopen(Chunk chunk)
    {
        lock (_lock)
        {
            SetState(chunk, ChunkState.Open);
        }

        chunk.TakeOfferBack();
    }

    public void Return(Chunk chunk)
    {
        lock (_lock)
        {
            SetState(chunk, ChunkState.Free);
            (chunk.Owner, _lentCount) = (null, _lentCount - 1);
        }
    }

    /// <summary>Some hosts take offered pages after a few seconds, even while they have plenty. So the pages of the
    /// last minute are not offered while memory is to spare, up to a quarter of the ring. To be called every second.
    /// </summary>
    public void HoldUpTo(long spareBytes)
    {
        lock (_lock)
        {
            _heldPagesCount = (int)Math.Min(spareBytes / _pageBytes, (_pagesMax - _pagesMin) / 4);
        }

        while (TryOfferOlder())
        {
            // Each offer takes the lock anew, so that appends get their turn.
        }
    }

    /// <summary>Gives up the pages that the kernel has taken. To be called once a second.</summary>
    public void Tick()
    {
        lock (_lock)
        {
            (_tick, _usedPagesCounts) = (_tick + 1, (0, _usedPagesCounts.Now));
        }

        while (TakeLost() is { } page)
        {
            Evict(page);
        }

        // A chunk that was open has missed its offer. And when the kernel joins small pages into huge ones in the
        // background, older versions forget that they were offered.
        for (var i = 0; i < RepeatedOffersPerTick; i++)
        {
            lock (_lock)
            {
                _repeatedPage = _repeatedPage + 1 < _pages.Count ? _repeatedPage + 1 : 0;
                if (i < _pages.Count)
                {
                    Offer(_pages[_repeatedPage]);
                }
            }
        }
    }

    private bool MayOpen(int count) => _openCount + count <= _pagesMin * PageChunksCount;

    private Page? FindOldest() => _ring.FirstOrDefault(page => page.SealedCount > 0);

    private void SetState(Chunk chunk, ChunkState state)
    {
        _openCount += Change(ChunkState.Open);
        _pages[chunk.Number / PageChunksCount].SealedCount += Change(ChunkState.Sealed);
        chunk.State = state;

        int Change(ChunkState counted) => (state == counted ? 1 : 0) - (chunk.State == counted ? 1 : 0);
    }

    private Page TakeNewPage()
    {
        if (!_lost.TryPop(out var page))
        {
            page = new(_pages.Count * PageChunksCount, _source.PieceAt((long)_pages.Count * _pageBytes, _pageBytes));
            _pages.Add(page);
        }

        foreach (var chunk in page.Chunks.Where(chunk => chunk.State == ChunkState.Free))
        {
            chunk.ForgetPages();
        }

        return page;
    }

    // The kernel takes the oldest pages first. Readers then go to the disk without a try here, and no append has to
    // wait for a page that a deleted log has left.
    private Page? TakeLost()
    {
        lock (_lock)
        {
            var page = _ring.FirstOrDefault(page => page.HasBytes) is { HasLostBytes: true } next ? next : FindOldest();
            if (page is not { HasLostBytes: true })
            {
                return null;
            }

            _ring.Remove(page.Place);
            _lost.Push(page);

            // A host that takes pages while it has memory to spare will take the next ones too.
            _growthTick = _tick + (GrowthPauseTicks * (_heldPagesCount > 0 ? 10 : 1));
            return page;
        }
    }

    private void Evict(Page page)
    {
        foreach (var chunk in page.Chunks)
        {
            (CachedTail? Tail, long End) kept;
            lock (_lock)
            {
                kept = chunk.State == ChunkState.Sealed ? (chunk.Owner, chunk.RunningIndex + ChunkBytes) : default;
            }

            kept.Tail?.Evict(kept.End);
        }
    }

    private void Use(Page page)
    {
        foreach (var chunk in page.Chunks)
        {
            if (chunk.State == ChunkState.Free)
            {
                chunk.State = ChunkState.Ready;
                _ready.Enqueue(chunk);
            }
        }

        _ring.AddLast(page.Place);
        _newest.Enqueue((page, _tick));
        (page.Tick, page.NewestCount, _usedPagesCounts.Now) = (_tick, page.NewestCount + 1, _usedPagesCounts.Now + 1);
        TryOfferOlder();
    }

    private bool TryOfferOlder()
    {
        lock (_lock)
        {
            if (!_newest.TryPeek(out var oldest)
                || _newest.Count <= _pagesMin + (_tick - oldest.Tick < HeldTicksMax ? _heldPagesCount : 0))
            {
                return false;
            }

            _newest.Dequeue().Page.NewestCount--;
            Offer(oldest.Page);
            return true;
        }
    }

    private void Offer(Page page)
    {
        for (int first = 0, at = 0; at <= page.Chunks.Length && page.NewestCount == 0; at++)
        {
            if (at == page.Chunks.Length || page.Chunks[at].State == ChunkState.Open)
            {
                if (first < at)
                {
                    _source.Offer(page.Bytes[(first * ChunkBytes)..(at * ChunkBytes)]);
                }

                first = at + 1;
            }
        }
    }

    private sealed class Page
    {
        public Page(int firstNumber, Memory<byte> bytes)
        {
            (Bytes, Place) = (bytes, new(this));
            Chunks =
            [
                .. from at in Enumerable.Range(0, bytes.Length / ChunkBytes)
                   select new Chunk(firstNumber + at, bytes.Slice(at * ChunkBytes, ChunkBytes)) { IsOfLookback = true },
            ];
        }

        public Memory<byte> Bytes { get; }

        public Chunk[] Chunks { get; }

        public LinkedListNode<Page> Place { get; }

        /// <summary>When its chunks were last made ready.</summary>
        public long Tick { get; set; }

        public int SealedCount { get; set; }

        /// <summary>How often it stands among the newest pages. In a small ring, that can be several times.</summary>
        public int NewestCount { get; set; }

        /// <summary>Whether it has bytes by which a loss would show, be they lookback or left by it.</summary>
        public bool HasBytes => Array.Exists(Chunks, chunk => IsAtRest(chunk) && chunk.HasNotedPages);

        public bool HasLostBytes => Array.Exists(Chunks, chunk => IsAtRest(chunk) && chunk.HasLost(0, ChunkBytes));

        /// <summary>Whether using it evicts nothing, and gives some chunks.</summary>
        public bool IsUnused => SealedCount == 0 && Array.Exists(Chunks, chunk => chunk.State == ChunkState.Free);

        private static bool IsAtRest(Chunk chunk) => chunk.State is ChunkState.Sealed or ChunkState.Free;
    }
}
