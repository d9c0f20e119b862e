using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>What a <see cref="JournalReceipt"/> keeps of one entry; all zeros for an entry that names no log.</summary>
/// <param name="NameCrc">The CRC-32C of the log's name in UTF-16, little-endian.</param>
/// <param name="TopicCrc">The CRC-32C of its topic id.</param>
/// <param name="EndOffset">Where the entry's records end, or <see cref="Forgotten"/>.</param>
/// <param name="Sum">A checksum of the records that is independent of the CRC: it confirms a corrected bit.</param>
internal readonly record struct ReceiptLine(uint NameCrc, uint TopicCrc, long EndOffset, uint Sum)
{
    public const int SizeInBytes = 20;

    /// <summary>The end offset of a <see cref="JournalEntryKind.Forget"/>.</summary>
    public const long Forgotten = -1;

    public static ReceiptLine Of(ReadOnlySpan<char> name, Guid topicId, long endOffset, ReadOnlySpan<byte> data) =>
        new(CrcOf(name), CrcOf(topicId), endOffset, SumOf(data));

    public static uint CrcOf(ReadOnlySpan<char> name) => Crc32C.Compute(MemoryMarshal.AsBytes(name));

    public static uint CrcOf(Guid topicId)
    {
        Span<byte> bytes = stackalloc byte[16];
        topicId.TryWriteBytes(bytes, bigEndian: true, out _);
        return Crc32C.Compute(bytes);
    }

    public static ReceiptLine Read(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadUInt32BigEndian(bytes),
        BinaryPrimitives.ReadUInt32BigEndian(bytes[4..]),
        BinaryPrimitives.ReadInt64BigEndian(bytes[8..]),
        BinaryPrimitives.ReadUInt32BigEndian(bytes[16..]));

    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt32BigEndian(bytes, NameCrc);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[4..], TopicCrc);
        BinaryPrimitives.WriteInt64BigEndian(bytes[8..], EndOffset);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[16..], Sum);
    }

    // The little-endian words of each whole 16 bytes, and then the remaining bytes.
    // The runtime would profile this loop first, which makes it many times slower on a node that has just started.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static uint SumOf(ReadOnlySpan<byte> data)
    {
        var sums = Vector128<uint>.Zero;
        var left = MemoryMarshal.Cast<byte, Vector128<uint>>(data);
        for (; left.Length >= 8; left = left[8..])
        {
            sums += left[0] + left[1] + left[2] + left[3] + left[4] + left[5] + left[6] + left[7];
        }

        foreach (var words in left)
        {
            sums += words;
        }

        var sum = Vector128.Sum(sums);
        foreach (var rest in data[^(data.Length % Vector128<byte>.Count)..])
        {
            sum += rest;
        }

        return sum;
    }
}
