using System.Buffers.Binary;

namespace FastLog.Storage;

/// <summary>
/// What the journal says about its own entries: which of them must exist, and what some of them were about. It goes by
/// sequence numbers alone, so it is true wherever it lies, and however many rounds are in flight.
/// <code>first listed sequence 8 | file length 8 | lines</code>
/// That is the entry's data. Its segment base and position hold the first two parameters.
/// </summary>
/// <param name="ObsoleteSequence">The entries up to this one are not needed: their segments are synced.</param>
/// <param name="UnsyncedSequence">The entries before this one were synced, so no crash can have torn them.</param>
/// <param name="FirstListedSequence">The entry of the first line. The others follow without a gap.</param>
/// <param name="FileLength">The file is at least so long.</param>
internal readonly record struct JournalReceipt(
    long ObsoleteSequence, long UnsyncedSequence, long FirstListedSequence, long FileLength)
{
    public const int LinesMax = 3000;

    private const int FixedBytes = 16;

    /// <summary>How many lines a receipt that was read has.</summary>
    public int LinesCount { get; private init; }

    public static int SizeOf(int linesCount) => JournalEntry.SizeOf(0, DataBytesOf(linesCount));

    /// <summary>Reads a receipt, and adds its lines by their sequences; null for an entry that has none.</summary>
    public static JournalReceipt? Read(
        in JournalEntry entry, ReadOnlySpan<byte> data, Dictionary<long, ReceiptLine> lines)
    {
        if (entry.Kind is not (JournalEntryKind.Receipt or JournalEntryKind.Start) || data.Length < FixedBytes)
        {
            return null;
        }

        var first = BinaryPrimitives.ReadInt64BigEndian(data);
        var linesCount = (data.Length - FixedBytes) / ReceiptLine.SizeInBytes;
        for (var i = 0; i < linesCount; i++)
        {
            lines[first + i] = ReceiptLine.Read(data[DataBytesOf(i)..]);
        }

        return new(entry.SegmentBaseOffset, entry.Position, first, BinaryPrimitives.ReadInt64BigEndian(data[8..]))
        {
            LinesCount = linesCount,
        };
    }

    /// <summary>Fills the space of an entry.</summary>
    public void Write(
        Span<byte> entry, long generation, long sequence, JournalEntryKind kind, ReadOnlySpan<ReceiptLine> lines)
    {
        var head = new JournalEntry(generation, sequence, kind, Guid.Empty, ObsoleteSequence, UnsyncedSequence);
        var data = head.Begin(entry, "", DataBytesOf(lines.Length));
        BinaryPrimitives.WriteInt64BigEndian(data, FirstListedSequence);
        BinaryPrimitives.WriteInt64BigEndian(data[8..], FileLength);
        for (var i = 0; i < lines.Length; i++)
        {
            lines[i].Write(data[DataBytesOf(i)..]);
        }

        JournalEntry.Complete(entry);
    }

    private static int DataBytesOf(int linesCount) => FixedBytes + (linesCount * ReceiptLine.SizeInBytes);
}
