using System.Buffers.Binary;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// Tells what a crash may have left of an append from damage to one that may be acknowledged. A device writes a sector
/// whole or not at all, and an append replaces zeros. So a torn one leaves a sector that ends in zeros.
/// </summary>
internal static class TornWrite
{
    private const int SectorBytes = 512;

    // The kernel may write a page while an append is copied into it, so the zeros can begin anywhere.
    private const int ZeroBytesMin = 16;

    /// <summary>Whether a crash can explain wrong bytes that were written over zeros at a position.</summary>
    public static bool Explains(ReadOnlySpan<byte> bytes, long position)
    {
        while (!bytes.IsEmpty)
        {
            var count = Math.Min(bytes.Length, SectorBytes - (int)(position % SectorBytes));
            if (!bytes[Math.Max(0, count - ZeroBytesMin)..count].ContainsAnyExcept((byte)0))
            {
                return true;
            }

            position += count;
            bytes = bytes[count..];
        }

        return false;
    }

    /// <summary>Whether a batch with a wrong CRC was written whole, and still tells its size and offsets.</summary>
    public static bool IsRuledOut(IReadableFile file, in RecordBatchHeader header, long position)
    {
        var end = position + header.TotalSizeInBytes;
        Span<byte> next = stackalloc byte[sizeof(long)];
        next = next[..file.Read(end, next)];
        var endsThere = BinaryPrimitives.TryReadInt64BigEndian(next, out var offset)
            ? offset == header.NextOffset || file.IsZeroFrom(end, end + ZeroBytesMin)
            : next.IsEmpty;
        return endsThere && header.RecordsCount == header.LastOffsetDelta + 1 && !Explains(file, position, end);
    }

    /// <summary>The offset up to which a log was written whole, although a walk ended at a batch that is not sound; 0
    /// when a crash explains that batch.</summary>
    public static long FindWrittenEnd(IReadableFile segment, long sizeInBytes, in SegmentScanResult found)
    {
        var (file, position) = (new SalvagedFile(segment, sizeInBytes), found.SizeInBytes);
        using var crc = new BatchCrc(file);
        var flippedEnd = found.MisplacedEnd > 0
            ? found.MisplacedEnd
            : crc.FindEndOfFlippedHeader(position, sizeInBytes, found.NextOffset);
        if (flippedEnd > 0 || segment.IsZeroFrom(position, sizeInBytes))
        {
            return flippedEnd;
        }

        // Without a batch behind them, the bytes may be the start of one, or a write that the device has refused.
        var next = BatchSearch.Find(file, (int)position, (int)sizeInBytes, found.NextOffset);
        return next < sizeInBytes && (!Explains(file, position, next) || file.HasFailedBetween(position, next))
            ? found.NextOffset + 1
            : 0;
    }

    private static bool Explains(IReadableFile file, long position, long end)
    {
        Span<byte> block = stackalloc byte[IFile.BlockBytes];
        while (position < end)
        {
            var part = block[..(int)Math.Min(end - position, block.Length - (position % block.Length))];
            if (file.Read(position, part) < part.Length || Explains(part, position))
            {
                return true;
            }

            position += part.Length;
        }

        return false;
    }
}
