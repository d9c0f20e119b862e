using System.Buffers;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>Checks the CRC of batches in a file, piece by piece through one pooled buffer.</summary>
internal readonly ref struct BatchCrc : IDisposable
{
    private const int BufferBytes = 128 * 1024;
    private const int SectorBytes = 512;

    private readonly IReadableFile _file;
    private readonly byte[] _buffer;

    public BatchCrc(IReadableFile file)
    {
        _file = file;
        _buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
    }

    public bool IsValid(in RecordBatchHeader header, long position)
    {
        long from = position + RecordBatchHeader.AttributesOffset;
        long left = header.TotalSizeInBytes - RecordBatchHeader.AttributesOffset;
        uint crc = 0;
        while (left > 0)
        {
            int read = _file.Read(from, _buffer.AsSpan(0, (int)Math.Min(left, _buffer.Length)));
            if (read == 0)
                return false;
            crc = Crc32C.Append(crc, _buffer.AsSpan(0, read));
            from += read;
            left -= read;
        }
        return crc == header.Crc;
    }

    /// <summary>
    /// Whether a wrong CRC is due to one flipped bit that leaves the offsets right. A torn write leaves zeros instead.
    /// </summary>
    public bool HasFlippedBit(in RecordBatchHeader header, long position)
    {
        if (header.TotalSizeInBytes > FlippedBit.CoveredBytesMax)
        {
            return false;
        }

        var found = new byte[header.TotalSizeInBytes];
        _file.Read(position, found);
        var (repaired, crc) = (found.ToArray(), header.Crc);
        if (!FlippedBit.TryRepair(repaired.AsSpan(RecordBatchHeader.AttributesOffset), ref crc)
            || new RecordBatchView(repaired).Header.LastOffsetDelta != header.LastOffsetDelta)
        {
            return false;
        }

        // The zeros may differ from the records in one bit, or make the CRC of a large batch point at one by chance.
        RecordBatchHeader.WriteCrc(repaired, crc);
        var flipped = found.AsSpan().CommonPrefixLength(repaired);
        return found.AsSpan(flipped).ContainsAnyExcept((byte)0) && found.AsSpan().IndexOf(new byte[SectorBytes]) < 0;
    }

    /// <summary>
    /// The offset after a batch that is whole but for one bit of its base offset, length or magic; 0 for other bytes.
    /// </summary>
    public long FindEndOfFlippedHeader(long position, long end, long baseOffset)
    {
        Span<byte> bytes = stackalloc byte[RecordBatchHeader.SizeInBytes];
        if (_file.Read(position, bytes) < bytes.Length)
        {
            return 0;
        }

        // Zeros at its start may be a sector that was never written.
        for (var bit = 8 * bytes.IndexOfAnyExcept((byte)0); bit is >= 0 and < 8 * RecordBatchHeader.CrcOffset; bit++)
        {
            if (bit / 8 is >= RecordBatchHeader.PartitionLeaderEpochOffset and < RecordBatchHeader.MagicOffset)
            {
                continue;
            }

            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
            if (RecordBatchHeader.TryRead(bytes, out var header)
                && header.BaseOffset == baseOffset
                && BatchScanner.IsPlausible(header)
                && header.TotalSizeInBytes <= Math.Min(end - position, FlippedBit.CoveredBytesMax)
                && IsValid(header, position))
            {
                return header.NextOffset;
            }

            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
        }

        return 0;
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(_buffer);
}
