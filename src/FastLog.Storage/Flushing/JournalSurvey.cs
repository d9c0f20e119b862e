namespace FastLog.Storage;

/// <summary>
/// Decides which entries of a journal count, and tells a torn end from damage. Sequences have no gaps, and receipts
/// say which of them were synced and are still needed. One of those that is not found is lost. Later ones may be torn,
/// and no round behind a torn one counts.
/// </summary>
internal sealed class JournalSurvey
{
    private readonly JournalReader _journal;
    private readonly List<(long Sequence, ReceiptLine Line)> _lost = [];
    private readonly List<long> _unknown = [];

    /// <param name="journal">A journal that was scanned.</param>
    /// <param name="isGuarded">Whether its <see cref="JournalGuard"/> exists.</param>
    public JournalSurvey(JournalReader journal, bool isGuarded)
    {
        _journal = journal;
        if (HasReceipts)
        {
            FollowReceipts();
        }
        else
        {
            FollowPositions();
        }

        // A crash may leave a new file unfinished, but that has neither a guard nor entries of logs.
        var wasUsed = isGuarded
            || Entries.Exists(entry => entry.Name != "")
            || (journal.Header.Generation == 0 && journal.HasOtherEntries);
        EndProblem = wasUsed ? FindEndProblem() : null;
        if (EndProblem is not null)
        {
            _unknown.Add(long.MaxValue);
        }
    }

    /// <summary>The entries that count, by sequence.</summary>
    public List<FoundEntry> Entries { get; private set; } = [];

    /// <summary>The lost entries of logs that a receipt lists.</summary>
    public IReadOnlyList<(long Sequence, ReceiptLine Line)> Lost => _lost;

    /// <summary>The last sequence of each run of lost entries that may have been any log's, in rising order.</summary>
    public IReadOnlyList<long> Unknown => _unknown;

    /// <summary>Why entries may be lost behind the last one; null when the end is known.</summary>
    public string? EndProblem { get; }

    /// <summary>From this entry on, a crash may explain what is wrong.</summary>
    public long UnsyncedSequence { get; private set; }

    /// <summary>False for a kept journal, and for that of an earlier release.</summary>
    public bool HasReceipts => _journal.Receipts.Count > 0;

    public bool HasLoss => _lost.Count + _unknown.Count > 0;

    private void FollowReceipts()
    {
        var obsolete = _journal.Receipts.Max(receipt => receipt.ObsoleteSequence);
        UnsyncedSequence = _journal.Receipts.Max(receipt => receipt.UnsyncedSequence);
        Keep(_journal.Entries.Where(entry => entry.Sequence >= obsolete));
        var found = Entries.Select(entry => entry.Sequence).Append(obsolete).ToHashSet();

        // Damage that reaches the last round explains its gaps as well as a crash does, and it may be acknowledged.
        if (_journal.UnreadableBlocks.Count > 0
            || (UnsyncedSequence > obsolete && !found.Contains(UnsyncedSequence - 1))
            || IsLastRoundDamaged(found))
        {
            UnsyncedSequence = Math.Max(UnsyncedSequence, found.Concat(_journal.Lines.Keys).Max() + 1);
        }

        var end = FindEndOfTornRound(found, Math.Max(obsolete, UnsyncedSequence));
        Entries.RemoveAll(entry => entry.Sequence >= end);
        for (var sequence = obsolete; sequence < UnsyncedSequence; sequence++)
        {
            if (found.Contains(sequence))
            {
                continue;
            }

            if (!_journal.Lines.TryGetValue(sequence, out var line))
            {
                _unknown.Remove(sequence - 1);
                _unknown.Add(sequence);
            }
            else if (line != default)
            {
                _lost.Add((sequence, line));
            }
        }
    }

    // A round has one entry of a log at most, so the rest of a torn round leaves no hole in any log. It counts as far
    // as a receipt lists it, in case the tear is damage to a round that was acknowledged.
    private long FindEndOfTornRound(HashSet<long> found, long sequence)
    {
        while (found.Contains(sequence))
        {
            sequence++;
        }

        return _journal.Receipts
            .Where(receipt => receipt.FirstListedSequence <= sequence)
            .Select(receipt => receipt.FirstListedSequence + receipt.LinesCount)
            .Where(end => end > sequence)
            .DefaultIfEmpty(sequence)
            .Min();
    }

