using System.Buffers;
using FastLog.Storage.Flushing;

namespace FastLog.Storage;

/// <summary>
/// Gathers entries for one half of the commit journal and writes them as whole blocks, past the page cache. A block
/// that was begun, as the first of a half is, is written with what it held. Nothing outside the half is touched.
/// </summary>
/// <param name="file">The journal's file.</param>
/// <param name="bufferBytes">A round that is larger takes several writes.</param>
internal sealed class JournalWriter(IFile file, int bufferBytes)
{
    private const int BlockBytes = IFile.BlockBytes;

    private readonly Memory<byte> _buffer = AlignedMemory.Allocate(bufferBytes);
    private long _bufferPosition;
    private int _filled;
    private long _halfEnd;

    /// <summary>Where in the file the next entry goes.</summary>
    public long Position => _bufferPosition + _filled;

    // For the rest of the last block, the trailer and the zeros behind it.
    public static int SpareBytes =>
        BlockBytes + JournalReceipt.SizeOf(JournalReceipt.LinesMax) + RoundPlace.ZerosAheadBytes;

    /// <summary>Goes to a position in a half, behind which nothing counts.</summary>
    public void Begin(long halfStart, long halfEnd, long position)
    {
        (_halfEnd, _bufferPosition) = (halfEnd, Math.Max(halfStart, position - (position % BlockBytes)));
        _filled = (int)(position - _bufferPosition);
        if (_filled > 0 && file.Read(_bufferPosition, _buffer.Span[.._filled]) < _filled)
        {
            throw new DiskException("pread", file.Path, DiskException.InputOutputError);
        }
    }

    /// <summary>Room for an entry, which counts once <see cref="Advance"/> is called.</summary>
    public Span<byte> SpaceFor(int sizeInBytes)
    {
        if (_filled + sizeInBytes > _buffer.Length - SpareBytes)
        {
            End(trailer: default, RoundPlace.RoundUp(Position, BlockBytes));
        }

        return _buffer.Span.Slice(_filled, sizeInBytes);
    }

    public void Advance(int sizeInBytes) => _filled += sizeInBytes;

    /// <summary>Writes what is gathered; the sync is the caller's.</summary>
    /// <param name="trailer">Goes into the next block.</param>
    /// <param name="end">Zeros fill the write up to here.</param>
    public void End(ReadOnlySpan<byte> trailer, long end)
    {
        var blocks = _buffer.Span[..(int)(Math.Min(end, _halfEnd) - _bufferPosition)];
        blocks[_filled..].Clear();
        if (!trailer.IsEmpty)
        {
            trailer.CopyTo(blocks[(int)(RoundPlace.RoundUp(Position, BlockBytes) - _bufferPosition)..]);
        }

        file.WriteDirect(_bufferPosition, ReadOnlySequence<byte>.Empty, blocks);
        var keptBytes = (int)Math.Min(_filled, Position % BlockBytes);
        blocks[(_filled - keptBytes).._filled].CopyTo(blocks);
        (_bufferPosition, _filled) = (Position - keptBytes, keptBytes);
    }
}
