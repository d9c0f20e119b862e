using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>What retention found to go: where the log is to start, as long as nothing else moved its ends.</summary>
/// <param name="LogStartOffset">Base of the first segment that stays, or the log's start if that lies behind it.</param>
/// <param name="CutsCount">How often the log had been cut when it was found.</param>
internal readonly record struct RetentionPlan(long LogStartOffset, long CutsCount);

/// <content>
/// Letting old segments go. In three steps, so that a directory can remember the starts of many logs with one write: what
/// is to go is found; the new starts are made durable; the files go.
/// </content>
public sealed partial class PartitionLog
{
    /// <summary>With <see cref="LogConfig.IsTiered"/>, retention takes nothing at or beyond this offset.</summary>
    public long TieredEndOffset
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Whether the records before the start are known to be deleted, and not left to a store.</summary>
    public bool HasUntieredStart =>
        LogStartOffset is > 0 and var start && _home.Checkpoints?.UntieredStarts[Partition] == start;

    /// <summary>
    /// Deletes the oldest segments that retention.ms, retention.bytes or the log's start let go, whole ones and only below
    /// the high watermark; of a log that is only compacted, those below its start. Also the active one, after a roll.
    /// </summary>
    /// <returns>How many segments went.</returns>
    /// <exception cref="DiskException">The disk is full, or the directory failed and is offline.</exception>
    public int DeleteOldSegments(long highWatermark)
    {
        if (FindOldSegments(highWatermark) is not { } plan)
            return 0;
        RunLocked(() => RaiseNotedStart(plan.LogStartOffset));
        return RemoveOldSegments(plan, isRemembered: true);
    }

    /// <summary>How far into a range retention would delete now if <see cref="TieredEndOffset"/> let it.</summary>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    /// <exception cref="IOException">A segment cannot be read.</exception>
    public long FindExpiredEnd(long firstOffset, long endOffset)
    {
        var reached = firstOffset;
        RunLocked(() =>
        {
            var sizeInBytes = SizeInBytes;
            for (var i = 0; i < _segments.Length && reached < endOffset; sizeInBytes -= _segments[i++].SizeInBytes)
            {
                var end = i + 1 < _segments.Length ? _segments[i + 1].BaseOffset : LogEndOffset;
                if (end > reached && ReasonToGo(_segments[i], end, sizeInBytes, NowMs, Config) is null)
                {
                    break;
                }

                reached = Math.Max(reached, end);
            }
        });
        return Math.Min(reached, endOffset);
    }

    /// <summary>What is to go; null for nothing. The active segment rolls here if it is to go.</summary>
    internal RetentionPlan? FindOldSegments(long highWatermark)
    {
        // Most logs keep what they have, which needs neither the lock nor a file.
        if (!MayHaveOldSegments(highWatermark))
            return null;
        RetentionPlan? plan = null;
        RunBesideAppends(() =>
        {
            int count;
            lock (_lock)
            {
                count = CountOldSegments(highWatermark);
                if (count == _segments.Length && !TryRollAway())
                    count--;
            }
            if (count == 0)
                return;
            KeepProducers(count);
            plan = new RetentionPlan(Math.Max(LogStartOffset, _segments[count].BaseOffset), _cutsCount);
        });
        return plan;
    }

    // When the disk has no space for a new segment, the older ones go now and the active one in the next round.
    private bool TryRollAway()
    {
        try
        {
            _store.Space.UseReserve(() => RollAt(LogEndOffset, Config));
            return true;
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            _store.Space.ReportRefusal(failure);
            return false;
        }
    }

    /// <summary>Removes what was found.</summary>
    /// <param name="plan">What was found.</param>
    /// <param name="isRemembered">
    /// The start is durable. If not, for lack of space, the names are synced here: they go from the oldest on, so a crash
    /// before that leaves a log that starts a little earlier, and one after it the log as it is told to be.
    /// </param>
    /// <returns>How many segments went.</returns>
    internal int RemoveOldSegments(RetentionPlan plan, bool isRemembered)
    {
        int removed = 0;
        RunLocked(() =>
        {
            if (plan.CutsCount != _cutsCount)
            {
                // The log was cut meanwhile and may end before the start that was written: what holds is written again.
                PersistLogStart(LogStartOffset);
                return;
            }
            removed = StartAt(plan.LogStartOffset);
            if (!isRemembered)
                _store.SyncDirectory();
        });
        return removed;
    }

    private bool MayHaveOldSegments(long highWatermark)
    {
        if (!IsUsable)
            return false;
        LogSegment[] segments = Segments;
        LogSegment first = segments[0];
        LogConfig config = Config;
        return first.NextOffset <= highWatermark
            && (first.SizeInBytes > 0 || segments.Length > 1)
            && (first.NextOffset <= LogStartOffset || (config.IsDeleted && (config.RetentionMs >= 0 || config.RetentionBytes >= 0)));
    }

