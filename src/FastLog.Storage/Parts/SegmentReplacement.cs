using System.Collections.Immutable;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// Puts a rewritten segment in the place of others, for compaction and for repairs, and notes how far the log is
/// compacted.
/// </summary>
internal sealed class SegmentReplacement(SegmentSet set)
{
    /// <summary>The leader's log has offsets without records, and so has this copy of it.</summary>
    /// <exception cref="DiskException">The disk is full or failed.</exception>
    public void NoteLeaderCompacted()
    {
        // The checkpoint decides, because a truncation may have reset it.
        if (set.NotedCleanedOffset > 0 || TryPersistCleanedOffset(1, set.CutsCount))
        {
            set.Compaction.HasRun = true;
        }
    }

    /// <summary>To be called before a cleaning removes any; false when the log is gone or was cut.</summary>
    /// <exception cref="DiskException">The disk is full or failed.</exception>
    public bool TryPersistTombstoneOffset(long cutsCount)
    {
        using (set.KeepSegments())
        {
            if (!set.IsUsable || cutsCount != set.CutsCount)
            {
                return false;
            }

            set.Home.Checkpoints?.RaiseTombstoneOffsets([set]);
            return true;
        }
    }

    /// <summary>Remembers where a cleaning ended, unless the log was cut or closed since it began.</summary>
    /// <exception cref="DiskException">The disk is full or failed.</exception>
    public bool TryPersistCleanedOffset(long offset, long cutsCount)
    {
        using (set.KeepSegments())
        {
            if (!set.IsUsable || cutsCount != set.CutsCount)
                return false;
            set.Home.Checkpoints?.CleanedOffsets.Set(set.Partition, offset);
            set.Compaction.CleanedOffset = offset;
            set.ListSegments();
            return true;
        }
    }

    /// <summary>
    /// Makes the files of a cleaned segment, all open and held for its writer; null when the log is gone. The shape lock
    /// sees to it that they are made in this log's directory: a deletion waits before it gives that another name.
    /// </summary>
    /// <exception cref="DiskException">The disk is full or failed.</exception>
    public LogSegment? CreateCleaned(long baseOffset)
    {
        using (set.KeepSegments())
        {
            if (!set.IsUsable)
                return null;
            LogSegment cleaned = set.Store.Create(baseOffset, preallocateBytes: 0, SegmentNames.Cleaned);
            cleaned.Log.Acquire();
            try
            {
                // Also when nothing goes into it: see SegmentSwap.
                cleaned.Transactions.MakeFile();
                return cleaned;
            }
            catch (DiskException failure)
            {
                cleaned.Log.Dispose();
                cleaned.Log.Retire();
                if (failure.IsOutOfSpace)
                    SegmentSwap.GiveUp(set.Store, baseOffset);
                throw;
            }
        }
    }

    /// <summary>
    /// Puts a cleaned segment, whole and synced under its .cleaned name and held by its writer, in place of neighbouring ones. False when they are
    /// not all there any more; then nothing was changed. Appends wait only while the array of segments is replaced.
    /// </summary>
    /// <exception cref="DiskException">The disk is full, and nothing was changed; or it failed.</exception>
    public bool TryReplace(ImmutableArray<LogSegment> replaced, LogSegment cleaned, bool isCompacted = true)
    {
        using (set.KeepSegments())
        {
            if (!set.IsUsable || IndexOf(replaced) < 0)
                return false;
            set.Compaction.HasRun |= isCompacted;
            set.Store.List.Delete();
            DeleteMarksOf(replaced);
            try
            {
                SegmentSwap.Begin(set.Store, cleaned.BaseOffset);
            }
            catch (Exception failure) when (failure is not DiskException { IsRefused: false })
            {
                // It may have begun, and a start would finish it whatever the log had done since.
                set.Home.Halt(failure);
                throw;
            }

            // Begun, a swap has to be finished: by the next start, if not here.
            set.RunToEnd(() => FinishReplacing(replaced, cleaned));
            return true;
        }
    }

    /// <summary>Takes away a segment that was written in vain.</summary>
    public void Discard(LogSegment cleaned)
    {
        cleaned.Log.Retire();
        // Otherwise the next start does it.
        if (set.IsUsable)
            SegmentSwap.GiveUp(set.Store, cleaned.BaseOffset);
    }

    // A repair may add aborts that no mark has counted, and a start must then replay the whole segment.
    private void DeleteMarksOf(ImmutableArray<LogSegment> replaced) => set.Store.DeleteMarks(
        set.Store.ListMarks().FindAll(mark => replaced.Any(segment => segment.BaseOffset == mark.SegmentOffset)),
        set.Segments);

    private void FinishReplacing(ImmutableArray<LogSegment> replaced, LogSegment cleaned)
    {
        // All its files are open and held by whoever wrote them, so nobody asks for them by name before they have it.
        cleaned.Log.ChangeNameEnd("");
        using (set.PauseAppends())
        {
            int first = IndexOf(replaced);
            Invariant.Check(first >= 0, "no segment goes while another holds the shape lock");
            // It is synced, but the flusher takes the mark to be true of all segments before it too.
            cleaned.IsSealedAndSynced = replaced.All(segment => segment.IsSealedAndSynced);
            set.Replace(first..(first + replaced.Length), cleaned);
        }
        foreach (LogSegment segment in replaced)
            set.Store.Remove(segment, set.Config.FileDeleteDelayMs);
        set.Store.SyncDirectory();
        SegmentSwap.Finish(set.Store, cleaned.BaseOffset);
        // The empty file went with the swap; a cut may make the segment the newest again, and then a new one is made.
        if (cleaned.Transactions.Count == 0)
            cleaned.Transactions.Reset();
        // Producers are replayed from the snapshots at the end of the log; these are of no use without their segments.
        foreach (LogSegment segment in replaced[1..])
            set.Store.Snapshot(segment.BaseOffset).DeleteUnsynced();
    }

    private int IndexOf(ImmutableArray<LogSegment> neighbours)
    {
        int first = set.Segments.IndexOf(neighbours[0]);
        bool isWhole = first >= 0
            && first + neighbours.Length < set.Segments.Length
            && set.Segments.AsSpan(first, neighbours.Length).SequenceEqual(neighbours.AsSpan());
        return isWhole ? first : -1;
    }
}
