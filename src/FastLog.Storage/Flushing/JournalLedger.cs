using System.Runtime.InteropServices;

namespace FastLog.Storage;

/// <summary>
/// Numbers the journal's entries and composes their receipts. Each entry is listed in another block than its own, so a
/// lost block does not take along the knowledge of what it held. At first that is the trailer, a receipt in the block
/// behind the last entry. A round that begins meanwhile leaves it there. A round that begins later overwrites it, and
/// starts with a receipt for the blocks before its own.
/// </summary>
internal sealed class JournalLedger
{
    // Receipts outside the run of entries have no number.
    private const long NoSequence = 0;

    // The newest entries, which only the trailer lists, and the blocks in which they end.
    private List<ReceiptLine> _lines = [];
    private List<long> _blocks = [];
    private byte[] _receipt = [];

    public long Generation { get; private set; }

    /// <summary>The sequence of the next entry.</summary>
    public long Sequence { get; private set; } = 1;

    /// <summary>The start of the oldest half whose segments are not synced yet.</summary>
    public long ObsoleteSequence { get; set; }

    /// <summary>The entries before this one are durable.</summary>
    public long UnsyncedSequence { get; set; }

    /// <summary>How many entries only the trailer lists.</summary>
    public int LinesCount => _lines.Count;

    /// <summary>The synced length of the file, once it has grown.</summary>
    public long FileLength { get; set; }

    /// <summary>The most bytes of receipts that the next round begins with.</summary>
    public int DueBytesMax =>
        JournalReceipt.SizeOf(_lines.Count + 1) + (_lines.Count / JournalReceipt.LinesMax * JournalReceipt.SizeOf(0));

    public void Begin(long generation)
    {
        (Generation, ObsoleteSequence, UnsyncedSequence) = (generation, Sequence, Sequence);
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

    /// <summary>Leaves the next entries and the trailer to the ledger of a lane, and goes on behind them.</summary>
    public void HandOver(JournalLedger lane, int entriesCount)
    {
        (lane.Generation, lane.Sequence, lane.FileLength) = (Generation, Sequence, FileLength);
        (lane.ObsoleteSequence, lane.UnsyncedSequence) = (ObsoleteSequence, UnsyncedSequence);
        lane.TakeLines(this);
        Sequence += entriesCount;
    }

    /// <summary>Takes over the lines of the newest entries from another ledger.</summary>
    public void TakeLines(JournalLedger other)
    {
        _lines.Clear();
        _blocks.Clear();
        (_lines, other._lines, _blocks, other._blocks) = (other._lines, _lines, other._blocks, _blocks);
    }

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

    // The bytes are valid until the next call.
    private ReadOnlySpan<byte> Compose(JournalEntryKind kind, long sequence, int linesCount)
    {
        var sizeInBytes = JournalReceipt.SizeOf(linesCount);
        _receipt = _receipt.Length >= sizeInBytes ? _receipt : new byte[2 * sizeInBytes];
        var entry = _receipt.AsSpan(0, sizeInBytes);
        new JournalReceipt(ObsoleteSequence, UnsyncedSequence, Sequence - _lines.Count, FileLength)
            .Write(entry, Generation, sequence, kind, CollectionsMarshal.AsSpan(_lines)[..linesCount]);
        return entry;
    }
}
