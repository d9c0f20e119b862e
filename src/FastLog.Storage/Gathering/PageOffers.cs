namespace FastLog.Storage.Gathering;

/// <summary>
/// Offers the chunks of a <see cref="TailCache"/> to the kernel, except for the open ones and for those that were
/// written to last. It goes by huge pages, because one write takes back the offer of a whole huge page. Used under the
/// cache's lock.
/// </summary>
/// <param name="chunks">All chunks, by their numbers.</param>
/// <param name="keptBytes">So much of what was written to last is not offered.</param>
/// <param name="offer">See <see cref="ReclaimableMemory.Offer"/>.</param>
internal sealed class PageOffers(List<Chunk> chunks, int keptBytes, Action<Memory<byte>> offer)
{
    private const int PageChunksCount = AlignedMemory.HugePageBytes / TailCache.ChunkBytes;

    private readonly Queue<int> _written = [];
    private readonly List<Memory<byte>> _pages = [];
    private readonly List<bool> _isWritten = [];
    private int _repeatedPage;

    /// <summary>The memory of the next chunks. Only the last slab may end within a huge page.</summary>
    public void Add(Memory<byte> slab)
    {
        for (var at = 0; at < slab.Length; at += AlignedMemory.HugePageBytes)
        {
            _pages.Add(slab.Slice(at, Math.Min(AlignedMemory.HugePageBytes, slab.Length - at)));
            _isWritten.Add(false);
        }
    }

    /// <summary>A chunk is about to be written to, or is no longer open.</summary>
    public void NoteWritten(Chunk chunk)
    {
        var page = chunk.Number / PageChunksCount;
        if (_isWritten[page])
        {
            return;
        }

        _isWritten[page] = true;
        _written.Enqueue(page);
        if (_written.Count > keptBytes / AlignedMemory.HugePageBytes)
        {
            var oldest = _written.Dequeue();
            _isWritten[oldest] = false;
            Offer(oldest);
        }
    }

    /// <summary>Offers the next huge page again. In the background, the kernel joins small pages into huge ones, and
    /// older kernels forget the offer when they do.</summary>
    public void RepeatNext()
    {
        _repeatedPage = _repeatedPage + 1 < _isWritten.Count ? _repeatedPage + 1 : 0;
        if (_isWritten.Count > 0 && !_isWritten[_repeatedPage])
        {
            Offer(_repeatedPage);
        }
    }

    private void Offer(int page)
    {
        var count = _pages[page].Length / TailCache.ChunkBytes;
        for (int first = 0, at = 0; at <= count; at++)
        {
            if (at == count || chunks[(page * PageChunksCount) + at].IsOpen)
            {
                if (first < at)
                {
                    offer(_pages[page][(first * TailCache.ChunkBytes)..(at * TailCache.ChunkBytes)]);
                }

                first = at + 1;
            }
        }
    }
}
