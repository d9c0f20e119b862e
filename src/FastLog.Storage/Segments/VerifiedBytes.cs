namespace FastLog.Storage;

/// <summary>
/// Which bytes of a segment may leave without a check: those that were checked or appended within the last
/// <see cref="TrustMs"/>. The kernel does not tell when it drops a page and reads it from the disk again, but it drops
/// those last that were just used. Safe for many readers; a check that races an eviction may stay trusted.
/// </summary>
/// <param name="createdMs">When the segment was made or opened.</param>
/// <param name="soundFrom">What lies at or beyond it was appended or checked since.</param>
public sealed class VerifiedBytes(long createdMs, int soundFrom)
{
    public const int TrustMs = 10_000;

    /// <summary>A block counts as checked when all batches that begin in it are.</summary>
    public const int BlockBytes = 64 * 1024;

    private const int BlocksPerWord = 32;
    private const int TickMs = 100;

    // A time and a bit for each of 32 blocks. They are forgotten together.
    private long[] _words = [];

    // A time and a position: what lies at or beyond the position was appended or checked after that time.
    private long _olderMark = Stamp(createdMs, (uint)soundFrom);
    private long _newerMark = Stamp(createdMs, (uint)soundFrom);
    private int _uncachedBelow;
    private int _evictedEnd;
    private int _checkedInMemoryEnd;

    /// <summary>The bytes below it are not expected in the page cache.</summary>
    public int UncachedBelow => Volatile.Read(ref _uncachedBelow);

    /// <summary>From where on the bytes of the newest segment are fresh. Readers note its size here, so that appends
    /// need not note their time.</summary>
    public int FreshFrom(int sizeInBytes, long nowMs)
    {
        var newer = Volatile.Read(ref _newerMark);
        if (!IsWithin(newer, nowMs, TrustMs / 2))
        {
            Volatile.Write(ref _olderMark, newer);
            Volatile.Write(ref _newerMark, Stamp(nowMs, (uint)sizeInBytes));
        }

        var older = Volatile.Read(ref _olderMark);
        var mark = IsWithin(older, nowMs, TrustMs) ? older : Volatile.Read(ref _newerMark);
        return Math.Max((int)mark, Volatile.Read(ref _uncachedBelow));
    }

    /// <summary>The start of the first block of a range that is not checked; null when all are.</summary>
    public int? FindUnchecked(int start, int end, long nowMs)
    {
        var words = Volatile.Read(ref _words);
        for (var block = start / BlockBytes; start < end && block <= (end - 1) / BlockBytes; block++)
        {
            var word = block / BlocksPerWord < words.Length ? Volatile.Read(ref words[block / BlocksPerWord]) : 0;
            if ((word & BitOf(block)) == 0 || !IsWithin(word, nowMs, TrustMs))
            {
                return block * BlockBytes;
            }
        }

        return null;
    }

    /// <summary>All batches that begin in a range were checked.</summary>
    /// <param name="start">The start of a block.</param>
    /// <param name="end">A block that reaches beyond it is left out.</param>
    /// <param name="sizeInBytes">The segment's size, to make room once.</param>
    /// <param name="nowMs">The time.</param>
    public void Add(int start, long end, int sizeInBytes, long nowMs)
    {
        var words = Volatile.Read(ref _words);
        var wordsCount = sizeInBytes / BlockBytes / BlocksPerWord + 1;
        if (words.Length < wordsCount)
        {
            Array.Resize(ref words, Math.Max(wordsCount, 2 * words.Length));
            Volatile.Write(ref _words, words);
        }

        for (var block = start / BlockBytes; block < end / BlockBytes; block++)
        {
            ref var word = ref words[block / BlocksPerWord];
            var seen = Volatile.Read(ref word);
            Volatile.Write(ref word, (IsWithin(seen, nowMs, TrustMs) ? seen : Stamp(nowMs, 0)) | BitOf(block));
        }
    }

    /// <summary>All batches from a position to the end of the newest segment were checked, and so are cached.</summary>
    public void AddTail(int start, long nowMs)
    {
        Volatile.Write(ref _olderMark, Stamp(nowMs, (uint)start));
        Volatile.Write(ref _uncachedBelow, Math.Min(_uncachedBelow, start));
    }

    /// <summary>The bytes below a position are not in the page cache: a read gets them from the disk.</summary>
    public void NoteUncached(int end)
    {
        var words = Volatile.Read(ref _words);
        var first = Math.Min(_uncachedBelow / BlockBytes / BlocksPerWord, words.Length);
        var count = Math.Min(end / BlockBytes / BlocksPerWord + 1, words.Length) - first;
        Array.Clear(words, first, Math.Max(count, 0));
        Volatile.Write(ref _uncachedBelow, Math.Max(_uncachedBelow, end));
    }

    /// <summary>A check has read the tail cache up to a position, which says nothing of the file.</summary>
    public void NoteCheckedInMemory(int end)
    {
        for (var seen = 0; seen < end;)
        {
            seen = Interlocked.CompareExchange(ref _checkedInMemoryEnd, end, seen);
        }
    }

    /// <summary>The tail cache has let go of bytes. Only a new position ends any trust.</summary>
    /// <param name="evictedEnd">Where they end.</param>
    /// <param name="uncachedEnd">Where those end that the page cache never got.</param>
    public void NoteEvicted(int evictedEnd, int uncachedEnd)
    {
        var end = Math.Max(uncachedEnd, Math.Min(evictedEnd, Volatile.Read(ref _checkedInMemoryEnd)));
        if (end > Volatile.Read(ref _evictedEnd))
        {
            NoteUncached(end);
            Volatile.Write(ref _evictedEnd, end);
        }
    }

    /// <summary>Something is wrong in the segment: all that it has now is checked again.</summary>
    public void Forget(int sizeInBytes)
    {
        Array.Clear(Volatile.Read(ref _words));
        Volatile.Write(ref _olderMark, (uint)sizeInBytes);
        Volatile.Write(ref _newerMark, (uint)sizeInBytes);
    }

    private static long BitOf(int block) => 1L << (block % BlocksPerWord);

    private static long Stamp(long nowMs, uint value) => (nowMs / TickMs << 32) | value;

    // A clock that was put back ends all trust.
    private static bool IsWithin(long stamped, long nowMs, int spanMs) =>
        (uint)(nowMs / TickMs - (stamped >> 32)) < spanMs / TickMs;
}
