using System.Collections.Immutable;
using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// The segments of one log, with their offsets, their epochs and the locks that guard them. Each part of a log works on
/// this set, so no part needs to know the whole log.
/// <para>Concurrency: reads take no lock. They see a list of segments and each segment's tail, both replaced as a
/// whole. Any thread works <see cref="InMemory"/>. Only the disk's threads <see cref="PauseAppends"/> and
/// <see cref="KeepSegments"/>, and the operations that change the list check that they have.</para>
/// </summary>
public sealed class SegmentSet : ISegmentsOwner
{
    private readonly LogLocks _locks = new();
    private volatile ILogHome _home;
    private volatile SegmentStore _store;
    private LogSegment[] _array;
    private LogConfig _config;
    private long _cutCount;
    private long _cutOffset = long.MaxValue;

    public SegmentSet(
        ILogHome home, TopicPartition partition, Guid topicId, SegmentStore store, LogConfig config, LoadedLog loaded)
    {
        (_home, _store, _config, Partition, TopicId) = (home, store, config, partition, topicId);
        (_array, Epochs, Resources) = ([.. loaded.Segments], loaded.Epochs, store.Resources);
        Offsets = new LogOffsets(loaded.LogStartOffset, loaded.LogEndOffset);
        Compaction = new CompactionState(
            Offsets, NotedCleanedOffset, home.Checkpoints?.TombstoneOffsets[partition] ?? 0);
        Damage = new LogDamage(partition, store.Logger) { UnreplayedOffset = loaded.UnreplayedOffset };
        Array.ForEach(Array.FindAll(_array, segment => segment.IsDamaged), Damage.NoteFoundAtStart);
        store.OnTruncated = ReportTruncated;
    }

    public TopicPartition Partition { get; }

    public Guid TopicId { get; }

    public ILogHome Home => _home;

    public SegmentStore Store => _store;

    /// <summary>Those of its directory.</summary>
    public DirectoryResources Resources
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    public LogOffsets Offsets { get; }

    public LeaderEpochCache Epochs { get; }

    public CompactionState Compaction { get; }

    public LogDamage Damage { get; }

    public LogConfig Config => Volatile.Read(ref _config);

    /// <summary>The segments from the oldest to the active one. Callers get the list of one moment.</summary>
    public ImmutableArray<LogSegment> Segments =>
        ImmutableCollectionsMarshal.AsImmutableArray(Volatile.Read(ref _array));

    public string DirectoryPath => _store.Directory;

    public long LogStartOffset => Offsets.LogStartOffset;

    public long LogEndOffset => Offsets.LogEndOffset;

    public long DurableEndOffset => Offsets.DurableEndOffset;

    public long RecoveryPoint => Offsets.RecoveryPoint;

    public long NowMs => Resources.NowMs;

    public bool MayHaveGaps => Config.IsCompacted || Compaction.HasRun;

    /// <summary>How far the log can be trusted, by what was found in it so far.</summary>
    public LogCondition Condition => LogCondition.Of(Damage.FindingsOf(LogEndOffset, Epochs));

    public bool IsClosed
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    public bool IsUsable => !IsClosed && !_home.IsOffline;

    /// <summary>Whether a thread of the disk works on the log's end, so that no append may go to memory.</summary>
    public bool AreAppendsPaused => _locks.AreAppendsPaused;

    /// <summary>Whether a segment was made since the log's folder was last synced.</summary>
    public bool HasUnsyncedNames { get; set; }

    /// <summary>How often the log was cut; bytes seen under another count may have been replaced.</summary>
    public long CutsCount => Volatile.Read(ref _cutCount);

    public bool IsBeingCut => Volatile.Read(ref _cutOffset) != long.MaxValue;

    /// <summary>The durable end, or where a running cut will leave it. No checkpoint may promise more.</summary>
    public long UncutEnd => Math.Min(Volatile.Read(ref _cutOffset), Math.Max(DurableEndOffset, LogStartOffset));

    /// <summary>Is told, under the lock, from which offset on a cut has taken the records away.</summary>
    public Action<long>? OnCut
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>With <see cref="LogConfig.IsTiered"/>, retention takes nothing at or beyond this offset.</summary>
    public long TieredEndOffset
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Bytes of all segments.</summary>
    public long SizeInBytes
    {
        get
        {
            long size = 0;
            foreach (var segment in Segments)
            {
                size += segment.SizeInBytes;
            }

            return size;
        }
    }

    /// <summary>Whether the records before the start are known to be deleted, and not left to a store.</summary>
    public bool HasUntieredStart =>
        LogStartOffset is > 0 and var start && _home.Checkpoints?.UntieredStarts[Partition] == start;

