using System.Buffers;
using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Storage.Gathering;

/// <summary>
/// The end of a file in memory: the bytes that are not written yet, and before them those that readers may still want.
/// Chunks lie at multiples of their size in the file, so whole blocks of the file are whole blocks of memory.
/// <para>Concurrency: one thread adds, one writes the bytes out, and any number read or evict, side by side.</para>
/// </summary>
public sealed class CachedTail(TailCache cache)
{
    private const int ChunkBytes = TailCache.ChunkBytes;

    private readonly Lock _lock = new();
    private readonly List<Chunk> _chunks = [];

    // The chunks before it were given back. They leave the list in bulk, because a long lookback has thousands.
    private int _first;

    // The chunks from here on are open.
    private int _sealedEnd;

    // From the start of this range on, all chunks are of the ring. Its end is that of the last append that asked so.
    private (long Start, long End) _lookback;
    private long _start;
    private long _writtenEnd;
    private long _end;
    private long _evictedEnd;
    private int _clearsCount;

    // The chunk of the end, until the tail is closed or cleared. It can be evicted meanwhile only once it is full.
    private volatile Chunk? _open;
    private bool _hasEnded;

    /// <summary>The range that is only here; empty when the file has all.</summary>
    public (long Start, long End) Unwritten
    {
        get
        {
            lock (_lock)
            {
                return (_writtenEnd, Volatile.Read(ref _end));
            }
        }
    }

    /// <summary>The position of the first byte that is here; the largest number when there is none.</summary>
    public long Start
    {
        get
        {
            // Every read asks, so this takes no lock. The file has all bytes before any start that was ever set.
            var (end, start) = (Volatile.Read(ref _end), Volatile.Read(ref _start));
            return start < end ? start : long.MaxValue;
        }
    }

    /// <summary>Whether it holds on to its last chunk, for the next append.</summary>
    public bool IsOpen => _open is not null;

    /// <summary>Where the bytes end that were here and are gone.</summary>
    public long EvictedEnd => Volatile.Read(ref _evictedEnd);

    /// <summary>Whether some bytes here are lookback. Chunks leave in their order, so all later ones stay as long.
    /// </summary>
    public bool HasLookback => Volatile.Read(ref _lookback.End) > Volatile.Read(ref _start);

    /// <summary>Copies bytes to the file's end; false when the cache has no room for them.</summary>
    /// <param name="position">The file's end.</param>
    /// <param name="head">The first of the bytes.</param>
    /// <param name="payload">The others.</param>
    /// <param name="isLookback">Whether they will bypass the page cache, and are to stay while there is room.</param>
    public bool TryAdd(
        long position, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload, bool isLookback = false)
    {
        var end = position + head.Length + payload.Length;
        var chunk = FindOpenChunk(position, end, isLookback &= cache.HasLookback);
        while (chunk is null && (chunk = TryCover(position, end, isLookback, out var lack)) is null)
        {
            if (!cache.TryMakeRoom(lack.Count, lack.IsLookback))
            {
                return false;
            }
        }

        // Nobody else looks behind the end, or takes the chunks there away.
        Copy(head, ref chunk, ref position);
        if (payload.IsSingleSegment)
        {
            Copy(payload.FirstSpan, ref chunk, ref position);
        }
        else
        {
            foreach (var part in payload)
            {
                Copy(part.Span, ref chunk, ref position);
            }
        }

        Volatile.Write(ref _end, end);

        return true;
    }

    /// <summary>Copies what is here of a range to its place in the destination.</summary>
    /// <returns>How many bytes at the range's start are not here but in the file, and how many were copied.</returns>
    public (int InFileBytes, int CopiedBytes) CopyTo(long position, Span<byte> destination)
    {
        while (true)
        {
            // Any of these may be out of date. The copy counts only if no chunk was given back meanwhile.
            var clearsCount = Volatile.Read(ref _clearsCount);
            var (tailEnd, tailStart) = (Volatile.Read(ref _end), Volatile.Read(ref _start));
            var inFileBytes = tailStart >= tailEnd ? destination.Length
                : (int)Math.Clamp(tailStart - position, 0, destination.Length);
            var (start, end) = (position + inFileBytes, Math.Min(tailEnd, position + destination.Length));
            if (start >= end)
            {
                return (inFileBytes, 0);
            }

            var first = FindChunk(start, clearsCount);
            var copy = destination.Slice(inFileBytes, (int)(end - start));
            CopyFrom(first, (int)(start % ChunkBytes), copy);
            Volatile.ReadBarrier();
            var lostEnd = FindLostEnd(first, start, end);
            Volatile.ReadBarrier();
            if (lostEnd == 0 && StillHas(start, clearsCount))
            {
                return (inFileBytes, copy.Length);
            }

            lock (_lock)
            {
                if (StillHas(start, clearsCount))
                {
                    Evict(lostEnd);
                }
            }

            // The chunks may have held another log's bytes by then, or zeros.
            copy.Clear();
        }
    }

