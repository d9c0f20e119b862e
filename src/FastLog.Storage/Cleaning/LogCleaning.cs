using System.Collections.Immutable;
using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// Cleans logs, one at a time: first it goes through the dirty part and notes the newest offset of each key, then it
/// copies the log from its start up to there, without what is older, a group of segments after the other. Keeps its
/// buffers from log to log. Not for several threads at once.
/// </summary>
internal sealed class LogCleaning : IDisposable
{
    private static readonly TimeSpan NapTime = TimeSpan.FromMilliseconds(250);

    private readonly CleanerOptions _options;
    private readonly Func<long, TimeSpan>? _throttle;
    private long _countedReadBytes = ThreadReads.Bytes;
    private readonly int _bufferBytes;
    private readonly KeyOffsetMap _keys = new();
    private readonly BatchCleaner _batches = new();
    private readonly PooledBufferWriter _unpacked = new();
    private readonly List<AbortedTransactionEntry> _aborted = [];
    private CancellationToken _cancellation;
    private int _writtenBackBytes;

    /// <param name="options">Memory is shared by so many threads as they say.</param>
    /// <param name="throttle">Bounds the I/O of all threads; null for none.</param>
    public LogCleaning(CleanerOptions options, Func<long, TimeSpan>? throttle)
    {
        _options = options;
        _throttle = throttle;
        _bufferBytes = options.IoBufferBytes / Math.Max(options.ThreadsCount, 1) / 2;
    }

    /// <summary>Logs that could not be cleaned, to be left alone for a while.</summary>
    public HashSet<PartitionLog> PutOff { get; init; } = [];

    /// <summary>Cleans a log below its last stable offset.</summary>
    /// <exception cref="LogCorruptException">A batch is damaged, or its records are.</exception>
    /// <exception cref="DiskException">The disk failed, or is full.</exception>
    /// <exception cref="OperationCanceledException">Asked to stop.</exception>
    public CleanerRun Run(PartitionLog log, long upperBoundOffset, CancellationToken cancellation)
    {
        _cancellation = cancellation;
        if (!log.Compaction.TryBegin())
            return default(CleanerRun) with { Outcome = CleanerOutcome.NothingToClean };
        try
        {
            return Run(log, upperBoundOffset);
        }
        catch (Exception failure) when (failure is DiskException or LogUnavailableException && !log.Set.IsUsable)
        {
            // Deleted, as a rule: its directory has another name by now.
            return default(CleanerRun) with { Outcome = CleanerOutcome.LogChanged };
        }
        finally
        {
            (log.Compaction.CleanedBytes, log.Compaction.MovedPerDirtyByte) = (0, 0);
            log.Compaction.End();
        }
    }

    public void Dispose()
    {
        _keys.Dispose();
        _batches.Dispose();
        _unpacked.Dispose();
    }

    private CleanerRun Run(PartitionLog log, long upperBoundOffset)
    {
        long started = log.Set.Store.Resources.Time.GetTimestamp();
        long cutsCount = log.Set.CutsCount;
        var segments = log.Set.Segments;
        CleanableRange range = CleanableSegments.Find(log, upperBoundOffset);
        CleanerRun run = new() { FirstDirtyOffset = range.FirstDirtyOffset, EndOffset = range.FirstDirtyOffset };
        if (range is { IsEmpty: true, HasExpiredTombstones: false })
            return run with { Outcome = CleanerOutcome.NothingToClean };
        log.Compaction.MovedPerDirtyByte = range.IsEmpty ? 0 : range.MovedPerDirtyByte;
        // A cleaning reads the dirty part twice and the clean part once. So much of the former counts as done.
        var doneShare = range.DirtyBytes / ((2.0 * range.DirtyBytes) + range.CleanBytes);
        using SegmentBatchReader reader = new(_bufferBytes, bytes =>
        {
            log.Compaction.CleanedBytes += (long)(doneShare * bytes);
            OnIo(log, bytes);
        });
        try
        {
            return Run(log, segments, range, reader, run, (started, cutsCount));
        }
        catch (Exception failure) when (failure is LogCorruptException or LogUnavailableException or RecordFormatException
            && log.Set.CutsCount != cutsCount)
        {
            // A cut took away what was being read.
            return run with { Outcome = CleanerOutcome.LogChanged };
        }
        catch (LogCorruptException damage) when (SegmentNames.TryParse(Path.GetFileName(damage.Path), SegmentNames.Log, out long offset))
        {
            log.Damage.Note(offset);
            throw;
        }
        catch (RecordFormatException failure)
        {
            throw new LogCorruptException(reader.Path, reader.Position, failure.Message);
        }
    }