    // The round before has left its trailer in the next block, and then zeros. Later blocks may have held anything.
    // A round that begins there has a receipt of the trailer's size, so its other entries in that block replace zeros.
    private bool IsLastRoundDamaged(HashSet<long> found)
    {
        var synced = Entries.Find(entry => entry.Sequence == UnsyncedSequence - 1);
        if (synced?.Head.Kind != JournalEntryKind.Padding)
        {
            return false;
        }

        // A crash leaves the start of the trailer or that of the receipt.
        if (!found.Contains(UnsyncedSequence))
        {
            return !_journal.HasMagicAt(synced.End);
        }

        var zerosEnd = synced.End + IFile.BlockBytes;
        return Entries.Exists(entry => entry.Sequence > synced.Sequence
            && entry.End >= synced.End
            && !found.Contains(entry.Sequence + 1)
            && _journal.Lines.ContainsKey(entry.Sequence + 1)
            && _journal.HasWholeWriteAt(entry.End, zerosEnd));
    }

    // Without receipts, a half is a run of rising sequences, and a gap in both bytes and sequences is a lost entry.
    private void FollowPositions()
    {
        var secondHalf = JournalHeader.BlockBytes + (long)_journal.Header.HalfBytes;
        List<FoundEntry> run = [];
        foreach (var entry in _journal.Entries)
        {
            var halfStart = entry.Start < secondHalf ? JournalHeader.BlockBytes : secondHalf;
            var before = run is [.., var last] && last.Start >= halfStart ? last : null;
            var gapBytes = entry.Start - (before?.End ?? halfStart);
            var skippedCount = entry.Sequence - before?.Sequence - 1;
            // More entries than the gap could hold: this one lies in a record.
            var isForeign = gapBytes > 0 && skippedCount > gapBytes && !_journal.Header.IsRandom;
            if (skippedCount < 0 || isForeign)
            {
                continue;
            }

            if (gapBytes > JournalEntry.SizeOf(0, 0) && skippedCount != 0)
            {
                _unknown.Add(entry.Sequence - 1);
            }

            run.Add(entry);
        }

        // A round has one entry of a log at most, so the log's next entry proves that the round was synced.
        UnsyncedSequence = run
            .GroupBy(entry => entry.Name, entry => entry.Sequence)
            .Select(log => log.Key == "" ? log.Max() : log.OrderDescending().ElementAtOrDefault(1) + 1)
            .DefaultIfEmpty()
            .Max();
        Keep(run);

        // The older half ends just before the newer one starts.
        var start = Entries.FindLastIndex(entry => entry.Head.Kind == JournalEntryKind.Start);
        if (start > 0 && Entries[start - 1].Sequence < Entries[start].Sequence - 1)
        {
            _unknown.Add(Entries[start].Sequence - 1);
        }

        _unknown.RemoveAll(sequence => sequence >= UnsyncedSequence);
        _unknown.Sort();
    }

    private void Keep(IEnumerable<FoundEntry> entries) =>
        Entries = [.. entries.Where(IsBelieved).DistinctBy(entry => entry.Sequence).OrderBy(entry => entry.Sequence)];

    // The CRC of a large torn entry may point at a bit by chance.
    private bool IsBelieved(FoundEntry entry) =>
        entry.Corrected is not { } bytes
        || (_journal.Lines.TryGetValue(entry.Sequence, out var line)
            ? line == entry.Line
            : entry.Sequence < UnsyncedSequence || bytes.Length <= IFile.BlockBytes);

    private string? FindEndProblem()
    {
        if (_journal.Length < _journal.Header.FirstLength
            || _journal.Receipts.Exists(receipt => _journal.Length < receipt.FileLength))
        {
            return "is truncated";
        }

        if (_journal.Header.Generation == 0 || (_journal.HasBegun && Entries.Count == 0 && !HasReceipts))
        {
            return "has lost its first blocks";
        }

        var last = Entries.LastOrDefault();
        var isListedOn = _lost.Exists(lost => lost.Sequence > (last?.Sequence ?? 0));
        return !isListedOn && _journal.MayHideEntryAt(last?.End ?? JournalHeader.BlockBytes)
            ? "cannot be read after its last entry"
            : null;
    }
}
