using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Storage.Segments;
using FastLog.Storage.Values;

namespace FastLog.Storage.Parts;

/// <summary>
/// Takes producer snapshots within a log's open segment, each with its <see cref="IndexMark"/>. A start after a crash
/// replays only the batches after the last one.
/// <para>Concurrency: one snapshot of a log is taken at a time. Each step waits for its turn at the disk and only then
/// takes the shape lock, so appends go on and a truncation waits for one step at most.</para>
/// </summary>
internal readonly struct LogSnapshots(SegmentSet set, LogCommits commits, LogProducers producers)
{
    private const string TemporaryName = "producer-snapshot" + SideFile.TemporarySuffix;

    // The one before the last serves a follower that truncates a little, and a start that finds the last damaged.
    private const int KeptCount = 2;

    // The small requests of a step take the disk about as long as so many bytes.
    private const int StepBytes = 256 * 1024;

    /// <summary>The bytes that a snapshot would save a start; 0 while that is not worth one.</summary>
    public int DueBytes
    {
        get
        {
            var active = set.Segments[^1];
            var replayBytes = active.SizeInBytes - active.MarkedBytes;
            return IsStateComplete && Rule.IsDue(replayBytes, SizeInBytes) ? replayBytes : 0;
        }
    }

    /// <summary>The size of a snapshot that is taken now.</summary>
    public long SizeInBytes => ProducerSnapshot.SizeOf(producers.Table.Count);

    private SnapshotRule Rule => set.Store.Resources.Options.SnapshotRule;

    // While the producers lack a hole, each start has to meet that hole again.
    private bool IsStateComplete => set.Damage.UnreplayedOffset is null;

    /// <summary>The bytes of sealed segments that a start would read only because the stored recovery point is old.
    /// Rolls have taken their snapshots.</summary>
    public long SealedBytesAfter(long storedPoint)
    {
        var (segments, bytes) = (set.Segments, 0L);
        for (var i = segments.Length - 2; i >= 0 && segments[i].NextOffset > storedPoint; i--)
        {
            var segment = segments[i];
            bytes += segment.NextOffset <= set.RecoveryPoint ? segment.SizeInBytes - segment.MarkedBytes : 0;
        }

        return bytes;
    }

    /// <summary>Takes one, unless the log is truncated or leaves the directory meanwhile.</summary>
    /// <exception cref="DiskException">The disk is full or failed. The earlier snapshots stay.</exception>
    public void Take(ILogHome home)
    {
        var disk = set.Store.Resources.Disk;
        // Without threads nobody else could end a turn.
        var device = disk.StartsThreads && NodeEnvironment.Current.HasThreads ? disk.Device : null;
        Draft? draft = null;
        for (var position = 0; draft is null || position < draft.Bytes.Length;)
        {
            var pieceBytes = Math.Min(disk.Device.PieceBytesOf(BacklogKind.Snapshots), Rule.LogBytesMin);
            using var turn = device?.TakeTurn(BacklogKind.Snapshots, Math.Max(StepBytes, pieceBytes)) ?? default;
            using var kept = set.KeepSegments();
            if (!set.IsUsable || home != set.Home || !IsStateComplete)
            {
                return;
            }

            draft ??= Begin();
            if (draft is null || !Fits(draft))
            {
                return;
            }

            position = WritePiece(draft, position, pieceBytes);
        }
    }

    /// <summary>Marks the snapshot of a clean stop, or a crash of the next run would replay the whole segment. The
    /// caller has paused appends, and syncs the folder.</summary>
    /// <param name="isOneOfMany">The caller syncs the file system afterwards.</param>
    public void MarkEnd(bool isOneOfMany)
    {
        var active = set.Segments[^1];
        var snapshot = set.Store.Snapshot(active.NextOffset);
        try
        {
            if (!IsStateComplete || active.SizeInBytes < Rule.LogBytesMin || !snapshot.Exists)
            {
                return;
            }

            if (!isOneOfMany)
            {
                using var file = set.Store.Files.Open(snapshot.FilePath, FileOpenMode.ReadWrite);
                file.FlushData();
            }

            Add(active.MarkAtEnd);
        }
        catch (DiskException failure) when (failure.IsOutOfSpace || failure.IsRefused)
        {
            // The stop is clean without it, and the next run takes a snapshot at its first checkpoint.
        }
    }

    private bool Fits(Draft draft) => draft.CutsCount == set.CutsCount && set.Segments.Contains(draft.Segment);

    // All that the snapshot and its mark tell of is synced before either has its name.
    private Draft? Begin()
    {
        Draft draft;
        using (set.InMemory())
        {
            if (DueBytes == 0)
            {
                return null;
            }

            var active = set.Segments[^1];
            var bytes = ProducerSnapshot.EncodeWithoutCrc(producers.Table);
            draft = new Draft(active, active.SizeInBytes, set.CutsCount, active.MarkAtEnd, bytes);
        }

        ProducerSnapshot.WriteCrc(draft.Bytes);
        using var held = draft.Segment.Log.Acquire();
        new RecoveryAids(set).StoreRecoveryAids();
        commits.SyncBesideFlusher();
        draft.Segment.Appender.SyncIndexes();
        return draft;
    }

    // Returns where the next piece begins. The last one puts the snapshot in place.
    private int WritePiece(Draft draft, int position, int pieceBytes)
    {
        var (store, end) = (set.Store, Math.Min(position + pieceBytes, draft.Bytes.Length));
        var temporary = Path.Combine(store.Directory, TemporaryName);
        try
        {
            var mode = position == 0 ? FileOpenMode.CreateOrTruncate : FileOpenMode.OpenOrCreate;
            using var file = store.Files.Open(temporary, mode);
            file.Write(position, draft.Bytes.AsSpan(position..end));
            file.FlushData();
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            store.Files.DeleteFile(temporary);
            throw;
        }

        if (end == draft.Bytes.Length)
        {
            store.Files.Rename(temporary, store.Snapshot(draft.Mark.Offset).FilePath);
            Add(draft.Mark);
            store.SyncDirectory();
            draft.Segment.MarkedBytes = draft.SegmentBytes;
        }

        return end;
    }

    private void Add(IndexMark added)
    {
        var store = set.Store;
        store.FileOf(added).WriteUnsynced([]);
        var marks = store.ListMarks();
        var firstKept = marks.Select(mark => mark.Offset).Distinct().TakeLast(KeptCount).FirstOrDefault();
        store.DeleteMarks(marks.FindAll(mark => mark.Offset < firstKept), set.Segments);
    }

    /// <summary>A snapshot on its way to the disk, and how its log was when it was taken.</summary>
    private sealed record Draft(LogSegment Segment, int SegmentBytes, long CutsCount, IndexMark Mark, byte[] Bytes);
}
