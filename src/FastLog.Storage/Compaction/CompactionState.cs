using FastLog.Storage.Compaction;

namespace FastLog.Storage;

/// <summary>
/// How far one log is compacted, and how far compaction may remove tombstones and transaction markers. A replica that
/// misses one keeps a deleted key or an open transaction for ever, so they stay until every replica has compacted past
/// them.
/// </summary>
public sealed class CompactionState
{
    private readonly LogOffsets _offsets;
    private long _cleanedOffset;
    private long _tombstonesGoneBelow;
    private long _tombstonesKeptFrom = long.MaxValue;
    private long _erasedByMs = long.MaxValue;
    private bool _isRunning;
    private volatile bool _hasRun;

    internal CompactionState(LogOffsets offsets, long cleanedOffset, long tombstonesGoneBelow) =>
        (_offsets, _cleanedOffset, _tombstonesGoneBelow, _hasRun) =
            (offsets, cleanedOffset, tombstonesGoneBelow, cleanedOffset > 0);

    /// <summary>All below is compacted here, or deleted.</summary>
    public long CleanedOffset
    {
        get => Math.Max(Volatile.Read(ref _cleanedOffset), _offsets.LogStartOffset);
        internal set => Volatile.Write(ref _cleanedOffset, value);
    }

    /// <summary>Below this offset some replica may have removed tombstones and markers. Survives a restart.</summary>
    public long TombstonesGoneBelow => Volatile.Read(ref _tombstonesGoneBelow);

    /// <summary>Compaction here keeps the tombstones and markers from this offset on.</summary>
    internal long TombstonesKeptFrom => Volatile.Read(ref _tombstonesKeptFrom);

    /// <summary>The oldest tombstone that the last cleaning kept; null until one has run.</summary>
    internal KeptTombstone? OldestTombstone { get; set; }

    /// <summary>Whether the cleaner found the log worth cleaning when it last looked.</summary>
    internal bool IsDue { get; set; }

    /// <summary>The <see cref="CleanableRange.DeadlineMs"/> of that look. It can pass while the cleaner is busy.
    /// </summary>
    internal long DeadlineMs { get; set; } = long.MaxValue;

    /// <summary>The <see cref="CleanableRange.MovedPerDirtyByte"/> of the running cleaning; 0 without one.</summary>
    internal double MovedPerDirtyByte { get; set; }

    /// <summary>How many dirty bytes the running cleaning is through with.</summary>
    internal long CleanedBytes { get; set; }

    /// <summary>A cleaning met damage: the log is left alone until a repair or the next start.</summary>
    internal bool IsUncleanable { get; set; }

    /// <summary>Whether a cleaning, a repair or a move to another directory, has the log to itself.</summary>
    internal bool IsRunning => Volatile.Read(ref _isRunning);

    /// <summary>Whether offsets may lack their records, whatever the topic's policy is now.</summary>
    internal bool HasRun
    {
        get => _hasRun;
        set => _hasRun = value;
    }

    /// <summary>Tombstones and markers may go below an offset, and no others.</summary>
    /// <param name="offset">How far all replicas have compacted; null when there are no others.</param>
    public void ReleaseTombstonesBelow(long? offset)
    {
        if (offset > TombstonesGoneBelow)
        {
            Volatile.Write(ref _tombstonesGoneBelow, offset.Value);
        }

        Volatile.Write(ref _tombstonesKeptFrom, offset ?? long.MaxValue);
    }

    /// <summary>Whether records may have gone in favour of those from an offset on.</summary>
    public bool MayHaveCleanedBeyond(long offset) => IsRunning || Volatile.Read(ref _cleanedOffset) > offset;

    /// <summary>Whether a cleaning would remove a tombstone now. Those that were kept before the log was opened are
    /// not known, but they have all expired one delete.retention.ms later.</summary>
    internal bool HasExpiredTombstones(long nowMs, long deleteRetentionMs)
    {
        var oldest = OldestTombstone ??= new(0, nowMs + Math.Min(deleteRetentionMs, long.MaxValue - nowMs));
        return oldest.HorizonMs <= nowMs && oldest.Offset < TombstonesKeptFrom;
    }

    /// <summary>Notes that a cleaning has removed records, which were to be gone by some time.</summary>
    internal void NoteErased(long deadlineMs) =>
        Volatile.Write(ref _erasedByMs, Math.Min(Volatile.Read(ref _erasedByMs), deadlineMs));

    /// <summary>A copy of the log begins, so it gets none of the records that have been removed so far.</summary>
    public void BeginCopy() => Volatile.Write(ref _erasedByMs, long.MaxValue);

    /// <summary>Whether that copy may hold records that the log has erased, beyond their deadline.</summary>
    public bool IsCopyOverdue(long nowMs) => !IsRunning && nowMs >= Volatile.Read(ref _erasedByMs);

    internal bool TryBegin() => !Interlocked.Exchange(ref _isRunning, true);

    internal void End() => Interlocked.Exchange(ref _isRunning, false);

    internal void CutTo(long offset)
    {
        Volatile.Write(ref _cleanedOffset, Math.Min(_cleanedOffset, offset));
        Volatile.Write(ref _tombstonesGoneBelow, Math.Min(_tombstonesGoneBelow, offset));
    }
}