    private int CountOldSegments(long highWatermark)
    {
        LogConfig config = Config;
        long nowMs = NowMs;
        highWatermark = config.IsTiered ? Math.Min(highWatermark, Math.Max(TieredEndOffset, LogStartOffset)) : highWatermark;
        long sizeInBytes = SizeInBytes;
        int count = 0;
        int runStart = 0;
        string? runReason = null;
        foreach (LogSegment segment in _segments)
        {
            long end = count + 1 < _segments.Length ? _segments[count + 1].BaseOffset : LogEndOffset;
            bool isEmptyActive = segment.SizeInBytes == 0 && count + 1 == _segments.Length;
            string? reason = end > highWatermark || isEmptyActive ? null : ReasonToGo(segment, end, sizeInBytes, nowMs, config);
            if (reason != runReason && runReason is not null)
                TellDeletion(runStart, count, runReason);
            if (reason is null)
                return count;
            if (reason != runReason)
                (runStart, runReason) = (count, reason);
            sizeInBytes -= segment.SizeInBytes;
            count++;
        }
        TellDeletion(runStart, count, runReason!);
        return count;
    }

    private string? ReasonToGo(LogSegment segment, long end, long logSizeInBytes, long nowMs, LogConfig config)
    {
        if (end <= LogStartOffset)
            return "they are below the log start offset";
        if (config.IsDeleted && config.RetentionBytes >= 0 && logSizeInBytes - config.RetentionBytes >= segment.SizeInBytes)
            return config.IsTiered ? "they are uploaded, and local.retention.bytes is exceeded" : "retention.bytes is exceeded";
        if (config.IsDeleted && config.RetentionMs >= 0 && nowMs - AgeFromMs(segment, nowMs - config.RetentionMs) > config.RetentionMs)
            return config.IsTiered ? "they are uploaded, and local.retention.ms has passed" : "retention.ms has passed";
        return null;
    }

    // Records without timestamps age from the last time that the file was written. A segment without records is as
    // old as what follows it.
    internal long AgeFromMs(LogSegment segment, long expiredBeforeMs)
    {
        if (IsBlank(segment))
            segment = Array.Find(_segments, one => one.BaseOffset > segment.BaseOffset && !IsBlank(one)) ?? segment;
        bool wasReady = segment.IsReady;
        (long timestampMs, _) = MaxTimestampOf(segment);
        if (timestampMs < expiredBeforeMs && segment.SoundFrom > 0)
            timestampMs = segment.MaxTimestampMs = Math.Max(timestampMs, ReadMaxTimestamp(segment));
        // A look at every old segment's times shall not leave its files open.
        if (!wasReady)
            _store.OpenFiles.Close(segment.Log);
        return timestampMs >= 0 ? timestampMs : _store.Files.FileModifiedMs(segment.Log.File.Path);
    }

    // Compaction has emptied it, or it only stands for records that are lost.
    private static bool IsBlank(LogSegment segment)
    {
        var size = segment.SizeInBytes;
        if (size == 0 || segment.MaxTimestampMs >= 0 || size % RecordBatchHeader.SizeInBytes != 0)
        {
            return size == 0;
        }

        using var held = segment.Log.Acquire();
        var scanner = new BatchScanner(held.File, stackalloc byte[BatchScanner.WindowBytes], 0, size);
        while (scanner.Peek() is { RecordsCount: 0, MaxTimestamp: < 0 })
        {
            scanner.MoveNext();
        }

        return scanner.NextPosition == size;
    }

    // The time index has no checksum, and what this replica deletes its followers delete too. So before a segment of an
    // earlier run goes for its age, its batches are asked, from the newest one that the index names.
    private static long ReadMaxTimestamp(LogSegment segment)
    {
        using SegmentFile held = segment.Log.Acquire();
        BatchScanner scanner = BatchScanner.From(
            segment,
            stackalloc byte[BatchScanner.WindowBytes],
            Math.Max(segment.BaseOffset, Math.Min(segment.MaxTimestampOffset, segment.NextOffset - 1)),
            segment.SizeInBytes);
        long timestampMs = -1;
        while (scanner.MoveNext())
            timestampMs = Math.Max(timestampMs, scanner.Header.MaxTimestamp);
        return timestampMs;
    }

    private void TellDeletion(int from, int to, string reason)
    {
        long end = to < _segments.Length ? _segments[to].BaseOffset : LogEndOffset;
        long sizeInBytes = 0;
        foreach (LogSegment segment in _segments.AsSpan(from, to - from))
            sizeInBytes += segment.SizeInBytes;
        _store.Logger.LogInformation(
            "Deleting {Count} segment(s) of {Partition}, offsets {Start} to {End}, {Bytes} bytes: {Reason}",
            to - from, Partition, _segments[from].BaseOffset, end, sizeInBytes, reason);
    }
}
