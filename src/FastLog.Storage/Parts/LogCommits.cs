using System.Collections.Immutable;
using FastLog.Storage.Parts;

namespace FastLog.Storage;

/// <summary>One log as the flusher sees it: what is still to be committed, and who hears when it is.</summary>
public sealed class LogCommits(SegmentSet set) : IScheduledLog
{
    private ILogHome? _queuedAt;
    private ILogEvents? _listener;
    private long _unflushedRecords;
    private long _lastFlushMs;
    private long _journaledBytes;
    private bool _isSuspended;

    // A step of the segments has taken the names that a roll has left, and has yet to sync them.
    private bool _isSyncingNames;

    // How far the rounds of the journal that are in flight have taken the log. The next round goes on from there.
    private (LogSegment? Segment, long CutsCount, int Position) _journaling;
    private volatile int _cachedTailBytes = int.MaxValue;

    public SegmentSet Set => set;

    /// <summary>Who hears of appends, durability and failure. It is replaced under the log's lock.</summary>
    public ILogEvents? Listener
    {
        get => Volatile.Read(ref _listener);
        set => Volatile.Write(ref _listener, value);
    }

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

    /// <summary>Whether consumers read another replica of the log.</summary>
    public bool IsReadElsewhere => _cachedTailBytes < int.MaxValue;

    /// <summary>The sequence of the log's newest entry in the commit journal; the journal's own, under its lock.</summary>
    public long JournaledSequence { get; set; }

    public bool IsMetadata => set.Partition.IsMetadata;

    public long LogEndOffset => set.LogEndOffset;

    public long RecoveryPoint => set.RecoveryPoint;

    public int UncommittedBytes
    {
        get
        {
            var active = set.Segments[^1];
            return active.SizeInBytes - TakenBytesOf(active);
        }
    }

    public bool IsCached => !set.Segments[^1].Appender.IsDirect;

    public long JournaledBytes => Volatile.Read(ref _journaledBytes);

    /// <summary>Guesses <see cref="PendingFlush.FitsJournal"/> without the lock.</summary>
    public bool MayUseJournal => !set.HasUnsyncedNames && !set.Partition.IsMetadata;

    /// <summary>Has the flusher come by.</summary>
    public void MarkDirty() => set.Home.MarkDirty(this);

    /// <summary>Counts appended records towards flush.messages. The caller holds the log's lock.</summary>
    public void CountUnflushed(long recordsCount) => _unflushedRecords += recordsCount;

    public void MarkDirtyIfDue(LogConfig config)
    {
        if (Volatile.Read(ref _unflushedRecords) >= config.FlushMessages)
            MarkDirty();
    }

    /// <summary>Whether a directory's flusher has yet to look at the log, and so will find what was appended.</summary>
    public bool IsQueuedAt(ILogHome home) => Interlocked.CompareExchange(ref _queuedAt, home, home) == home;

    /// <summary>True when the log was not waiting for a directory's flusher and is now.</summary>
    public bool TryQueue(ILogHome home) => Interlocked.Exchange(ref _queuedAt, home) != home;

    /// <summary>Whether flush.ms asks for a flush of what flush.messages left unflushed.</summary>
    public bool IsFlushOverdue(long nowMs) =>
        // A negative time means that the clock went back: flush now, or the log waits until the clock has caught up.
        set.LogEndOffset > set.Offsets.CommittedEndOffset
        && (nowMs - Volatile.Read(ref _lastFlushMs) is var sinceMs && (sinceMs >= set.Config.FlushMs || sinceMs < 0));