    /// <summary>For the one who writes out: valid until <see cref="MarkWritten"/>.</summary>
    public ReadOnlySequence<byte> Slice(long start, long end)
    {
        lock (_lock)
        {
            if (start >= end)
            {
                return ReadOnlySequence<byte>.Empty;
            }

            var (first, last) = (ChunkAt(start), ChunkAt(end - 1));
            return new(first, (int)(start - first.RunningIndex), last, (int)(end - last.RunningIndex));
        }
    }

    /// <summary>For the one who writes out: reads back what the first chunk lacks from a position on.</summary>
    /// <exception cref="DiskException">The file does not have it.</exception>
    public void ReachBackTo(long position, IReadableFile file)
    {
        Span<byte> lacking;
        lock (_lock)
        {
            if (position >= _start)
            {
                return;
            }

            lacking = _chunks[_first].Bytes.Span.Slice((int)(position % ChunkBytes), (int)(_start - position));
        }

        if (file.Read(position, lacking) < lacking.Length)
        {
            throw new DiskException("pread", file.Path, DiskException.InputOutputError);
        }

        lock (_lock)
        {
            _start = position;
        }
    }

    /// <summary>The file has all before a position.</summary>
    /// <param name="end">The position.</param>
    /// <param name="isKept">Whether the bytes stay for readers.</param>
    /// <param name="hasEnded">No append is under way or expected, so the last chunk may go too.</param>
    public void MarkWritten(long end, bool isKept, bool hasEnded = false)
    {
        lock (_lock)
        {
            var freesChunk = hasEnded || end / ChunkBytes > _writtenEnd / ChunkBytes;
            (_writtenEnd, _hasEnded) = (end, hasEnded);
            SetOpen(hasEnded ? null : _open);
            if (!isKept && !HasLookback)
            {
                Evict(end);
            }
            else if (freesChunk)
            {
                var sealedEnd = Math.Max(_sealedEnd, hasEnded && end == _end ? _chunks.Count : IndexAt(end));
                cache.Seal(CollectionsMarshal.AsSpan(_chunks)[_sealedEnd..sealedEnd], this, end);
                _sealedEnd = sealedEnd;
            }
        }
    }

    /// <summary>Lets the last chunk go like the others, if the file has all of it. No append is under way.</summary>
    public void Close(bool isKept)
    {
        lock (_lock)
        {
            if (!_hasEnded && (IsOpen || _chunks.Count > 0) && _writtenEnd == _end)
            {
                MarkWritten(_end, isKept, hasEnded: true);
            }
        }
    }

    /// <summary>Gives back the chunks before a position, as far as the file has them.</summary>
    public void Evict(long end = long.MaxValue)
    {
        lock (_lock)
        {
            if (_hasEnded && end >= _end)
            {
                Clear();
            }
            else if (Math.Min(end, _writtenEnd) / ChunkBytes * ChunkBytes is var start && start > _start)
            {
                // Readers learn of it before another log can get the chunks.
                Volatile.Write(ref _evictedEnd, start);
                Interlocked.Exchange(ref _start, start);
                GiveBack((int)((start - _chunks[_first].RunningIndex) / ChunkBytes));
            }
        }
    }

    /// <summary>The same, but only before the lookback, which its ring evicts.</summary>
    public void EvictUnlessLookback(long end)
    {
        lock (_lock)
        {
            Evict(HasLookback ? Math.Min(end, _lookback.Start) : end);
        }
    }

    /// <summary>Gives all back, written or not. Nobody adds or writes out meanwhile.</summary>
    /// <param name="lengthMax">Where the file is cut, if it is.</param>
    public void Clear(long lengthMax = long.MaxValue)
    {
        lock (_lock)
        {
            // First, or a reader without the lock could take the open chunk for bytes before the old start.
            SetOpen(null);
            var end = Math.Min(_end, lengthMax);
            Volatile.Write(ref _evictedEnd, end);
            Volatile.Write(ref _end, end);
            Volatile.Write(ref _start, end);
            Interlocked.Increment(ref _clearsCount);
            (_writtenEnd, _lookback) = (end, default);
            GiveBack(_chunks.Count - _first);
        }
    }

    private static void Copy(ReadOnlySpan<byte> bytes, ref Chunk chunk, ref long position)
    {
        while (!bytes.IsEmpty)
        {
            if (position == chunk.RunningIndex + ChunkBytes)
            {
                chunk = chunk.Following!;
            }

            var space = chunk.Bytes.Span[(int)(position - chunk.RunningIndex)..];
            var count = Math.Min(space.Length, bytes.Length);
            bytes[..count].CopyTo(space);
            bytes = bytes[count..];
            position += count;
        }
    }