    private CleanerRun Run(
        PartitionLog log,
        ImmutableArray<LogSegment> segments,
        in CleanableRange range,
        SegmentBatchReader reader,
        CleanerRun run,
        (long Started, long CutsCount) at)
    {
        if (!TryMapKeys(log, segments, range, reader))
            return run with { Outcome = CleanerOutcome.LogChanged };
        long endOffset = _keys.LatestOffset + 1;
        ImmutableArray<LogSegment> cleanable = [.. segments.TakeWhile(segment => segment.BaseOffset < endOffset)];
        CleaningContext context = new(
            _keys,
            log.Producers.LastOfProducers(),
            log.Set.Store.Resources.NowMs,
            log.Config.DeleteRetentionMs,
            log.Compaction.TombstonesKeptFrom,
            cleanable.LastOrDefault(segment => segment.SizeInBytes > 0))
        {
            DeadlineMs = range.IsEmpty ? 0 : range.DeadlineMs ?? long.MaxValue,
        };
        run = run with { Outcome = CleanerOutcome.Cleaned, EndOffset = endOffset, KeysCount = _keys.Count };
        // Holes in the offsets are compaction's work if it is known to have been here, also to have begun.
        if (log.Set.NotedCleanedOffset == 0 && !log.Replacement.TryPersistCleanedOffset(0, at.CutsCount))
            return run with { Outcome = CleanerOutcome.LogChanged };
        if (!log.Replacement.TryPersistTombstoneOffset(at.CutsCount))
            return run with { Outcome = CleanerOutcome.LogChanged };
        CleanedTransactions transactions = new();
        foreach (Range group in SegmentGroups.Of(
            CleanableSegments.SummarizeIndexes(cleanable), log.Config.SegmentBytes, log.Config.SegmentIndexBytes))
        {
            if (!TryCleanGroup(log, cleanable[group], context, transactions, reader, ref run))
                return run with { Outcome = CleanerOutcome.LogChanged };
        }
        if (!log.Replacement.TryPersistCleanedOffset(endOffset, at.CutsCount))
            return run with { Outcome = CleanerOutcome.LogChanged };
        log.Compaction.OldestTombstone = context.OldestTombstone;
        return run with
        {
            BytesRead = reader.BytesRead,
            DurationMs = (long)log.Set.Store.Resources.Time.GetElapsedTime(at.Started).TotalMilliseconds,
        };
    }

    /// <summary>Notes the newest offset of every key from the first dirty offset on, until the map is full.</summary>
    private bool TryMapKeys(
        PartitionLog log, ImmutableArray<LogSegment> segments, in CleanableRange range, SegmentBatchReader reader)
    {
        // No two records have one offset, so there are not more keys than offsets.
        _keys.Reset(
            Math.Max(0, range.EndOffset - range.FirstDirtyOffset),
            _options.DedupeBufferBytes / Math.Max(_options.ThreadsCount, 1),
            Math.Clamp(_options.LoadFactor, 0.01, 1));
        if (range.IsEmpty)
        {
            // Only tombstones are to go, from the part that is clean.
            _keys.AdvanceLatestOffset(range.FirstDirtyOffset - 1);
            return true;
        }
        CleanedTransactions transactions = new();
        new AbortSearch(log.Set).FindAborted(range.FirstDirtyOffset, range.EndOffset, _aborted);
        transactions.Announce(_aborted);
        foreach (LogSegment segment in segments)
        {
            if (segment.NextOffset <= range.FirstDirtyOffset)
                continue;
            if (segment.BaseOffset >= range.EndOffset)
                break;
            if (!segment.Log.TryAcquire())
                return false;
            using SegmentFile held = segment.Log;
            reader.Start(segment);
            while (reader.MoveNext())
            {
                if (!TryMapBatch(reader.Batch, range.FirstDirtyOffset, transactions))
                    return true;
            }
            _keys.AdvanceLatestOffset(segment.NextOffset - 1);
        }
        return true;
    }

    private bool TryMapBatch(in RecordBatchView batch, long firstDirtyOffset, CleanedTransactions transactions)
    {
        RecordBatchHeader header = batch.Header;
        if (header.LastOffset < firstDirtyOffset)
            return true;
        bool hasKeys = !header.IsControl && !transactions.OnDataBatch(header);
        if (header.IsControl)
            transactions.OnControlBatch(header, EndMarker.Read(header, batch.RecordBytes));
        if (hasKeys)
        {
            foreach (RecordView record in batch.Records(_unpacked, BatchCleaner.DecompressedSizeMaxBytes))
            {
                if (record.Offset >= firstDirtyOffset && !record.KeyIsNull && !_keys.TryPut(record.Key, record.Offset))
                    return false;
            }
        }
        _keys.AdvanceLatestOffset(header.LastOffset);
        return true;
    }