    /// <summary>
    /// Takes stock of what is to be made durable; false when there is nothing, or the log is gone. Called by the
    /// directory's commit round only, as is <see cref="CompleteFlush"/>.
    /// </summary>
    /// <param name="home">The directory whose flusher asks.</param>
    /// <param name="flush">What is to be committed.</param>
    /// <param name="isForJournal">Whether it is for a round of the journal, which follows those in flight.</param>
    public bool TryBeginFlush(ILogHome home, out PendingFlush flush, bool isForJournal = false)
    {
        // Before looking, so that whoever appends from here on queues the log again.
        Interlocked.CompareExchange(ref _queuedAt, null, home);
        flush = default;
        if (home != set.Home)
        {
            // Queued before it moved: the other directory's flusher and journal are to vouch for it.
            set.Home.MarkDirty(this);
            return false;
        }
        using (set.InMemory())
        {
            if (!set.IsUsable || home != set.Home || _isSuspended)
                return false;
            _unflushedRecords = 0;
            // An append queues its log even when the running round has taken its bytes.
            if (set.LogEndOffset == set.Offsets.CommittedEndOffset && !set.HasUnsyncedNames)
                return false;
            flush = TakeStock(set.HasUnsyncedNames || (isForJournal && _isSyncingNames));
            _isSyncingNames = isForJournal ? _isSyncingNames : set.HasUnsyncedNames;
            set.HasUnsyncedNames &= isForJournal;
            var takenBytes = TakenBytesOf(flush.Segments[^1]);
            if (!isForJournal || takenBytes == flush.FromPosition)
                return true;
            flush = flush with { FromPosition = takenBytes };
            return flush.SizeInBytes > 0 || flush.HasRolled;
        }
    }

    /// <summary>A round of the journal has taken a flush. <see cref="CompleteFlush"/> must follow.</summary>
    public void NoteJournaling(in PendingFlush flush)
    {
        using (set.InMemory())
            _journaling = (flush.Segments[^1], flush.CutsCount, flush.ToPosition);
    }

    /// <summary>
    /// Takes stock of what the segments have not synced; false when there is nothing, or the log is gone. It goes up to
    /// the log's end, as the journal may hold more than <see cref="CompleteFlush"/> has counted yet.
    /// </summary>
    public bool TryBeginCatchUp(ILogHome home, out PendingFlush flush)
    {
        using (set.InMemory())
        {
            // A log that has moved away was synced before.
            var isNeeded = set.IsUsable && home == set.Home && set.LogEndOffset > set.RecoveryPoint;
            flush = isNeeded ? TakeStock(directoryIsDirty: false) : default;
            _journaledBytes = 0;
            return isNeeded;
        }
    }

