using System.Buffers;
using System.Runtime.InteropServices;
using FastLog.Records;
using Chunk = FastLog.Storage.Gathering.AppendBuffer.Chunk;

namespace FastLog.Storage.Gathering;

/// <summary>
/// The end of a file in memory: the bytes that are not written yet, and before them what is left of their first chunk.
/// Chunks lie at multiples of their size in the file, so whole blocks of the file are whole blocks of memory.
/// <para>Concurrency: one thread adds, one writes the bytes out, and any number read, all side by side.</para>
/// </summary>
internal sealed class GatheredBytes(AppendBuffer buffer)
{
    private const int ChunkBytes = AppendBuffer.ChunkBytes;

    private readonly Lock _lock = new();
    private readonly List<Chunk> _chunks = [];
    private long _start;
    private long _writtenEnd;
    private long _end;

    /// <summary>The range that is only here; empty when the file has all.</summary>
    public (long Start, long End) Unwritten
    {
        get
        {
            lock (_lock)
            {
                return (_writtenEnd, _end);
            }
        }
    }

    /// <summary>For the one who writes out: the position of the first byte that is here.</summary>
    public long Start => Volatile.Read(ref _start);

    /// <summary>Copies bytes to the file's end; false when the buffer has no room for them.</summary>
    public bool TryAdd(long position, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> payload)
    {
        var end = position + head.Length + payload.Length;
        Chunk? chunk;
        lock (_lock)
        {
            if (_chunks.Count == 0)
            {
                _start = _writtenEnd = _end = position;
            }

            Invariant.Check(position == _end && end > position, "gathered bytes have no gap");
            if (!TryCover(end))
            {
                return false;
            }

            chunk = ChunkAt(position);
        }

        // Nobody else looks behind the end, or takes the chunks there away.
        Copy(head, ref chunk, ref position);
        foreach (var part in payload)
        {
            Copy(part.Span, ref chunk, ref position);
        }

        lock (_lock)
        {
            _end = end;
        }

        return true;
    }

    /// <summary>Copies what is here of a range to its place in the destination.</summary>
    /// <returns>How many bytes at the range's start are not here but in the file, and how many were copied.</returns>
    public (int InFileBytes, int CopiedBytes) CopyTo(long position, Span<byte> destination)
    {
        lock (_lock)
        {
            if (_start == _end)
            {
                return (destination.Length, 0);
            }

            var inFileBytes = (int)Math.Clamp(_start - position, 0, destination.Length);
            var (start, end) = (position + inFileBytes, Math.Min(_end, position + destination.Length));
            if (start >= end)
            {
                return (inFileBytes, 0);
            }

            SliceLocked(start, end).CopyTo(destination[inFileBytes..]);
            return (inFileBytes, (int)(end - start));
        }
    }

    /// <summary>For the one who writes out: valid until <see cref="MarkWritten"/>.</summary>
    public ReadOnlySequence<byte> Slice(long start, long end)
    {
        lock (_lock)
        {
            return start < end ? SliceLocked(start, end) : ReadOnlySequence<byte>.Empty;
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

            lacking = _chunks[0].Bytes.Span.Slice((int)(position % ChunkBytes), (int)(_start - position));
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

    /// <summary>The file has all before a position. The chunks before it go back to the buffer.</summary>
    public void MarkWritten(long end)
    {
        lock (_lock)
        {
            GiveBack((int)((end - _chunks[0].RunningIndex) / ChunkBytes));
            (_start, _writtenEnd) = (Math.Max(_start, end - (end % ChunkBytes)), end);
        }
    }

    /// <summary>Gives all back, written or not. Nobody adds or writes out meanwhile.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            GiveBack(_chunks.Count);
            _start = _writtenEnd = _end;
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

    private bool TryCover(long end)
    {
        var before = _chunks.Count;
        var position = before > 0 ? _chunks[^1].RunningIndex + ChunkBytes : _end - (_end % ChunkBytes);
        if (end > position && !buffer.TryLend((int)((end - position + ChunkBytes - 1) / ChunkBytes), _chunks))
        {
            return false;
        }

        for (var i = before; i < _chunks.Count; i++, position += ChunkBytes)
        {
            _chunks[i].PlaceAt(position, i > 0 ? _chunks[i - 1] : null);
        }

        return true;
    }

    private Chunk ChunkAt(long position) => _chunks[(int)((position - _chunks[0].RunningIndex) / ChunkBytes)];

    private ReadOnlySequence<byte> SliceLocked(long start, long end)
    {
        var (first, last) = (ChunkAt(start), ChunkAt(end - 1));
        return new(first, (int)(start - first.RunningIndex), last, (int)(end - last.RunningIndex));
    }

    private void GiveBack(int count)
    {
        if (count > 0)
        {
            buffer.Return(CollectionsMarshal.AsSpan(_chunks)[..count]);
            _chunks.RemoveRange(0, count);
        }
    }
}
