using System.Buffers;
using System.Numerics;
using FastLog.Storage.Flushing;

namespace FastLog.Storage;

/// <summary>
/// Gathers entries for one half of the commit journal and writes them as whole blocks, past the page cache. A block
/// that was begun, as the first of a half is, is written with what it held. Nothing outside the half is touched.
/// </summary>
/// <param name="file">The journal's file.</param>
/// <param name="halfBytes">The size of a half.</param>
internal sealed class JournalWriter(IFile file, int halfBytes)
{
    private const int BlockBytes = IFile.BlockBytes;

    // Each write of a round queues behind the segments that catch up, so even a large round should need only one.
    private const int BuffersPerHalf = 32;
    private const int BufferBytesMax = 8 * 1024 * 1024;

    private Memory<byte> _buffer;
    private long _bufferPosition;
    private int _filled;
    private long _halfEnd;

    /// <summary>Where in the file the next entry goes.</summary>
    public long Position => _bufferPosition + _filled;

    // For the rest of the last block, the trailer and the zeros behind it.
    private static int SpareBytes =>
        BlockBytes + JournalReceipt.SizeOf(JournalReceipt.LinesMax) + RoundPlace.ZerosAheadBytes;

    /// <summary>Goes to a position in a half, behind which nothing counts.</summary>
    /// <param name="halfStart">Where the half starts.</param>
    /// <param name="halfEnd">Where it ends.</param>
    /// <param name="position">Where the entries begin.</param>
    /// <param name="sizeInBytes">How many bytes of entries will follow. The buffer grows with the rounds.</param>
    public void Begin(long halfStart, long halfEnd, long position, long sizeInBytes)
    {
        var bytesMax = Math.Clamp(halfBytes / BuffersPerHalf, AlignedMemory.HugePageBytes, BufferBytesMax);
        var neededBytes = (uint)Math.Min(sizeInBytes + SpareBytes + (4 * BlockBytes), bytesMax);
        var wantedBytes = Math.Min((int)BitOperations.RoundUpToPowerOf2(neededBytes), bytesMax);
        _buffer = _buffer.Length >= wantedBytes ? _buffer : AlignedMemory.Allocate(wantedBytes);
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
