using System.Buffers;
using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>Starts a log's new segments.</summary>
public sealed class LogRolls(SegmentSet set, LogCommits commits, LogProducers producers)
{
    private const long NoOffset = -1;

    // The base offset of the segment for which a roll by age is planned.
    private long _plannedOffset = NoOffset;

    /// <summary>
    /// Whether a log that syncs would make the append of batches wait for a roll, which syncs. It only tells which
    /// thread should append, so it may be wrong. It takes no lock.
    /// </summary>
    public bool MayRollFor(in ReadOnlySequence<byte> records) =>
        set.AreAppendsPaused
        || (set.Config.SyncsBeforeAck
            && RecordBatchHeader.TryRead(records, out var first)
            && new RollRule(records.Length, set.LogEndOffset, first.MaxTimestamp, set.NowMs)
                .IsFullOrOld(set.Segments[^1], set.Partition, set.Config));

    /// <summary>Starts a new segment unless the active one is empty.</summary>
    /// <exception cref="DiskException">The disk is full (nothing changed) or failed (the directory is offline).</exception>
    public void Roll() => set.RunLocked(() =>
    {
        if (set.Segments[^1].SizeInBytes > 0)
            RollAt(set.LogEndOffset, set.Config);
    });

    /// <summary>Does a roll by age that was put off, unless the segment has rolled or the log has moved.</summary>
    /// <inheritdoc cref="Roll" path="/exception"/>
    public void RollPlanned(ILogHome home)
    {
        // If this fails, the next append plans the roll again.
        var plannedOffset = Interlocked.Exchange(ref _plannedOffset, NoOffset);
        if (set.Home == home)
            RollUnlessRolled(plannedOffset);
    }

    /// <summary>Closes the active segment of a compacted log once it has had records for max.compaction.lag.ms.
    /// Compaction leaves that segment alone, and on a quiet partition no append comes to close it.</summary>
    /// <inheritdoc cref="Roll" path="/exception"/>
    public void RollForCompaction()
    {
        if (set.Config.HasCompactionDeadline
            && set.Segments[^1] is { SizeInBytes: > 0 } active
            && set.NowMs - SegmentAge.FirstAppendMs(set, active) > set.Config.MaxCompactionLagMs)
        {
            RollUnlessRolled(active.BaseOffset);
        }
    }

    // When the disk has no space for a new segment, the older ones go now and the active one in the next round.
    public bool TryRollAway()
    {
        try
        {
            set.Store.Space.UseReserve(() => RollAt(set.LogEndOffset, set.Config));
            return true;
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            set.Store.Space.ReportRefusal(failure);
            return false;
        }
    }

    /// <summary>Whether batches may go into the active segment, which the caller holds. Otherwise it is to roll.
    /// </summary>
    public bool Takes(LogSegment active, in RollRule rule, LogConfig config)
    {
        set.MakeReady(active);
        if (rule.IsDue(active, set.Partition, config))
        {
            return false;
        }

        if (active.BaseOffset != Volatile.Read(ref _plannedOffset)
            && rule.PlannedRollMs(active, set.Partition, config) is { } atMs)
        {
            Volatile.Write(ref _plannedOffset, active.BaseOffset);
            set.Home.RollLater(this, atMs);
        }

        return true;
    }

    /// <summary>Starts the segment for batches that the active one does not take.</summary>
    public void RollFor(long firstOffset, in RollRule rule, LogConfig config) =>
        // A follower's batches may begin after a gap. If their write fails, the next ones may begin within it.
        RollAt(rule.FitsAfter(set.LogEndOffset) ? set.LogEndOffset : firstOffset, config);

    // All that can fail for lack of space comes before anything is changed: a full disk leaves the log as it was.
    public void RollAt(long baseOffset, LogConfig config)
    {
        LogSegment active = set.Segments[^1];
        using SegmentFile held = active.Log.Acquire();
        set.MakeReady(active);
        Invariant.Check(baseOffset >= active.NextOffset && baseOffset > active.BaseOffset, "a new segment starts behind the last one");
        // With one segment, a log that lost it is empty and shows that. With more, only this tells that the first is gone.
        if (set.Segments.Length == 1)
            set.Home.Checkpoints?.NoteStored(set);
        // Sync first: if a crash kept the next segment's name and lost this one's last batches, the log would have a
        // hole that looks as if compaction had left it.
        active.Appender.Trim();
        active.Appender.SyncRecords();
        active.Appender.StoreIndexes();
        new RecoveryAids(set).WriteEpochsIfMisleading();
        LogSegment next = set.Store.Create(baseOffset, config.Preallocate ? config.SegmentBytes : 0);
        try
        {
            producers.WriteProducerSnapshot(set.Store, baseOffset);
            set.Roll(next);
        }
        catch
        {
            set.RunToEnd(() => Unmake(next));
            throw;
        }

        commits.MarkDirty();
    }

    private void RollUnlessRolled(long baseOffset)
    {
        if (set.Segments[^1].BaseOffset != baseOffset)
            return;
        set.Store.Space.RequireReserve();
        set.RunLocked(() =>
        {
            if (set.Segments[^1] is { SizeInBytes: > 0 } active && active.BaseOffset == baseOffset)
                RollAt(set.LogEndOffset, set.Config);
        });
    }

    private void Unmake(LogSegment segment)
    {
        segment.Log.Retire();
        set.Store.Snapshot(segment.BaseOffset).DeleteUnsynced();
        set.Store.Unmake(segment.BaseOffset);
    }
}
