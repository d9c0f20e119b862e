using FastLog.Records;

namespace FastLog.Storage;

/// <content>Taking records away: from the end (truncation), from the start (DeleteRecords).</content>
public sealed partial class PartitionLog
{
    private long _cutOffset = long.MaxValue;

    internal bool IsBeingCut => Volatile.Read(ref _cutOffset) != long.MaxValue;

    /// <summary>The durable end, or where a cut that is under way will leave it: no checkpoint may vouch for more.</summary>
    internal long UncutEnd => Math.Min(Volatile.Read(ref _cutOffset), Math.Max(DurableEndOffset, LogStartOffset));

    /// <summary>What a power cut leaves, also of a log that acknowledges without a sync.</summary>
    internal long SyncedEnd => _offsets.CommittedEndOffset;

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
        RunLocked(() =>
        {
            if (offset >= LogEndOffset)
                return;
            if (offset < LogStartOffset)
                RestartAt(offset);
            else if (!CutAt(offset))
                RestartAt(LogStartOffset);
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
        RunLocked(() => RestartAt(offset, producerSnapshot));
    }

    /// <summary>
    /// Raises the log's start (DeleteRecords, or a follower told so by its leader): remembered on disk first, then whole
    /// segments below it go. A lower offset than the present start changes nothing.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">OFFSET_OUT_OF_RANGE: beyond the log's end.</exception>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    /// <exception cref="DiskException">The directory failed and is offline.</exception>
    public void AdvanceLogStart(long offset) => RunBesideAppends(() => RaiseStart(offset));

    /// <summary>Gives an <see cref="AdvanceLogStart"/> for later, which does nothing once the log was cut.</summary>
    public Action DeferLogStart(long offset)
    {
        var cutsCount = CutsCount;
        return () => RunBesideAppends(() => RaiseStart(cutsCount == CutsCount ? offset : LogStartOffset));
    }

    private void RaiseStart(long offset)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, LogEndOffset);
        if (offset <= LogStartOffset)
            return;
        if (!Config.SyncsBeforeAck && _offsets.CommittedEndOffset < LogEndOffset)
        {
            // Later records may stand in for the deleted ones, as snapshots do: a power cut must not take both.
            _store.SyncDirectory();
            SyncSegments(Segments, RecoveryPoint, LogEndOffset);
        }

        lock (_lock)
        {
            // After a later roll at the start, a power cut could take the snapshot and leave no batch to replay.
            if (offset == LogEndOffset && _producers.Count > 0 && _segments[^1].SizeInBytes > 0)
            {
                TryRollAway();
            }
        }

