using System.Collections.Immutable;
using FastLog.Storage.Producers;
using FastLog.Storage.Segments;

namespace FastLog.Storage;

/// <summary>
/// Producer state and transaction indexes of a log, from its newest sound snapshot and the batches behind it. Damaged
/// batches are left out, and the replay is repeated when they are repaired.
/// </summary>
/// <param name="store">The log's files.</param>
/// <param name="names">Their names.</param>
/// <param name="segments">The log's segments, in order.</param>
/// <param name="logStartOffset">What lies below it is gone.</param>
/// <param name="mayHaveGaps">Whether compaction may have left offsets without records.</param>
/// <param name="makeReady">Sees to a segment's indexes before they are used.</param>
/// <param name="expiry">The producers that are forgotten on the way.</param>
public sealed class ProducerReplay(
    SegmentStore store,
    IEnumerable<string> names,
    ImmutableArray<LogSegment> segments,
    long logStartOffset,
    bool mayHaveGaps,
    Action<LogSegment> makeReady,
    ProducerExpiry expiry)
{
    private readonly List<long> _snapshots =
    [
        .. names
            .Select(name => SegmentNames.TryParse(name, SegmentNames.Snapshot, out var offset) ? offset : -1)
            .Where(offset => offset >= 0)
            .Order(),
    ];

    private readonly List<IndexMark> _marks = IndexMark.Among(names);
    private readonly HashSet<LogSegment> _surveyed = [];
    private ProducerStateTable _table = new();

    /// <summary>From which offset on a walk fills a segment's transaction index; null for not at all.</summary>
    private delegate long? IndexFrom(LogSegment segment, long walkStart);

    /// <summary>Whether the log was closed cleanly, so that no batch was on its way.</summary>
    public bool FollowsCleanStop { get; init; }

    /// <summary>Bytes walked over.</summary>
    public long WalkedBytes { get; private set; }

    /// <summary>The first damaged offset that the last table should know of; null when it knows all.</summary>
    public long? UnreplayedOffset { get; private set; }

    /// <summary>The same for the transaction indexes that were filled.</summary>
    public long? UnindexedOffset { get; private set; }

    /// <summary>The producers at the log's end. Snapshots beyond it or broken are removed.</summary>
    /// <param name="unindexed">By base offset: from where on a segment's transaction index is to be filled.</param>
    public ProducerStateTable Rebuild(IReadOnlyDictionary<long, long> unindexed)
    {
        var end = segments[^1].NextOffset;
        DropSnapshotsBeyond(end);

        // A crash may have come between a repair and its replay, so no index behind the newest snapshot is believed.
        var from = Walk(end, end, (segment, start) => (Lacking(segment) ?? Doubted(segment, start)) is { } offset
            && offset >= start ? offset : null);
        var (table, unreplayed) = (_table, UnreplayedOffset);
        table.Undecided.KnownFrom = from;

        // What the newest snapshot knows may be more than the batches before it still tell: two walks, not one.
        var older = segments.RemoveAll(one => !(Lacking(one) < Math.Min(from, one.NextOffset)));
        if (older.Length > 0)
        {
            var first = unindexed[older[0].BaseOffset];
            Walk(first, older[^1].NextOffset, (segment, _) => Lacking(segment) < from ? Lacking(segment) : null);
        }

        UnreplayedOffset = UnindexedOffset ?? unreplayed;
        DropSnapshotsBeyond(UnreplayedOffset ?? end);
        return table;

        long? Lacking(LogSegment segment) => unindexed.TryGetValue(segment.BaseOffset, out var offset) ? offset : null;

        long? Doubted(LogSegment segment, long start) =>
            UnreplayedOffset is null && IsExactFrom(start) ? segment.BaseOffset : null;
    }

    /// <summary>Fills the transaction index of one segment.</summary>
    public void Reindex(LogSegment segment) =>
        Walk(segment.BaseOffset, segment.NextOffset, (walked, _) => walked == segment ? segment.BaseOffset : null);

    /// <summary>The producers as they were at an offset.</summary>
    public ProducerStateTable TableAt(long offset)
    {
        Walk(offset, offset, (_, _) => null);
        return _table;
    }

    /// <summary>The producers of the first sound snapshot from an offset on; null for none.</summary>
    public ProducerStateTable? SnapshotFrom(long offset)
    {
        _table = new();
        return _snapshots.Exists(snapshot => snapshot >= offset && TryLoad(snapshot)) ? _table : null;
    }

    /// <summary>Makes every start replay the batches from an offset on.</summary>
    public void DropSnapshotsBeyond(long offset)
    {
        var dropped = _snapshots.FindAll(snapshot => snapshot > offset);
        var marks = _marks.FindAll(mark => mark.Offset > offset);
        if (dropped.Count + marks.Count > 0)
        {
            marks.ForEach(mark => store.FileOf(mark).DeleteUnsynced());
            _marks.RemoveAll(marks.Contains);
            dropped.ForEach(DropSnapshot);
            store.SyncDirectory();
        }
    }

    private bool IsExactFrom(long offset) => !mayHaveGaps && (offset == 0 || _snapshots.Contains(offset));

    /// <returns>Where the walk began: at the newest snapshot up to <paramref name="offset"/>.</returns>
    private long Walk(long offset, long endOffset, IndexFrom indexFrom)
    {
        while (true)
        {
            var snapshot = LoadNewest(offset);
            var from = Math.Max(snapshot, logStartOffset);
            ReplayDeleted(snapshot, Math.Min(from, endOffset));
            if (segments
                .Where(segment => segment.NextOffset > from && segment.BaseOffset < endOffset)
                .All(segment => TryReplay(segment, from, endOffset, indexFrom)))
            {
                _table.Expire(expiry, ProducerStateTable.SparedCount);
                return from;
            }
        }
    }

    // Without them, a transaction that is open in the snapshot would stay so, and its producer's next batch would
    // be out of order. Damage among deleted batches harms nobody who reads, so it is not reported.
    private void ReplayDeleted(long from, long endOffset)
    {
        if (from >= endOffset || _table.Count == 0)
        {
            return;
        }

        Span<byte> window = stackalloc byte[BatchScanner.WindowBytes];
        foreach (var segment in segments.Where(one => one.NextOffset > from && one.BaseOffset < endOffset))
        {
            using var held = segment.Log.Acquire();
            TryMakeReady(segment);
            var (_, size) = segment.Tail;
            var file = new SalvagedFile(held.File, size);
            using var crc = new BatchCrc(file);
            var scanner = BatchScanner.From(segment, window, Math.Max(from, segment.BaseOffset), size, file);
            while (scanner.MoveNext(segment.Holes) && scanner.Header is var header && header.LastOffset < endOffset)
            {
                if (header.HasProducerId && header.LastOffset >= from
                    && (header.IsControl || _table.Find(header.ProducerId) is not null)
                    && crc.IsValid(header, scanner.Position))
                {
                    _table.Append(header, header.IsControl ? EndMarker.Read(file, header, scanner.Position) : default);
                    _table.ExpireIfGrown(expiry);
                }
            }
        }
    }

    private long LoadNewest(long offsetMax)
    {
        (_table, UnreplayedOffset) = (new(), null);
        foreach (var offset in _snapshots.Where(offset => offset <= offsetMax).Reverse())
        {
            if (TryLoad(offset))
            {
                // A log that nobody writes to would keep its idle producers for ever. After a clean stop the marks are
                // sure, but they do not tell when Kafka or an earlier release took its last batches.
                if (FollowsCleanStop)
                {
                    _table.Expire(expiry with { UntimedEndOffset = 0 });
                }

                _table.Expire(expiry, ProducerStateTable.SparedCount);
                return offset;
            }

            DropSnapshot(offset);
        }

        _table.Clear();
        return 0;
    }

    private bool TryLoad(long offset)
    {
        try
        {
            var path = store.PathOf(offset, SegmentNames.Snapshot);
            return ProducerSnapshot.TryDecode(new SideFile(store.Files, path).ReadBytes(), _table);
        }
        catch (DiskException refusal) when (refusal.IsRefused)
        {
            return false;
        }
    }

    private void DropSnapshot(long offset)
    {
        store.Files.DeleteFile(store.PathOf(offset, SegmentNames.Snapshot));
        _snapshots.Remove(offset);
    }

    private void TryMakeReady(LogSegment segment)
    {
        try
        {
            makeReady(segment);
        }
        catch (DiskException failure) when (failure.IsUnreadable)
        {
            // The walk meets it too.
        }
    }

    // False when the table has taken headers that turned out to be damaged.
    private bool TryReplay(LogSegment segment, long from, long endOffset, IndexFrom indexFrom)
    {
        using var held = segment.Log.Acquire();
        TryMakeReady(segment);
        var (nextOffset, size) = segment.Tail;
        var (next, holes) = (Math.Max(from, segment.BaseOffset), segment.Holes);
        var file = new SalvagedFile(held.File, size);
        var scanner = BatchScanner.From(segment, stackalloc byte[BatchScanner.WindowBytes], next, size, file);
        WalkedBytes += size - scanner.NextPosition;
        var check = new ProducerHeaderCheck(file);
        List<AbortedTransactionEntry> aborted = [];
        var lastAbortOffset = -1L;
        var hasTransactions = _table.FirstOpenTransactionOffset >= 0;
        while ((next < endOffset || endOffset >= nextOffset) && scanner.MoveNext(holes))
        {
            var header = scanner.Header;
            next = header.NextOffset;
            if (header.LastOffset >= from)
            {
                check.Add(header, scanner.Position);
                hasTransactions |= header.IsTransactional;
                var marker = header is { HasProducerId: true, IsControl: true }
                    ? EndMarker.Read(file, header, scanner.Position)
                    : null;
                lastAbortOffset = marker?.IsAbort == true ? header.LastOffset : lastAbortOffset;
                if (_table.Append(header, marker) is { } entry)
                {
                    aborted.Add(entry);
                }

                _table.ExpireIfGrown(expiry);
            }
        }

        var isShort = !mayHaveGaps && next < Math.Min(endOffset, nextOffset);
        if ((scanner.IsBroken || isShort || !check.Finish()) && _surveyed.Add(segment))
        {
            segment.Holes = SegmentSurvey.FindHoles(segment, nextOffset, size, mayHaveGaps);
            segment.IsNewDamage(-1);
            return false;
        }

        UnreplayedOffset ??= holes
            .Where(hole => hole.Range.EndOffset > from && hole.Range.FirstOffset < endOffset)
            .Min(hole => (long?)Math.Max(from, hole.Range.FirstOffset));
        if (indexFrom(segment, from) is { } firstOffset)
        {
            // An index that may lack a damaged marker must not pass for complete. That of a lost segment never does.
            var mayLackMarker = hasTransactions && holes is not ([] or [{ Position: 0, HasRemains: false }]);
            if (UnreplayedOffset is { } lacking && (lacking < lastAbortOffset || mayLackMarker))
            {
                UnindexedOffset = Math.Min(lacking, UnindexedOffset ?? lacking);
            }

            if (firstOffset > segment.BaseOffset)
            {
                segment.Transactions.ReplaceFrom(firstOffset, aborted);
            }
            else
            {
                segment.Transactions.Replace(aborted);
            }
        }

        return true;
    }
}
