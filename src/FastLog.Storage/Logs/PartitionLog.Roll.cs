using System.Buffers;
using FastLog.Records;

namespace FastLog.Storage;

/// <content>Starting new segments.</content>
public sealed partial class PartitionLog
{
    private bool _directoryIsDirty;
    private volatile bool _isRolling;

    internal bool IsRolling => _isRolling;

    /// <summary>
    /// Whether a busy log would make the append of batches wait for a roll, which syncs. It only tells which thread
    /// should append, so it may be wrong. It takes no lock.
    /// </summary>
    public bool MayRollFor(in ReadOnlySequence<byte> records) =>
        _isRolling
        || (_isGathering
            && RecordBatchHeader.TryRead(records, out var first)
            && new RollRule(records.Length, LogEndOffset, first.MaxTimestamp, NowMs)
                .IsFullOrOld(Segments[^1], Partition, Config));

    /// <summary>Starts a new segment unless the active one is empty.</summary>
    /// <exception cref="DiskException">The disk is full (nothing changed) or failed (the directory is offline).</exception>
    public void Roll() => RunLocked(() =>
    {
        if (Segments[^1].SizeInBytes > 0)
            RollAt(LogEndOffset, Config);
    });

    /// <summary>The active segment, ready to be written; a new one if the rule asks for that.</summary>
    private LogSegment SegmentFor(long firstOffset, in RollRule rule, LogConfig config)
    {
        LogSegment active = _segments[^1];
        using SegmentFile held = active.Log.Acquire();
        MakeReady(active);
        if (rule.IsDue(active, Partition, config))
            RollAt(firstOffset, config);
        if (_segments[^1].SizeInBytes == 0)
            _segments[^1].FirstAppendMs = rule.NowMs;
        return _segments[^1];
    }

    private void RollAt(long baseOffset, LogConfig config)
    {
        _isRolling = true;
        try
        {
            AddSegment(baseOffset, config);
        }
        finally
        {
            _isRolling = false;
        }
    }

    // All that can fail for lack of space comes before anything is changed: a full disk leaves the log as it was.
    private void AddSegment(long baseOffset, LogConfig config)
    {
        LogSegment active = _segments[^1];
        using SegmentFile held = active.Log.Acquire();
        MakeReady(active);
        Invariant.Check(baseOffset >= active.NextOffset && baseOffset > active.BaseOffset, "a new segment starts behind the last one");
        // With one segment, a log that lost it is empty and shows that. With more, only this tells that the first is gone.
        if (_segments.Length == 1)
            _home.Checkpoints?.NoteStored(this);
        // Sync first: if a crash kept the next segment's name and lost this one's last batches, the log would have a
        // hole that looks as if compaction had left it.
        active.Appender.Trim();
        active.Appender.SyncRecords();
        active.Appender.StoreIndexes();
        WriteEpochsIfMisleading();
        LogSegment next = _store.Create(baseOffset, config.Preallocate ? config.SegmentBytes : 0);
        WriteProducerSnapshot(_store, baseOffset);
        Volatile.Write(ref _segments, [.. _segments, next]);
        _directoryIsDirty = true;
        _home.MarkDirty(this);
    }
}