        KeepProducers(Segments.FloorIndex(offset));
        RaiseNotedStart(offset);
        lock (_lock)
        {
            StartAt(offset);
        }
    }

    /// <summary>Returns once a crash cannot bring back a start below the offset.</summary>
    internal void RaiseNotedStart(long offset) => _home.Checkpoints?.WriteLogStarts([(this, offset)]);

    /// <summary>The same after a cut, which may also lower the start.</summary>
    private void PersistLogStart(long offset) => _home.Checkpoints?.SetLogStart(this, offset);

    /// <summary>Moves the log's start, which the caller makes durable, and removes whole segments below it.</summary>
    /// <returns>How many segments went.</returns>
    private int StartAt(long offset)
    {
        if (offset > LogStartOffset)
        {
            _offsets.AdvanceLogStart(offset);
            _epochs.TruncateFromStart(offset);
        }
        int count = 0;
        while (count < _segments.Length - 1 && _segments[count + 1].BaseOffset <= offset)
            count++;
        RemoveOldestSegments(count);
        return count;
    }

    private void RemoveOldestSegments(int count)
    {
        if (count == 0)
            return;
        LogSegment[] removed = _segments[..count];
        Volatile.Write(ref _segments, _segments[count..]);
        _directoryIsDirty = true;
        foreach (LogSegment segment in removed)
        {
            _store.Remove(segment, Config.FileDeleteDelayMs);
            _store.Snapshot(segment.BaseOffset).DeleteUnsynced();
        }
    }

    /// <summary>Cuts within the log; false, and nothing is changed, when it would end before its start.</summary>
    private bool CutAt(long offset)
    {
        int keep = _segments.FloorIndex(offset);
        LogSegment floor = _segments[keep];
        using SegmentFile held = floor.Log.Acquire();
        MakeReady(floor);
        (long end, long position) = FindCut(floor, offset);
        if (end < LogStartOffset)
            return false;
        // A recovery point beyond the cut would vouch for bytes that are written there later.
        LowerEnds(end);
        FinishCut(() =>
        {
            RemoveSegmentsBehind(keep);
            LogSegment cut = CutSegment(floor, end, position);
            LogSegment[] segments = [.. _segments[..keep], cut];
            SyncSegments(segments, recoveryPoint: -1, target: long.MaxValue);
            Volatile.Write(ref _segments, segments);
            _offsets.CutTo(end);
            SettleCut();
        });
        return true;
    }

    private void RestartAt(long offset, ReadOnlyMemory<byte> producerSnapshot = default)
    {
        LowerEnds(Math.Min(offset, _segments[0].BaseOffset));
        FinishCut(() =>
        {
            RemoveSnapshots();
            RemoveSegmentsBehind(-1);
            PlaceProducerSnapshot(offset, producerSnapshot.Span);
            PersistLogStart(offset);
            Volatile.Write(ref _segments, [_store.Create(offset, Config.Preallocate ? Config.SegmentBytes : 0)]);
            _offsets.RestartAt(offset);
            // The last epoch that was known need not have lasted up to the new start.
            _epochs.TruncateFromEnd(0);
            SettleCut();
        });
    }

    // A cut that stops half-way leaves no log to go on with, so here even a full disk takes the directory offline.
    private static void FinishCut(Action finish)
    {
        try
        {
            finish();
        }
        catch (DiskException failure) when (failure.IsOutOfSpace || failure.IsRefused)
        {
            throw new DiskException(failure.Operation, failure.Path, DiskException.InputOutputError, failure);
        }
    }

    private void LowerEnds(long offset)
    {
        _store.List.Delete();
        // Lower the in-memory value first: a concurrent checkpoint reads it.
        _offsets.LowerRecoveryPoint(offset);
        Compaction.CutTo(offset);
        Volatile.Write(ref _cutOffset, offset);
        _home.Checkpoints?.Lower(Partition, offset);
        _home.Checkpoints?.CommittedEpochs.Lower(this, offset);
        _cutsCount++;
        _home.ForgetJournaled(this);
        _offsets.LowerDurableEnd(offset);
    }

    // Newest first and synced before anything else is cut, so that a crash on the way leaves no hole.
    private void RemoveSegmentsBehind(int last)
    {
        for (int i = _segments.Length - 1; i > last; i--)
        {
            _store.Remove(_segments[i], Config.FileDeleteDelayMs);
            _store.Snapshot(_segments[i].BaseOffset).DeleteUnsynced();
        }
        _store.SyncDirectory();
    }

    /// <summary>
    /// The offset behind the last batch that stays, and the position of the first one that goes. If the asked offset
    /// lies in a gap, the log ends below it, as it would when opened anew.
    /// </summary>
    internal (long End, long Position) FindCut(LogSegment segment, long offset)
    {
        long end = segment.BaseOffset;
        BatchScanner scanner = BatchScanner.From(
            segment, stackalloc byte[BatchScanner.WindowBytes], Math.Max(offset - 1, segment.BaseOffset), segment.SizeInBytes);
        while (scanner.MoveNext())
        {
            if (scanner.Header.LastOffset >= offset)
                return (end, scanner.Position);
            end = scanner.Header.NextOffset;
        }
        if (scanner.IsBroken)
        {
            Damage.ReportBatch(segment, (int)scanner.NextPosition, end);
            throw new LogCorruptException(segment.Log.File.Path, scanner.NextPosition, "this is not a complete batch");
        }
        return (end, segment.SizeInBytes);
    }

    private LogSegment CutSegment(LogSegment segment, long end, long position)
    {
        LogSegment cut = segment.Appender.Truncate(end, position);
        SegmentScanResult found = SegmentScan.Run(cut, position, Config.IndexIntervalBytes, crcFromOffset: long.MaxValue, epochs: null);
        if (found.Problem is not null)
            Damage.ReportBatch(cut, (int)found.SizeInBytes, found.NextOffset);
        cut.Appender.SyncIndexes();
        return cut;
    }

    /// <summary>Epochs and producers follow the log's new end, and what is left of the log becomes durable.</summary>
    private void SettleCut()
    {
        _unflushedRecords = 0;
        _epochs.TruncateFromEnd(LogEndOffset);
        WriteEpochsIfMisleading();
        _producers = ReplayProducers();
        _store.SyncDirectory();
        _home.SyncNames();
        CommitAll();
        Volatile.Write(ref _cutOffset, long.MaxValue);
        Future?.NoteCut(LogStartOffset == LogEndOffset ? 0 : LogEndOffset);
    }
}