    /// <summary>Where the last cleaning ended by the checkpoint; 0 when that knows of none.</summary>
    public long NotedCleanedOffset => _home.Checkpoints?.CleanedOffsets[Partition] ?? 0;

    /// <summary>Returns the configuration that held before.</summary>
    public LogConfig Reconfigure(LogConfig config) => Interlocked.Exchange(ref _config, config);

    /// <summary>Makes whoever has begun to flush, clean or copy the segments drop what they have seen.</summary>
    public void CountCut() => Interlocked.Increment(ref _cutCount);

    public void BeginCut(long offset) => Volatile.Write(ref _cutOffset, offset);

    public void EndCut()
    {
        Volatile.Write(ref _cutOffset, long.MaxValue);
        OnCut?.Invoke(LogStartOffset == LogEndOffset ? 0 : LogEndOffset);
    }

    /// <summary>The log goes on in the files of another directory. The caller holds both locks.</summary>
    public void MoveTo(ILogHome home, SegmentStore store, ImmutableArray<LogSegment> segments)
    {
        using var memory = InMemory();
        (_home, _store, Resources) = (home, store, store.Resources);
        Replace(.., segments.AsSpan());
        store.OnTruncated = ReportTruncated;
        HasUnsyncedNames = false;
        Epochs.MarkDirty();
    }

    /// <summary>Returns once a crash cannot bring back a start below the offset.</summary>
    public void RaiseNotedStart(long offset) => _home.Checkpoints?.WriteLogStarts([(this, offset)]);

    /// <summary>Guards producers, offsets and epochs until the scope ends. Nothing in it waits for the disk.</summary>
    public LogLocks.MemoryScope InMemory() => _locks.InMemory();

    /// <summary>Keeps the log's end where it is until the scope ends. Commits and reads go on.</summary>
    public LogLocks.Pause PauseAppends()
    {
        _store.BeforeLock();
        return _locks.PauseAppends();
    }

    /// <summary>Lets nobody else remove or replace a segment until the scope ends. Appends and rolls go on.</summary>
    public Lock.Scope KeepSegments()
    {
        _store.BeforeLock();
        return _locks.KeepSegments();
    }

    /// <summary>Makes a new segment the active one. Its name is synced with the next commit.</summary>
    public void Roll(LogSegment next)
    {
        Invariant.Check(_locks.HasPausedAppends, "no append runs beside a roll");
        using var memory = InMemory();
        Volatile.Write(ref _array, [.. _array, next]);
        HasUnsyncedNames = true;
    }

    /// <summary>Puts segments, or none, in the place of a range of others. The caller removes the old files.</summary>
    public void Replace(Range range, params ReadOnlySpan<LogSegment> segments)
    {
        Invariant.Check(_locks.KeepsSegments && _locks.HasPausedAppends, "segments are replaced under both locks");
        using var memory = InMemory();
        Volatile.Write(ref _array, [.. _array[..range.Start], .. segments, .. _array[range.End..]]);
    }

    public void ReleaseFiles()
    {
        foreach (var segment in Segments)
        {
            segment.Log.Retire();
        }
    }

    // Runs what touches the disk under the log's locks. A failure takes the directory offline once the locks are free.
    // A full disk does not: an action takes the space it needs before it changes anything, so the caller may try again.
    public void RunLocked(Action action) => RunBesideAppends(() =>
    {
        using (PauseAppends())
        {
            ThrowIfUnusable();
            action();
        }
    });

    /// <summary>Like <see cref="RunLocked"/>, but appends and rolls go on. Nobody cuts, moves or closes.</summary>
    public void RunBesideAppends(Action action)
    {
        try
        {
            using (KeepSegments())
            {
                ThrowIfUnusable();
                action();
            }
        }
        catch (DiskException failure) when (!failure.IsOutOfSpace)
        {
            _home.Fail(failure);
            throw;
        }
    }

    /// <summary>
    /// Runs a step that cannot be taken back. Whatever interrupts it takes the directory offline: a full disk, a
    /// refused file and a full heap too. The caller reports a <see cref="DiskException"/> once its locks are free.
    /// </summary>
    public void RunToEnd(Action step)
    {
        try
        {
            step();
        }
        catch (DiskException failure) when (failure.IsOutOfSpace || failure.IsRefused)
        {
            throw failure.AsFinal();
        }
        catch (Exception failure) when (failure is not DiskException)
        {
            _home.Halt(failure);
            throw;
        }
    }

    // A cut shortens the file before readers see the new segments: what they met meanwhile is no damage.
    public bool IsUncutSince(ImmutableArray<LogSegment> segments) => !IsBeingCut && segments == Segments;