    /// <summary>The syncs that rolls have left to a flush. They may run side by side, and need no lock.</summary>
    public IEnumerable<Action> SyncsAfterRolls(PendingFlush flush)
    {
        if (flush.DirectoryIsDirty)
            yield return set.Store.SyncDirectory;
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
    public void CompleteFlush(in PendingFlush flush, bool isInFile)
    {
        ILogEvents? listener = null;
        using (set.InMemory())
        {
            _isSyncingNames &= !isInFile;
            if (!isInFile && _journaling == (flush.Segments[^1], flush.CutsCount, flush.ToPosition))
                _journaling = default;
            if (!flush.IsCommitted)
                return;
            // A cut meanwhile has synced what it left, and what this flush committed may be gone.
            if (StillCounts(flush))
            {
                // A later flush may have been counted first.
                var appender = flush.Segments[^1].Appender;
                var newBytes = Math.Max(0, flush.ToPosition - appender.CommittedBytes);
                appender.CommittedBytes += newBytes;
                _journaledBytes = isInFile ? 0 : _journaledBytes + newBytes;
                listener = set.Offsets.Commit(flush.TargetOffset) ? Listener : null;
                if (isInFile)
                    set.Offsets.AdvanceRecoveryPoint(flush.TargetOffset);
            }
        }
        if (set.Config.FlushMs < long.MaxValue)
            Volatile.Write(ref _lastFlushMs, set.NowMs);
        listener?.OnDurableEndAdvanced(flush.TargetOffset);
        if (isInFile)
            Uncache(flush);
    }

    /// <summary>Whether something durable is not yet synced in its own file.</summary>
    public bool NeedsCatchUp => set.Offsets.CommittedEndOffset > set.RecoveryPoint;

    /// <summary>Lets the recovery point follow a catch-up whose files are synced.</summary>
    public void CompleteCatchUp(in PendingFlush flush)
    {
        using (set.InMemory())
        {
            if (flush.IsCommitted && StillCounts(flush))
                set.Offsets.AdvanceRecoveryPoint(Math.Min(flush.TargetOffset, set.Offsets.CommittedEndOffset));
        }

        if (flush.IsCommitted)
            Uncache(flush);
    }

    /// <summary>
    /// A catch-up on the caller's thread, which holds the shape lock. One of the flusher would hurry all that it has
    /// spread out. It also moves the recovery point of a log that acknowledges without a sync.
    /// </summary>
    public void SyncBesideFlusher()
    {
        if (!TryBeginCatchUp(set.Home, out var flush))
        {
            return;
        }

        // The point may pass a roll only when the flusher has synced what that has left to it.
        flush.IsCommitted = !flush.HasRolled;
        WhileHeld(flush.Segments[^1], flush.Segments[^1].Appender.SyncRecords);
        set.Home.SyncNames();
        if (flush.IsCommitted)
        {
            // Only the flusher acknowledges.
            using var memory = set.InMemory();
            set.Offsets.Commit(Math.Min(flush.TargetOffset, set.DurableEndOffset));
        }

        CompleteCatchUp(flush);
    }

    /// <summary>Syncs the files as they are, asking for no lock: all that was committed is then in them.</summary>
    public void SyncFiles() => SyncSegments(set.Segments, recoveryPoint: -1, target: long.MaxValue);

    /// <summary>
    /// Runs a cut or a move, which ends with <see cref="CommitAll"/>. The flusher passes the log over meanwhile and
    /// does not wait for it, so the other logs of the disk go on.
    /// </summary>
    public void Suspend(Action rewrite)
    {
        using (set.InMemory())
            _isSuspended = true;
        try
        {
            rewrite();
        }
        finally
        {
            using (set.InMemory())
                _isSuspended = false;
            // The rewrite has failed, so what was being flushed is to be flushed once more.
            if (set.LogEndOffset > set.Offsets.CommittedEndOffset)
                MarkDirty();
        }
    }

    // The cleaner is going to read a compacted log on every replica, so a follower's pages are of use there.
    private void Uncache(in PendingFlush synced)
    {
        var keptBytes = set.Config.IsCompacted ? int.MaxValue : CachedTailBytes;
        synced.Segments[^1].Appender.Uncache(
            synced.ToPosition - Math.Min(keptBytes, set.Resources.Options.CachedTailBytes));
    }

    private int TakenBytesOf(LogSegment segment) => Math.Max(
        segment.Appender.CommittedBytes,
        _journaling.Segment == segment && _journaling.CutsCount == set.CutsCount ? _journaling.Position : 0);

    private bool StillCounts(in PendingFlush flush) => !_isSuspended && flush.CutsCount == set.CutsCount;

    private PendingFlush TakeStock(bool directoryIsDirty) => new()
    {
        Log = this,
        Segments = set.Segments,
        RecoveryPoint = set.RecoveryPoint,
        TargetOffset = set.LogEndOffset,
        FromPosition = set.Segments[^1].Appender.CommittedBytes,
        ToPosition = set.Segments[^1].SizeInBytes,
        // A catch-up syncs the files of a suspended log too, because the journal may drop its entries afterwards.
        CutsCount = _isSuspended ? -1 : set.CutsCount,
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
    public void CommitAll()
    {
        using var memory = set.InMemory();
        _unflushedRecords = 0;
        set.Offsets.CommitAll();
        set.Segments[^1].Appender.CommittedBytes = set.Segments[^1].SizeInBytes;
    }

    public static void SyncSegments(ImmutableArray<LogSegment> segments, long recoveryPoint, long target)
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
}
