using System.Buffers.Binary;
using System.Numerics;
using System.Text;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>What an entry of the commit journal says.</summary>
internal enum JournalEntryKind : byte
{
    /// <summary>These bytes belong at this place of the log's newest segment.</summary>
    Data = 1,

    /// <summary>Whatever was said of this log before holds no more: it was cut, and all it kept is synced.</summary>
    Forget = 2,

    /// <summary>A half begins here, and was synced before it goes on: what it held before is void as a whole.</summary>
    Start = 3,

    /// <summary>A <see cref="JournalReceipt"/>. It names no log, so earlier releases skip it.</summary>
    Receipt = 4,

    /// <summary>Fills the last block of a round. Earlier releases skip it too, and would stop at bare zeros.</summary>
    Padding = 5,
}

/// <summary>
/// One entry: which log, where in its newest segment, and the bytes. Sequence and generation tell entries of this round
/// of the file from what an earlier one left behind; the CRC tells whole ones from torn ones.
/// <code>magic 4 | crc 4 | generation 8 | sequence 8 | kind 1 | topic id 16 | segment base 8 | position 8 | name 2+n | data 4+n</code>
/// Big-endian; the CRC-32C is of all that follows it.
/// </summary>
internal readonly record struct JournalEntry(
    long Generation,
    long Sequence,
    JournalEntryKind Kind,
    Guid TopicId,
    long SegmentBaseOffset,
    long Position)
{
    public const int NameBytesMax = 255;

    private const uint Magic = 0x464C474A;
    private const int CrcEnd = 8;
    private const int NameAt = 57;
    private const int FixedBytes = NameAt + 2 + 4;

    /// <summary>The bytes that every entry begins with.</summary>
    public static ReadOnlySpan<byte> MagicBytes => "FLGJ"u8;

    /// <summary>The size in bytes of the largest entry.</summary>
    public static int SizeBytesMax => SizeOf(NameBytesMax, CommitJournal.DataBytesMax);

    /// <summary>The size in bytes of an entry.</summary>
    public static int SizeOf(int nameBytes, int dataBytes) => FixedBytes + nameBytes + dataBytes;

    /// <summary>Writes all of an entry but its data and CRC; the data goes into what is given back.</summary>
    public Span<byte> Begin(Span<byte> entry, ReadOnlySpan<char> name, int dataBytes)
    {
        BinaryPrimitives.WriteUInt32BigEndian(entry, Magic);
        BinaryPrimitives.WriteInt64BigEndian(entry[8..], Generation);
        BinaryPrimitives.WriteInt64BigEndian(entry[16..], Sequence);
        entry[24] = (byte)Kind;
        TopicId.TryWriteBytes(entry[25..], bigEndian: true, out _);
        BinaryPrimitives.WriteInt64BigEndian(entry[41..], SegmentBaseOffset);
        BinaryPrimitives.WriteInt64BigEndian(entry[49..], Position);
        int nameBytes = Encoding.UTF8.GetBytes(name, entry[(NameAt + 2)..]);
        BinaryPrimitives.WriteUInt16BigEndian(entry[NameAt..], (ushort)nameBytes);
        BinaryPrimitives.WriteInt32BigEndian(entry[(NameAt + 2 + nameBytes)..], dataBytes);
        return entry.Slice(FixedBytes + nameBytes, dataBytes);
    }

    /// <summary>Seals an entry whose data is in its place.</summary>
    public static void Complete(Span<byte> entry) =>
        BinaryPrimitives.WriteUInt32BigEndian(entry[4..], Crc32C.Compute(entry[CrcEnd..]));

    /// <summary>Reads the entry at the start of the bytes; false when there is no whole one.</summary>
    public static bool TryRead(
        ReadOnlySpan<byte> bytes, out JournalEntry entry, out string name, out ReadOnlySpan<byte> data, out int sizeInBytes)
    {
        entry = default;
        name = "";
        data = default;
        sizeInBytes = ClaimedSizeOf(bytes);
        if (sizeInBytes == 0)
            return false;
        int nameBytes = BinaryPrimitives.ReadUInt16BigEndian(bytes[NameAt..]);
        if (BinaryPrimitives.ReadUInt32BigEndian(bytes[4..]) != Crc32C.Compute(bytes[CrcEnd..sizeInBytes]))
            return false;
        name = Encoding.UTF8.GetString(bytes.Slice(NameAt + 2, nameBytes));
        data = bytes[(FixedBytes + nameBytes)..sizeInBytes];
        entry = new JournalEntry(
            BinaryPrimitives.ReadInt64BigEndian(bytes[8..]),
            BinaryPrimitives.ReadInt64BigEndian(bytes[16..]),
            (JournalEntryKind)bytes[24],
            new Guid(bytes.Slice(25, 16), bigEndian: true),
            BinaryPrimitives.ReadInt64BigEndian(bytes[41..]),
            BinaryPrimitives.ReadInt64BigEndian(bytes[49..]));
        return true;
    }

    /// <summary>The entry that differs from the start of the bytes in one bit; null when there is none.</summary>
    public static byte[]? Correct(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < FixedBytes
            || BitOperations.PopCount(BinaryPrimitives.ReadUInt32BigEndian(bytes) ^ Magic) > 1)
        {
            return null;
        }

        var copy = bytes[..Math.Min(bytes.Length, SizeBytesMax)].ToArray();
        var claimedBytes = ClaimedSizeOf(copy);
        var crc = BinaryPrimitives.ReadUInt32BigEndian(bytes[4..]);
        if (claimedBytes > 0 && FlippedBit.TryRepair(copy.AsSpan(CrcEnd..claimedBytes), ref crc))
        {
            Complete(copy.AsSpan(0, claimedBytes));
            return ClaimedSizeOf(copy) == claimedBytes ? copy[..claimedBytes] : null;
        }

        // The CRC cannot find a bit in the fields that say which bytes it covers.
        for (var bit = 0; bit < 8 * Math.Min(copy.Length, SizeOf(NameBytesMax, 0)); bit++)
        {
            copy[bit / 8] ^= (byte)(1 << (bit % 8));
            if (ClaimedSizeOf(copy) != claimedBytes && TryRead(copy, out _, out _, out _, out var sizeInBytes))
            {
                return copy[..sizeInBytes];
            }

            copy[bit / 8] = bytes[bit / 8];
        }

        return null;
    }

    /// <summary>The size that an entry gives itself; 0 when the bytes cannot begin one.</summary>
    public static int ClaimedSizeOf(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < FixedBytes || !bytes.StartsWith(MagicBytes))
        {
            return 0;
        }

        int nameBytes = BinaryPrimitives.ReadUInt16BigEndian(bytes[NameAt..]);
        if (nameBytes > NameBytesMax || bytes.Length < FixedBytes + nameBytes)
        {
            return 0;
        }

        var dataBytes = BinaryPrimitives.ReadInt32BigEndian(bytes[(NameAt + 2 + nameBytes)..]);
        return dataBytes < 0 || dataBytes > bytes.Length - FixedBytes - nameBytes ? 0 : SizeOf(nameBytes, dataBytes);
    }
}
