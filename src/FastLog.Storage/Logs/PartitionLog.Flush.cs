namespace FastLog.Storage;

/// <content>Making records durable; the flusher's side.</content>
public sealed partial class PartitionLog
{
    private ILogHome? _queuedAt;
    private long _cutsCount;
    private long _lastFlushMs;
    private volatile int _cachedTailBytes = int.MaxValue;

    /// <summary>
    /// How many bytes behind a sync stay in the page cache; the pages before them are given back to be written anew.
    /// Less than the largest number is for a log that is written here and read elsewhere, as a follower's is. The
    /// directory's own bound holds too.
    /// </summary>
    public int CachedTailBytes
    {
        get => _cachedTailBytes;
        set => _cachedTailBytes = value;
    }

    /// <summary>How often the log was cut; bytes seen under another count may have been replaced.</summary>
    internal long CutsCount => Volatile.Read(ref _cutsCount);

    /// <summary>The sequence of the log's newest entry in the commit journal; the journal's own, under its lock.</summary>
    internal long JournaledSequence { get; set; }

    /// <summary>What the newest segment has to commit. It takes no lock, so it may be wrong.</summary>
    internal int UncommittedBytes
    {
        get
        {
            var active = Segments[^1];
            return active.SizeInBytes - active.Appender.CommittedBytes;
        }
    }

    /// <summary>What the newest segment has only in memory. It takes no lock of the log, so it may be wrong.</summary>
    internal long UnwrittenBytes =>
        Segments[^1] is var active ? Math.Max(0, active.SizeInBytes - active.Log.WrittenEnd) : 0;

    /// <summary>Guesses <see cref="PendingFlush.FitsJournal"/> without the lock, which a roll holds to sync.</summary>
    internal bool MayUseJournal => !_isRolling && !_directoryIsDirty && !Partition.IsMetadata;

    /// <summary>True when the log was not waiting for a directory's flusher and is now.</summary>
    internal bool TryQueue(ILogHome home) => Interlocked.Exchange(ref _queuedAt, home) != home;

    /// <summary>Whether flush.ms asks for a flush of what flush.messages left unflushed.</summary>
    internal bool IsFlushOverdue(long nowMs) =>
        // A negative time means that the clock went back: flush now, or the log waits until the clock has caught up.
        LogEndOffset > _offsets.CommittedEndOffset
        && (nowMs - Volatile.Read(ref _lastFlushMs) is var sinceMs && (sinceMs >= Config.FlushMs || sinceMs < 0));

    /// <summary>
    /// Takes stock of what is to be made durable; false when there is nothing, or the log is gone. Called by the
    /// directory's commit round only, as is <see cref="CompleteFlush"/>.
    /// </summary>
    internal bool TryBeginFlush(ILogHome home, out PendingFlush flush, bool syncsNames = true)
    {
        // Before looking, so that whoever appends from here on queues the log again.
        Interlocked.CompareExchange(ref _queuedAt, null, home);
        flush = default;
        if (home != _home)
        {
            // Queued before it moved: the other directory's flusher and journal are to vouch for it.
            _home.MarkDirty(this);
            return false;
        }
        lock (_lock)
        {
            if (!IsUsable || home != _home)
                return false;
            _unflushedRecords = 0;
            // An append queues its log even when the running round has taken its bytes.
            if (LogEndOffset == _offsets.CommittedEndOffset && !_directoryIsDirty)
                return false;
            flush = TakeStock(_directoryIsDirty);
            _directoryIsDirty &= !syncsNames;
            return true;
        }
    }

    /// <summary>
    /// Takes stock of what the segments have not synced; false when there is nothing, or the log is gone. It goes up to
    /// the log's end, as the journal may hold more than <see cref="CompleteFlush"/> has counted yet.
    /// </summary>
    internal bool TryBeginCatchUp(ILogHome home, out PendingFlush flush)
    {
        lock (_lock)
        {
            // A log that has moved away was synced before.
            var isNeeded = IsUsable && home == _home && LogEndOffset > RecoveryPoint;
            flush = isNeeded ? TakeStock(directoryIsDirty: false) : default;
            return isNeeded;
        }
    }

    /// <summary>The syncs that rolls have left to a flush. They may run side by side, and need no lock.</summary>
    internal IEnumerable<Action> SyncsAfterRolls(PendingFlush flush)
    {
        if (flush.DirectoryIsDirty)
            yield return _store.SyncDirectory;
        foreach (LogSegment segment in flush.UnsyncedOlderSegments)
        {
            if (flush.HasUnsyncedRecordsIn(segment))
                yield return () => WhileHeld(segment, segment.Appender.SyncRecords);
            foreach (Action sync in segment.Appender.IndexSyncs)
                yield return () => WhileHeld(segment, sync);
        }
    }

