using System.Numerics;

namespace FastLog.Storage.Gathering;

/// <summary>
/// The order of the pages that hold lookback: whose turn is next, which may be offered to the kernel, and when to add
/// one. A page that gets its turn joins the newest, becomes one of the older, and from there gets its next turn. So it
/// is offered once in a lap, and as a whole. An offer for each chunk would cost more CPU time than all else that the
/// broker does with it.
/// <para>It only decides. The <see cref="TailCache"/> holds the lock, evicts, and calls the kernel.</para>
/// </summary>
internal sealed class LookbackRing
{
    // Once the kernel has taken pages, more of them would only push out others.
    private const int GrowthPauseTicks = 60;
    private const int HeldTicksMax = 60;

    private readonly Func<long, int, Memory<byte>> _pieceAt;
    private readonly int _pageBytes;

    // So many pages are added as appends need them. As many of the newest are never offered.
    private readonly int _pagesMin;
    private readonly int _pagesMax;
    private readonly List<RingPage> _pages = [];

    // A page is in one of these three, or with the caller. The oldest comes first.
    private readonly Queue<RingPage> _newest = [];
    private readonly LinkedList<RingPage> _older = [];
    private readonly Stack<RingPage> _lost = [];
    private (int Now, int Before) _turnsCounts;
    private long _tick;
    private long _growthTick;
    private int _heldCount;

    public LookbackRing(int bufferBytes, long lookbackBytes, Func<long, int, Memory<byte>> pieceAt)
    {
        // A small buffer has smaller pages, so that it has several. The kernel takes only whole pages of its own.
        var pageBytes = 1 << BitOperations.Log2((uint)bufferBytes / 8);
        var pageBytesMin = Math.Max(TailCache.ChunkBytes, Environment.SystemPageSize);
        (_pieceAt, _pageBytes) = (pieceAt, Math.Clamp(pageBytes, pageBytesMin, AlignedMemory.HugePageBytes));
        _pagesMin = bufferBytes / _pageBytes;
        _pagesMax = _pagesMin + (int)(lookbackBytes / _pageBytes);
    }

    /// <summary>So many chunks may be open. Then even the smallest ring has room for them.</summary>
    public int OpenChunksMax => _pagesMin * (_pageBytes / TailCache.ChunkBytes);

    /// <summary>All that it ever had.</summary>
    public IReadOnlyList<RingPage> Pages => _pages;

    /// <summary>The age of the oldest bytes.</summary>
    public long Seconds => _tick - (OldestFirst.FirstOrDefault(page => page.SealedCount > 0)?.Tick ?? _tick);

    /// <summary>Whether the appends of the next two seconds would evict lookback, although it may have more pages.
    /// </summary>
    public bool WantsToGrow => 2 * _turnsCounts.Before is var wantedCount
        && PagesCount < (_tick < _growthTick ? _pagesMin + _heldCount : _pagesMax)
        && OldestFirst.Take(wantedCount).TakeWhile(page => page.IsUnused).Count() < wantedCount;

    private int PagesCount => _pages.Count - _lost.Count;

    private IEnumerable<RingPage> OldestFirst => _older.Concat(_newest);

    public void Tick() => (_tick, _turnsCounts) = (_tick + 1, (0, _turnsCounts.Now));

    /// <summary>Some hosts take offered pages after a few seconds, even while they have plenty. So the pages of the
    /// last minute stay among the newest while memory is to spare, up to a quarter of the ring.</summary>
    public void HoldUpTo(long spareBytes) =>
        _heldCount = (int)Math.Min(spareBytes / _pageBytes, (_pagesMax - _pagesMin) / 4);

    /// <summary>The page whose turn is next, for <see cref="AddNewest"/>. Null if other threads have all.</summary>
    public RingPage? TakeNext()
    {
        if (_older.First is { } first)
        {
            _older.Remove(first);
            return first.Value;
        }

        return PagesCount < _pagesMin ? TakeNew() : _newest.TryDequeue(out var page) ? page : null;
    }

    public void AddNewest(RingPage page)
    {
        _newest.Enqueue(page);
        (page.Tick, page.IsAmongNewest, _turnsCounts.Now) = (_tick, true, _turnsCounts.Now + 1);
    }

    /// <summary>Makes the oldest of the newest pages an older one, if they are too many. It is to be offered.</summary>
    public RingPage? Age()
    {
        if (!_newest.TryPeek(out var page)
            || _newest.Count <= _pagesMin + (_tick - page.Tick < HeldTicksMax ? _heldCount : 0))
        {
            return null;
        }

        _older.AddLast(_newest.Dequeue().Place);
        page.IsAmongNewest = false;
        return page;
    }

    /// <summary>A page for which the kernel has yet to provide memory, for <see cref="AddNext"/>.</summary>
    public RingPage TakeNew()
    {
        if (!_lost.TryPop(out var page))
        {
            _pages.Add(page = new(_pieceAt((long)_pages.Count * _pageBytes, _pageBytes)));
        }

        foreach (var chunk in page.Chunks.Where(chunk => chunk.State == ChunkState.Free))
        {
            chunk.ForgetBlocks();
        }

        return page;
    }

    public void AddNext(RingPage page) => _older.AddFirst(page.Place);

    /// <summary>Leaves out a page that the kernel has taken, so that no append has to wait for its memory. It is to be
    /// evicted. The kernel begins with the oldest page, or the oldest after those that a deleted log has left.
    /// </summary>
    public RingPage? DropLost()
    {
        var page = _older.FirstOrDefault(page => page.HasBytes) is { HasLostBytes: true } next ? next
            : _older.FirstOrDefault(page => page.SealedCount > 0);
        if (page is not { HasLostBytes: true })
        {
            return null;
        }

        _older.Remove(page.Place);
        _lost.Push(page);

        // A host that takes pages while it has memory to spare will take the next ones too.
        _growthTick = _tick + (GrowthPauseTicks * (_heldCount > 0 ? 10 : 1));
        return page;
    }
}
