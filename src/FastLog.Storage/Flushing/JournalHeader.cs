using System.Buffers.Binary;
using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// The first block of the commit journal: which generation of entries counts, and how long each of the two halves is.
/// It has two places, a sector each. A new generation goes to one, and is copied to the other once its first entry is
/// synced. So a crash leaves one of them whole, and damage to one does not bring an old generation back.
/// </summary>
internal readonly record struct JournalHeader(long Generation, int HalfBytes)
{
    /// <summary>Where the first half starts.</summary>
    public const int BlockBytes = 4096;

    /// <summary>Where the block holds a recent <see cref="JournalReceipt"/>, far from the newest entries.</summary>
    public const int ReceiptPosition = 2 * SectorBytes;

    /// <summary>How much of each half is reserved when the file is made.</summary>
    public const int ReservedHalfBytes = 32 * 1024 * 1024;

    private const ulong Magic = 0x464C47434A524E4C;
    private const int SizeBytes = 24;
    private const int SectorBytes = 512;
    private const long RandomGenerationMin = 1L << 32;

    /// <summary>The length of a new file. Larger halves take their space as they are used.</summary>
    public long FirstLength => BlockBytes + (HalfBytes > ReservedHalfBytes ? ReservedHalfBytes : 2L * HalfBytes);

    /// <summary>Whether no producer can know the generation, so that no record can pass for an entry.</summary>
    public bool IsRandom => Generation >= RandomGenerationMin;

    /// <summary>The header of the next generation. Its step is odd, so it goes to the other place first.</summary>
    public JournalHeader Next() => this with
    {
        Generation = Generation + 1
            + (IsRandom ? 0 : 2 * NodeEnvironment.Current.Random.NextInt64(RandomGenerationMin, 1L << 60)),
    };

    public void Write(IFile file) => WriteAt(file, Generation % 2);

    public void WriteCopy(IFile file) => WriteAt(file, 1 - (Generation % 2));

    /// <summary>The sound headers at the start of a file, the newest first.</summary>
    public static List<JournalHeader> ReadAll(ReadOnlySpan<byte> block)
    {
        List<JournalHeader> headers = [];
        Span<byte> bytes = stackalloc byte[SizeBytes];
        for (var at = 0; at <= SectorBytes && at + SizeBytes <= block.Length; at += SectorBytes)
        {
            block.Slice(at, SizeBytes).CopyTo(bytes);
            var crc = BinaryPrimitives.ReadUInt32BigEndian(bytes[20..]);
            if ((crc == Crc32C.Compute(bytes[..20]) || FlippedBit.TryRepair(bytes[..20], ref crc))
                && BinaryPrimitives.ReadUInt64BigEndian(bytes) == Magic
                && BinaryPrimitives.ReadInt32BigEndian(bytes[16..]) is > 0 and var halfBytes)
            {
                headers.Add(new JournalHeader(BinaryPrimitives.ReadInt64BigEndian(bytes[8..]), halfBytes));
            }
        }

        return [.. headers.OrderByDescending(header => header.Generation)];
    }

    private void WriteAt(IFile file, long sector)
    {
        Span<byte> bytes = stackalloc byte[SizeBytes];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, Magic);
        BinaryPrimitives.WriteInt64BigEndian(bytes[8..], Generation);
        BinaryPrimitives.WriteInt32BigEndian(bytes[16..], HalfBytes);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[20..], Crc32C.Compute(bytes[..20]));
        file.Write(sector * SectorBytes, bytes);
    }
}