    /// <summary>Counts what was committed and tells the listener.</summary>
    /// <param name="flush">As it was begun.</param>
    /// <param name="isInFile">The segment's file was synced; else the journal vouches for it.</param>
    internal void CompleteFlush(in PendingFlush flush, bool isInFile)
    {
        if (!flush.IsCommitted)
            return;
        ILogListener? listener = null;
        lock (_lock)
        {
            // A cut meanwhile has synced what it left, and what this flush committed may be gone.
            if (flush.CutsCount == _cutsCount)
            {
                flush.Segments[^1].Appender.CommittedBytes = flush.ToPosition;
                listener = _offsets.Commit(flush.TargetOffset) ? Listener : null;
                if (isInFile)
                    _offsets.AdvanceRecoveryPoint(flush.TargetOffset);
            }
        }
        Volatile.Write(ref _lastFlushMs, NowMs);
        listener?.OnDurableEndAdvanced(this, flush.TargetOffset);
        if (isInFile)
        {
            var cachedBytes = Math.Min(CachedTailBytes, _store.Resources.Options.CachedTailBytes);
            flush.Segments[^1].Appender.Uncache(flush.ToPosition - cachedBytes);
        }
    }

    /// <summary>Whether something durable is not yet synced in its own file.</summary>
    internal bool NeedsCatchUp => _offsets.CommittedEndOffset > RecoveryPoint;

    /// <summary>Lets the recovery point follow a catch-up whose files are synced.</summary>
    internal void CompleteCatchUp(in PendingFlush flush)
    {
        lock (_lock)
        {
            if (flush.IsCommitted && flush.CutsCount == _cutsCount)
                _offsets.AdvanceRecoveryPoint(Math.Min(flush.TargetOffset, _offsets.CommittedEndOffset));
        }
    }

    /// <summary>Syncs the files as they are, asking for no lock: all that was committed is then in them.</summary>
    internal void SyncFiles() => SyncSegments(Segments, recoveryPoint: -1, target: long.MaxValue);

    private PendingFlush TakeStock(bool directoryIsDirty) => new()
    {
        Log = this,
        Segments = _segments,
        RecoveryPoint = RecoveryPoint,
        TargetOffset = LogEndOffset,
        FromPosition = _segments[^1].Appender.CommittedBytes,
        ToPosition = _segments[^1].SizeInBytes,
        CutsCount = _cutsCount,
        DirectoryIsDirty = directoryIsDirty,
    };

    // Retention may have taken the segment away since; then there is nothing left to sync.
    private static void WhileHeld(LogSegment segment, Action sync)
    {
        if (segment.Log.TryAcquire())
        {
            using SegmentFile held = segment.Log;
            sync();
        }
    }

    /// <summary>All that the log holds is synced in its own files. The caller holds the log's lock.</summary>
    private void CommitAll()
    {
        _offsets.CommitAll();
        _segments[^1].Appender.CommittedBytes = _segments[^1].SizeInBytes;
    }

    private static void SyncSegments(LogSegment[] segments, long recoveryPoint, long target)
    {
        int last = segments.Length - 1;
        int first = last;
        while (first > 0 && !segments[first - 1].IsSealedAndSynced)
            first--;
        for (int i = first; i <= last; i++)
        {
            LogSegment segment = segments[i];
            // Retention may have taken it away since; then there is nothing left to sync.
            if (!segment.Log.TryAcquire())
                continue;
            try
            {
                if (segment.NextOffset > recoveryPoint && target > recoveryPoint)
                    segment.Appender.SyncRecords();
                if (i < last)
                {
                    segment.Appender.SyncIndexes();
                    segment.IsSealedAndSynced = true;
                }
            }
            finally
            {
                segment.Log.Dispose();
            }
        }
    }

    /// <summary>
    /// Writes what recovery reads beside the records: the epoch table if it changed, as the recovery point may pass the
    /// change only then, and the index entries that are still in memory, as they save recovery a walk over the segment.
    /// </summary>
    internal void StoreRecoveryAids()
    {
        lock (_lock)
        {
            if (!IsUsable)
                return;
            WriteEpochs();
            LogSegment active = _segments[^1];
            // To acquire the files is to use them, which would keep an idle log's files open.
            if (!active.Index.HasBuffer && !active.TimeIndex.HasBuffer)
                return;
            using SegmentFile held = active.Log.Acquire();
            _store.Space.UseReserve(() =>
            {
                active.Index.Store(releaseBuffer: true);
                active.TimeIndex.Store(releaseBuffer: true);
            });
        }
    }
}
