using System.Collections.Immutable;

namespace FastLog.Storage;

/// <summary>Takes records away: from a log's end (truncation), and from its start (DeleteRecords).</summary>
internal sealed class LogCuts(SegmentSet set, LogCommits commits, LogProducers producers, LogRolls rolls)
{
    /// <summary>
    /// Removes everything at or beyond an offset; a batch that contains it goes as a whole, so the log may end below the
    /// offset. When it returns, no crash brings anything of it back.
    /// </summary>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    /// <exception cref="LogCorruptException">The segment to cut is damaged; nothing was changed.</exception>
    /// <exception cref="DiskException">The directory failed and is offline.</exception>
    public void TruncateTo(long offset)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        set.RunLocked(() =>
        {
            if (offset >= set.LogEndOffset)
                return;
            if (offset < set.LogStartOffset)
                RestartAt(offset);
            else if (!CutAt(offset))
                RestartAt(set.LogStartOffset);
        });
    }

    /// <summary>Removes everything and goes on at an offset, which may lie anywhere: a follower that was left behind.</summary>
    /// <param name="offset">Where to go on.</param>
    /// <param name="producerSnapshot">The producers up to there, as a .snapshot file has them; empty for none.</param>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    /// <exception cref="DiskException">The directory failed and is offline.</exception>
    public void TruncateFullyAndStartAt(long offset, ReadOnlyMemory<byte> producerSnapshot = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        set.RunLocked(() => RestartAt(offset, producerSnapshot));
    }

    /// <summary>
    /// Raises the log's start (DeleteRecords, or a follower told so by its leader): remembered on disk first, then whole
    /// segments below it go. A lower offset than the present start changes nothing.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">OFFSET_OUT_OF_RANGE: beyond the log's end.</exception>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    /// <exception cref="DiskException">The directory failed and is offline.</exception>
    public void AdvanceLogStart(long offset) => set.RunBesideAppends(() => RaiseStart(offset));

    /// <summary>Gives an <see cref="AdvanceLogStart"/> for later, which does nothing once the log was cut.</summary>
    public Action DeferLogStart(long offset)
    {
        var cutsCount = set.CutsCount;
        return () => set.RunBesideAppends(() => RaiseStart(cutsCount == set.CutsCount ? offset : set.LogStartOffset));
    }

    private void RaiseStart(long offset)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, set.LogEndOffset);
        if (offset <= set.LogStartOffset)
            return;
        if (!set.Config.SyncsBeforeAck && set.Offsets.CommittedEndOffset < set.LogEndOffset)
        {
            // Later records may stand in for the deleted ones, as snapshots do: a power cut must not take both.
            set.Store.SyncDirectory();
            LogCommits.SyncSegments(set.Segments, set.RecoveryPoint, set.LogEndOffset);
        }

        using (set.PauseAppends())
        {
            // After a later roll at the start, a power cut could take the snapshot and leave no batch to replay.
            if (offset == set.LogEndOffset && producers.Table.Count > 0 && set.Segments[^1].SizeInBytes > 0)
            {
                rolls.TryRollAway();
            }
        }

        producers.KeepProducers(set.Segments.FloorIndex(offset));
        set.RaiseNotedStart(offset);
        try
        {
            StartAt(offset);
        }
        catch (Exception failure) when (failure is not (DiskException or LogUnavailableException))
        {
            // The disk has the new start, and this log may still have the old one.
            set.Home.Halt(failure);
            throw;
        }
    }

    /// <summary>The same after a cut, which may also lower the start.</summary>
    public void PersistLogStart(long offset) => set.Home.Checkpoints?.SetLogStart(set, offset);

    /// <summary>Moves the log's start, which the caller makes durable, and removes whole segments below it.</summary>
    /// <returns>How many segments went.</returns>
    public int StartAt(long offset)
    {
        int count;
        using (set.PauseAppends())
        {
            set.ThrowIfUnusable();
            count = MoveStart(offset);
        }

        if (count > 0)
        {
            var baseOffset = set.Segments[0].BaseOffset;
            set.Store.DeleteMarks(set.Store.ListMarks().FindAll(mark => mark.Offset <= baseOffset), set.Segments);

            // Left to the next commit, this sync would take all logs of a retention check off the journal at once.
            set.Store.SyncDirectory();
        }

        return count;
    }

    private int MoveStart(long offset)
    {
        if (offset > set.LogStartOffset)
        {
            set.Offsets.AdvanceLogStart(offset);
            set.Epochs.TruncateFromStart(offset);
        }
        int count = 0;
        while (count < set.Segments.Length - 1 && set.Segments[count + 1].BaseOffset <= offset)
            count++;
        RemoveOldestSegments(count);
        return count;
    }

    private void RemoveOldestSegments(int count)
    {
        if (count == 0)
            return;
        var removed = set.Segments[..count];
        set.Replace(..count);
        foreach (LogSegment segment in removed)
        {
            set.Store.Remove(segment, set.Config.FileDeleteDelayMs);
            set.Store.Snapshot(segment.BaseOffset).DeleteUnsynced();
        }
    }

    /// <summary>Cuts within the log; false, and nothing is changed, when it would end before its start.</summary>
    private bool CutAt(long offset)
    {
        int keep = set.Segments.FloorIndex(offset);
        LogSegment floor = set.Segments[keep];
        using SegmentFile held = floor.Log.Acquire();
        set.MakeReady(floor);
        (long end, long position) = set.FindCut(floor, offset);
        if (end < set.LogStartOffset)
            return false;
        // A recovery point beyond the cut would vouch for bytes that are written there later.
        Cut(end, () =>
        {
            RemoveSegmentsBehind(keep);
            LogSegment cut = CutSegment(floor, end, position);
            ImmutableArray<LogSegment> segments = [.. set.Segments[..keep], cut];
            LogCommits.SyncSegments(segments, recoveryPoint: -1, target: long.MaxValue);
            set.Replace(keep.., cut);
            set.Offsets.CutTo(end);
            SettleCut();
        });
        return true;
    }

    public void RestartAt(long offset, ReadOnlyMemory<byte> producerSnapshot = default)
    {
        Cut(Math.Min(offset, set.Segments[0].BaseOffset), () =>
        {
            producers.RemoveSnapshots();
            DeleteLeftSegments();
            RemoveSegmentsBehind(-1);
            producers.PlaceProducerSnapshot(offset, producerSnapshot.Span);
            PersistLogStart(offset);
            set.Replace(.., set.Store.Create(offset, set.Config.Preallocate ? set.Config.SegmentBytes : 0));
            set.Offsets.RestartAt(offset);
            // The last epoch that was known need not have lasted up to the new start.
            set.Epochs.TruncateFromEnd(0);
            SettleCut();
        });
    }

    // A cut that stops half-way leaves no log to go on with, so here even a full disk takes the directory offline.
    private void Cut(long offset, Action finish) => commits.Suspend(() =>
    {
        try
        {
            LowerEnds(offset);
            set.RunToEnd(finish);
        }
        catch (Exception failure) when (failure is not DiskException)
        {
            set.Home.Halt(failure);
            throw;
        }
    });

    private void LowerEnds(long offset)
    {
        set.Store.List.Delete();
        // Lower the in-memory value first: a concurrent checkpoint reads it.
        set.Offsets.LowerRecoveryPoint(offset);
        set.Compaction.CutTo(offset);
        producers.CutTimes(offset);
        set.BeginCut(offset);
        set.Home.Checkpoints?.Lower(set.Partition, offset);
        set.Home.Checkpoints?.CommittedEpochs.Lower(set, offset);
        set.CountCut();
        set.Home.ForgetJournaled(commits);
        set.Offsets.LowerDurableEnd(offset);
    }

    // An interrupted deletion leaves segments below the log's start. With a lower start they would count again.
    private void DeleteLeftSegments() => SegmentInventory.BasesOf(set.Store.Files.ListFiles(set.Store.Directory))
        .FindAll(baseOffset => baseOffset < set.Segments[0].BaseOffset)
        .ForEach(baseOffset => set.Store.DeleteFiles(baseOffset));

    // Newest first and synced before anything else is cut, so that a crash on the way leaves no hole.
    private void RemoveSegmentsBehind(int last)
    {
        for (int i = set.Segments.Length - 1; i > last; i--)
        {
            set.Store.Remove(set.Segments[i], set.Config.FileDeleteDelayMs);
            set.Store.Snapshot(set.Segments[i].BaseOffset).DeleteUnsynced();
        }
        set.Store.SyncDirectory();
    }

    private LogSegment CutSegment(LogSegment segment, long end, long position)
    {
        LogSegment cut = segment.Appender.Truncate(end, position);
        SegmentScanResult found = SegmentScan.Run(cut, position, set.Config.IndexIntervalBytes, crcFromOffset: long.MaxValue, epochs: null);
        if (found.Problem is not null)
            set.Damage.ReportBatch(cut, (int)found.SizeInBytes, found.NextOffset);
        cut.Appender.SyncIndexes();
        return cut;
    }

    /// <summary>Epochs and producers follow the log's new end, and what is left of the log becomes durable.</summary>
    private void SettleCut()
    {
        set.Epochs.TruncateFromEnd(set.LogEndOffset);
        new RecoveryAids(set).WriteEpochsIfMisleading();
        producers.Rebuild();
        set.Store.SyncDirectory();
        set.Home.SyncNames();
        commits.CommitAll();
        set.EndCut();
    }
}