    private bool TryCleanGroup(
        PartitionLog log,
        ImmutableArray<LogSegment> group,
        CleaningContext context,
        CleanedTransactions transactions,
        SegmentBatchReader reader,
        ref CleanerRun run)
    {
        if (log.Replacement.CreateCleaned(group[0].BaseOffset) is not { } cleaned)
            return false;
        // Once a swap has begun only a start may say what becomes of its files.
        bool isOurs = true;
        _writtenBackBytes = 0;
        try
        {
            using CleanedSegmentWriter writer = new(
                cleaned, log.Config.IndexIntervalBytes, _bufferBytes, bytes => OnWritten(log, cleaned, bytes));
            if (!TryCopy(log, group, context, transactions, reader, writer, out bool isChanged))
                return false;
            if (isChanged || group.Length > 1)
            {
                writer.Finish(group[^1].NextOffset, transactions.KeptEntries);
                isOurs = false;
                isOurs = !log.Replacement.TryReplace(group, cleaned);
                if (isOurs)
                    return false;
            }
            if (isChanged)
                log.Compaction.NoteErased(context.DeadlineMs);
            transactions.KeptEntries.Clear();
            run = run with
            {
                SegmentsReadCount = run.SegmentsReadCount + group.Length,
                SegmentsWrittenCount = run.SegmentsWrittenCount + 1,
                SizeBeforeBytes = run.SizeBeforeBytes + group.Sum(segment => (long)segment.SizeInBytes),
                SizeAfterBytes = run.SizeAfterBytes + writer.SizeInBytes,
            };
            return true;
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            // Said of a swap only before it began.
            isOurs = true;
            throw;
        }
        finally
        {
            if (isOurs)
                log.Replacement.Discard(cleaned);
        }
    }

    /// <summary>Copies what stays of a group; false when the log has let go of one of its segments.</summary>
    private bool TryCopy(
        PartitionLog log,
        ImmutableArray<LogSegment> group,
        CleaningContext context,
        CleanedTransactions transactions,
        SegmentBatchReader reader,
        CleanedSegmentWriter writer,
        out bool isChanged)
    {
        isChanged = false;
        foreach (LogSegment segment in group)
        {
            new AbortSearch(log.Set).FindAborted(segment.BaseOffset, segment.NextOffset, _aborted);
            transactions.Announce(_aborted);
            if (!segment.Log.TryAcquire())
                return false;
            using SegmentFile held = segment.Log;
            reader.Start(segment);
            while (reader.MoveNext())
            {
                RecordBatchView batch = reader.Batch;
                // The cleaning's last batch tells a replica how far the offsets go. Others would only be in readers' way.
                bool staysAnyhow = reader.IsAtEnd && segment == context.LastSegment;
                ReadOnlySpan<byte> kept = _batches.Clean(batch, context, transactions, staysAnyhow);
                isChanged |= kept != batch.Bytes;
                if (!kept.IsEmpty)
                    writer.Append(kept);
            }
        }
        return true;
    }

    /// <summary>The copy goes to the device as it grows, or commits would wait for all of it at its sync.</summary>
    private void OnWritten(PartitionLog log, LogSegment cleaned, long bytes)
    {
        var (device, dirtyBytes) = (log.Disk.Device, cleaned.SizeInBytes - _writtenBackBytes);
        if (dirtyBytes >= device.PieceBytesOf(BacklogKind.Compaction))
        {
            using var turn = device.TakeTurn(BacklogKind.Compaction, dirtyBytes);
            cleaned.Appender.WriteBack(_writtenBackBytes, dirtyBytes);
            _writtenBackBytes += dirtyBytes;
        }

        OnIo(log, bytes);
    }

    private void OnIo(PartitionLog log, long bytes)
    {
        _cancellation.ThrowIfCancellationRequested();
        if (_throttle is null)
            return;

        var readBytes = ThreadReads.Bytes - _countedReadBytes;
        _countedReadBytes += readBytes;
        log.Disk.Device.CountBackground(readBytes);
        Pause(log, _throttle(bytes));
    }

    /// <summary>A pause is taken in naps that each count as progress, or health would see a disk that hangs.</summary>
    private void Pause(PartitionLog log, TimeSpan time)
    {
        for (var left = time; left > TimeSpan.Zero; left -= NapTime)
        {
            NodeEnvironment.Current.Sleep(left < NapTime ? left : NapTime, _cancellation);
            _cancellation.ThrowIfCancellationRequested();
            DiskAccess.BeforeWait(log.Disk, "compaction", log.DirectoryPath);
        }
    }
}
