using System.Buffers;

namespace FastLog.Storage;

/// <summary>
/// Gathers entries for one half of the commit journal and writes them as whole blocks, past the page cache. A block
/// that was begun, as the first of a half is, is written with what it held. Nothing outside the half is touched.
/// </summary>
/// <param name="file">Gives the file as soon as it may be written.</param>
/// <param name="halfBytes">The size of a half.</param>
internal sealed class JournalWriter(Func<IFile> file, int halfBytes)
{
    private const int BlockBytes = IFile.BlockBytes;

    // Each write of a round queues behind the segments that catch up, so even a large round should need only one.
    private const int BuffersPerHalf = 32;
    private const int BufferBytesMax = 8 * 1024 * 1024;
    private const int BufferBytesMin = 1024 * 1024;

    // The first write to a reserved block makes the sync write the file system's own records too. So zeros go ahead
    // of the entries, and one sync in many pays for that. Large rounds would use the zeros up at once.
    private const int ZerosAheadBytes = 128 * 1024;

    // Only a real device gains by huge pages and large writes. No write is larger than a half.
    private readonly Memory<byte> _buffer = AlignedMemory.Allocate(Math.Min(
        halfBytes + ZerosAheadBytes + TrailerBytesMax,
        file().Handle is null
            ? BufferBytesMin
            : Math.Clamp(halfBytes / BuffersPerHalf, AlignedMemory.HugePageBytes, BufferBytesMax)));

    private long _bufferPosition;
    private int _filled;
    private long _halfEnd;
    private long _writtenEnd;
    private long _otherWrittenEnd;
    private bool _holdsLastBlock;

    /// <summary>Where in the file the next entry goes.</summary>
    public long Position => _bufferPosition + _filled;

    private static int TrailerBytesMax => BlockBytes + JournalReceipt.SizeOf(JournalReceipt.LinesMax);

    /// <summary>Goes to a position in a half, behind which nothing counts.</summary>
    public void Begin(long halfStart, long halfEnd, long position)
    {
        var goesOn = _holdsLastBlock && position == Position && halfEnd == _halfEnd;
        _holdsLastBlock = false;
        if (goesOn)
        {
            return;
        }

        if (halfEnd != _halfEnd)
        {
            (_halfEnd, _writtenEnd, _otherWrittenEnd) = (halfEnd, _otherWrittenEnd, _writtenEnd);
        }

        _bufferPosition = Math.Max(halfStart, position - (position % BlockBytes));
        _filled = (int)(position - _bufferPosition);
        if (file().Read(_bufferPosition, _buffer.Span[.._filled]) < _filled)
        {
            throw new DiskException("pread", file().Path, DiskException.InputOutputError);
        }
    }

    /// <summary>Room for an entry, which counts once <see cref="Advance"/> is called.</summary>
    public Span<byte> SpaceFor(int sizeInBytes)
    {
        if (_filled + sizeInBytes > _buffer.Length - ZerosAheadBytes - TrailerBytesMax)
        {
            Write(trailer: default);
        }

        return _buffer.Span.Slice(_filled, sizeInBytes);
    }

    public void Advance(int sizeInBytes) => _filled += sizeInBytes;

    /// <summary>Writes what is gathered; the sync is the caller's.</summary>
    /// <param name="trailer">Goes into the next block if the half has room, until later entries overwrite it.</param>
    public void End(ReadOnlySpan<byte> trailer = default)
    {
        Write(RoundUp(Position, BlockBytes) + trailer.Length <= _halfEnd ? trailer : default);
        _holdsLastBlock = true;
    }

    private static long RoundUp(long position, int unit) => (position + unit - 1) / unit * unit;

    private void Write(ReadOnlySpan<byte> trailer)
    {
        var trailerStart = Math.Min(RoundUp(Position, BlockBytes), _halfEnd);
        var usedEnd = trailerStart + trailer.Length;
        var needsZeros = usedEnd > _writtenEnd && _filled <= ZerosAheadBytes / 4;
        var end = Math.Min(RoundUp(usedEnd, needsZeros ? ZerosAheadBytes : BlockBytes), _halfEnd);
        var blocks = _buffer.Span[..(int)(end - _bufferPosition)];
        blocks[_filled..].Clear();
        trailer.CopyTo(blocks[(int)(trailerStart - _bufferPosition)..]);
        file().WriteDirect(_bufferPosition, ReadOnlySequence<byte>.Empty, blocks);
        _writtenEnd = Math.Max(_writtenEnd, end);

        var keptBytes = (int)Math.Min(_filled, Position % BlockBytes);
        blocks[(_filled - keptBytes).._filled].CopyTo(blocks);
        (_bufferPosition, _filled) = (Position - keptBytes, keptBytes);
    }
}