    public SegmentView ViewOf(ImmutableArray<LogSegment> segments, int index) =>
        new(segments[index], isSealed: index < segments.Length - 1, Epochs, Damage.Others.HaveCopies, NowMs);

    /// <summary>Checks the indexes of a segment before its first use. The caller holds its file.</summary>
    public void MakeReady(LogSegment segment)
    {
        if (segment.IsReady)
        {
            return;
        }

        _store.BeforeLock();
        SegmentReadying.MakeReady(segment, Config.IndexIntervalBytes, _store.Logger);
        if (segment.IsDamaged)
        {
            Damage.Note(segment.BaseOffset);
        }
    }

    // The active segment's pair is changed by appends, under the lock.
    public (long TimestampMs, long Offset) MaxTimestampOf(LogSegment segment)
    {
        if (!segment.IsReady && segment.Log.TryAcquire())
        {
            using (segment.Log)
            {
                MakeReady(segment);
            }
        }

        using (InMemory())
        {
            return (segment.MaxTimestampMs, segment.MaxTimestampOffset);
        }
    }

    /// <summary>
    /// The offset behind the last batch that stays, and the position of the first one that goes. If the asked offset
    /// lies in a gap, the log ends below it, as it would when opened anew.
    /// </summary>
    public (long End, long Position) FindCut(LogSegment segment, long offset)
    {
        var end = segment.BaseOffset;
        var scanner = BatchScanner.From(
            segment,
            stackalloc byte[BatchScanner.WindowBytes],
            Math.Max(offset - 1, segment.BaseOffset),
            segment.SizeInBytes);
        while (scanner.MoveNext())
        {
            if (scanner.Header.LastOffset >= offset)
            {
                return (end, scanner.Position);
            }

            end = scanner.Header.NextOffset;
        }

        if (scanner.IsBroken)
        {
            Damage.ReportBatch(segment, (int)scanner.NextPosition, end);
            throw new LogCorruptException(segment.Log.File.Path, scanner.NextPosition, "this is not a complete batch");
        }

        return (end, segment.SizeInBytes);
    }

    /// <summary>Notes the segments for the next start, where their offsets would not show what is wrong.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    public void ListSegments()
    {
        using (KeepSegments())
        {
            var segments = Segments;
            var isNeeded = MayHaveGaps
                || Config.RetentionBytes >= 0
                || segments.Any(segment => segment.Transactions.Checksum != 0);
            // Of a damaged log the list from before is the true one.
            if (isNeeded && IsUsable && Damage.Offset is null)
            {
                _store.List.TryWrite(segments, NotedCleanedOffset);
            }
        }
    }

    /// <summary>A copy met a wrong batch. In a segment that was cut or replaced meanwhile that is no damage.</summary>
    public void ReportDamage(LogSegment segment, int position, long offset)
    {
        if (position < segment.SizeInBytes && !IsBeingCut && Segments.Contains(segment))
        {
            Damage.ReportBatch(segment, position, offset);
        }
    }

    public void ReportIfUnreadable(ImmutableArray<LogSegment> segments, LogSegment segment, DiskException failure)
    {
        if (!IsUsable || !IsUncutSince(segments))
        {
            return;
        }

        if (failure.IsUnreadable)
        {
            Damage.ReportUnreadable(segment, failure);
        }
        else
        {
            _store.Resources.ReportFailedFile(failure);
        }
    }

    // Only compaction leaves offsets out.
    public bool IsRefusedAtEndOf(LogSegment segment, long offset)
    {
        if (offset >= segment.NextOffset || MayHaveGaps || (!segment.IsDamaged && TryFindCompaction(offset)))
        {
            return false;
        }

        Damage.ReportGap(segment, offset);
        return true;
    }

    // Kafka and earlier releases may have copied a compacted log without a checkpoint that says so.
    public bool TryFindCompaction(long gapOffset)
    {
        var segments = Segments;
        var index = segments.FloorIndex(gapOffset);
        int[] places = [index, Math.Min(index + 1, segments.Length - 1), 0];
        if (!places.Distinct().Any(place => CompactionTraces.AreIn(ViewOf(segments, place))))
        {
            return false;
        }

        Compaction.HasRun = true;
        return true;
    }

    private void ReportTruncated(SegmentFile file, int foundBytes)
    {
        if (Segments.LastOrDefault(segment => segment.Log == file) is { } truncated)
        {
            Damage.ReportTruncated(truncated, foundBytes);
        }
    }

    public void ThrowIfUnusable()
    {
        if (!IsUsable)
        {
            throw new LogUnavailableException(Partition);
        }
    }
}