    // The chain ends early only if its chunks were lent again.
    private static void CopyFrom(Chunk? chunk, int offset, Span<byte> destination)
    {
        for (; chunk is not null && !destination.IsEmpty; (chunk, offset) = (chunk.Following, 0))
        {
            var bytes = chunk.Bytes.Span.Slice(offset, Math.Min(ChunkBytes - offset, destination.Length));
            bytes.CopyTo(destination);
            destination = destination[bytes.Length..];
        }
    }

    /// <returns>The end of the last chunk that has lost a block of the range; 0 for none.</returns>
    private static long FindLostEnd(Chunk? chunk, long start, long end)
    {
        var lostEnd = 0L;

        // Without the lock, the chunks may be another log's by now. The caller then drops the answer.
        var position = start - (start % ChunkBytes);
        for (; position < end && chunk is not null; (chunk, position) = (chunk.Following, position + ChunkBytes))
        {
            lostEnd = chunk.HasLost(start - position, end - position) ? position + ChunkBytes : lostEnd;
        }

        return lostEnd;
    }

    private bool StillHas(long position, int clearsCount) =>
        Volatile.Read(ref _start) <= position && Volatile.Read(ref _clearsCount) == clearsCount;

    // Most readers want the newest bytes, and take no lock for those.
    private Chunk? FindChunk(long position, int clearsCount)
    {
        if (_open is { } open && open.RunningIndex == position - (position % ChunkBytes))
        {
            return open;
        }

        lock (_lock)
        {
            return StillHas(position, clearsCount) ? ChunkAt(position) : null;
        }
    }

    // Most small appends fit into the open chunk, and take no lock.
    private Chunk? FindOpenChunk(long start, long end, bool isLookback)
    {
        var isWithinChunk = start % ChunkBytes != 0 && (end - 1) / ChunkBytes == start / ChunkBytes;
        if (_open is not { } open || start != _end || !isWithinChunk || (isLookback && !HasLookback))
        {
            return null;
        }

        if (isLookback)
        {
            Volatile.Write(ref _lookback.End, end);
        }

        return open;
    }

    private void SetOpen(Chunk? chunk)
    {
        if (IsOpen != (chunk is not null))
        {
            cache.CountOpenTails(IsOpen ? -1 : 1);
        }

        _open = chunk;
    }

    // Gives the chunk in which the range starts.
    private Chunk? TryCover(long start, long end, bool isLookback, out (int Count, bool IsLookback) lack)
    {
        lock (_lock)
        {
            ReopenLast();
            var before = _chunks.Count;
            var position = before > 0 ? _chunks[^1].RunningIndex + ChunkBytes : start - (start % ChunkBytes);
            Invariant.Check((before == 0 || start == _end) && end > start, "a tail has no gap");
            lack = ((int)((end - position + ChunkBytes - 1) / ChunkBytes), isLookback || HasLookback);
            if (end > position && !cache.TryLend(lack.Count, lack.IsLookback, this, _chunks))
            {
                return null;
            }

            if (before == 0)
            {
                // In this order, a reader without the lock never sees a range that the tail lacks.
                Volatile.Write(ref _end, Math.Min(_end, start));
                Volatile.Write(ref _start, start);
                Volatile.Write(ref _end, _writtenEnd = start);
            }

            if (isLookback)
            {
                _lookback = (HasLookback ? _lookback.Start : position, end);
            }

            for (var i = before; i < _chunks.Count; i++, position += ChunkBytes)
            {
                _chunks[i].PlaceAt(position, i > 0 ? _chunks[i - 1] : null);
            }

            SetOpen(_chunks[^1]);
            return ChunkAt(start);
        }
    }

    // A direct write takes its first block from memory, so zeros in the last chunk would overwrite records in the file.
    private void ReopenLast()
    {
        if (_chunks.Count > 0 && _sealedEnd == _chunks.Count && _end % ChunkBytes != 0)
        {
            var last = _chunks[--_sealedEnd];
            cache.Reopen(last);
            if (last.HasLost(_start - last.RunningIndex, _end - last.RunningIndex))
            {
                Clear();
            }
            else
            {
                last.ForgetBlocks();
            }
        }

        _hasEnded = false;
    }

    // The first chunk is that of the start.
    private int IndexAt(long position) => _first + (int)((position / ChunkBytes) - (_start / ChunkBytes));

    private Chunk ChunkAt(long position) => _chunks[IndexAt(position)];

    private void GiveBack(int count)
    {
        if (count > 0)
        {
            cache.Return(CollectionsMarshal.AsSpan(_chunks).Slice(_first, count));
            _first += count;
            _sealedEnd = Math.Max(_sealedEnd, _first);
        }

        if (_first > _chunks.Count / 2)
        {
            _chunks.RemoveRange(0, _first);
            (_first, _sealedEnd) = (0, _sealedEnd - _first);
        }
    }
}
