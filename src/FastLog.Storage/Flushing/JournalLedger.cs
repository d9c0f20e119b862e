using System.Runtime.InteropServices;

namespace FastLog.Storage;

/// <summary>
/// Numbers the journal's entries and composes their receipts. Each entry is listed in another block than its own, so a
/// lost block does not take along the knowledge of what it held. At first that is the trailer, a receipt in the block
/// behind the last entry. Later rounds overwrite it, and begin with a receipt for the blocks before their own.
/// </summary>
internal sealed class JournalLedger
{
    // Receipts outside the run of entries have no number.
    private const long NoSequence = 0;

    // The newest entries, which only the trailer lists, and the blocks in which they end.
    private readonly List<ReceiptLine> _lines = [];
    private readonly List<long> _blocks = [];
    private readonly byte[] _receipt = new byte[JournalReceipt.SizeOf(JournalReceipt.LinesMax)];
    private long _unsyncedSequence;

    public long Generation { get; private set; }

    /// <summary>The sequence of the next entry.</summary>
    public long Sequence { get; private set; } = 1;

    /// <summary>The start of the oldest half whose segments are not synced yet.</summary>
    public long ObsoleteSequence { get; set; }

    /// <summary>The synced length of the file, once it has grown.</summary>
    public long FileLength { get; set; }

    /// <summary>The most bytes of receipts that the next round begins with.</summary>
    public int DueBytesMax =>
        JournalReceipt.SizeOf(_lines.Count + 1) + (_lines.Count / JournalReceipt.LinesMax * JournalReceipt.SizeOf(0));

    public void Begin(long generation)
    {
        (Generation, ObsoleteSequence, _unsyncedSequence) = (generation, Sequence, Sequence);
        _lines.Clear();
        _blocks.Clear();
    }

    /// <summary>The head of the next entry.</summary>
    public JournalEntry HeadOf(JournalEntryKind kind, Guid topicId, long segmentBaseOffset = 0, long position = 0) =>
        new(Generation, Sequence, kind, topicId, segmentBaseOffset, position);

    /// <summary>Counts an entry that ends at a position of the file, and returns its sequence.</summary>
    public long Add(in ReceiptLine line, long endPosition)
    {
        _lines.Add(line);
        _blocks.Add((endPosition - 1) / IFile.BlockBytes);
        return Sequence++;
    }

    public void MarkSynced() => _unsyncedSequence = Sequence;

    /// <summary>The entry that starts a half.</summary>
    public ReadOnlySpan<byte> Start() => Compose(JournalEntryKind.Start, Sequence, linesCount: 0);

    /// <summary>The receipt for the header's block.</summary>
    public ReadOnlySpan<byte> Summary() => Compose(JournalEntryKind.Receipt, NoSequence, linesCount: 0);

    /// <summary>The receipt for the block behind the last entry.</summary>
    public ReadOnlySpan<byte> Trailer() =>
        Compose(JournalEntryKind.Receipt, NoSequence, Math.Min(_lines.Count, JournalReceipt.LinesMax));

    /// <summary>Begins a round with the receipts for the entries of other blocks.</summary>
    public void WriteDue(JournalWriter writer)
    {
        var dueCount = CollectionsMarshal.AsSpan(_blocks).LastIndexOfAnyExcept(writer.Position / IFile.BlockBytes) + 1;
        while (dueCount > 0)
        {
            var count = Math.Min(dueCount, JournalReceipt.LinesMax);
            var receipt = Compose(JournalEntryKind.Receipt, Sequence, count);
            receipt.CopyTo(writer.SpaceFor(receipt.Length));
            writer.Advance(receipt.Length);
            _lines.RemoveRange(0, count);
            _blocks.RemoveRange(0, count);
            Add(default, writer.Position);
            dueCount -= count;
        }
    }

    /// <summary>
    /// Ends a round at the border of a block, so that the next one writes no acknowledged record again. Only a half of
    /// a few blocks may lack the room for that and for the trailer.
    /// </summary>
    public void WritePadding(JournalWriter writer, long halfEnd)
    {
        var zerosCount = (int)(-(writer.Position + JournalEntry.SizeOf(0, 0)) & (IFile.BlockBytes - 1));
        var sizeInBytes = JournalEntry.SizeOf(0, zerosCount);
        var trailerBytes = JournalReceipt.SizeOf(Math.Min(_lines.Count + 1, JournalReceipt.LinesMax));
        if (writer.Position + sizeInBytes + trailerBytes <= halfEnd)
        {
            var entry = writer.SpaceFor(sizeInBytes);
            HeadOf(JournalEntryKind.Padding, Guid.Empty).Begin(entry, "", zerosCount).Clear();
            JournalEntry.Complete(entry);
            writer.Advance(sizeInBytes);
            Add(default, writer.Position);
        }
    }

    // The bytes are valid until the next call.
    private ReadOnlySpan<byte> Compose(JournalEntryKind kind, long sequence, int linesCount)
    {
        var entry = _receipt.AsSpan(0, JournalReceipt.SizeOf(linesCount));
        new JournalReceipt(ObsoleteSequence, _unsyncedSequence, Sequence - _lines.Count, FileLength)
            .Write(entry, Generation, sequence, kind, CollectionsMarshal.AsSpan(_lines)[..linesCount]);
        return entry;
    }
}
