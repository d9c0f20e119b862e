using System.Collections.Immutable;
using FastLog.Records;
using FastLog.Storage.Recovery;
using FastLog.Storage.Segments;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// Opens a log's directory. After a clean stop only the tails of the indexes are looked at. After any other, what lies
/// at or beyond the recovery point is walked and its CRCs checked, the first unsound batch and all behind it are cut,
/// indexes, epochs and producer state are rebuilt, and the result is synced before anybody relies on it. Damage in
/// what was promised is never cut: it stays a hole of the open log, unless it is the log's end.
/// </summary>
internal sealed class LogLoader(SegmentStore store, TopicPartition partition, LogConfig config, LoadRequest request)
{
    private readonly EpochRecovery _epochs = new(store, partition);
    private readonly List<LogSegment> _segments = [];
    private readonly TransactionIndexCheck _transactions = new(store.Logger);
    private Dictionary<long, SegmentList.Entry> _listed = [];
    private List<IndexMark> _segmentMarks = [];
    private long _scannedBytes;
    private long _cutBytes;
    private bool _isChanged;

    private bool MayHaveGaps => config.IsCompacted || request.CleanedOffset > 0;

    public LoadedLog Load()
    {
        try
        {
            return LoadAll();
        }
        catch
        {
            _segments.ForEach(segment => segment.Log.Retire());
            throw;
        }
    }

    private LoadedLog LoadAll()
    {
        HashSet<string> names = LeftoverFiles.PutRight(store, out _isChanged);
        if (names.Contains(LeaderEpochFile.Name))
            _epochs.Load(request, ref _isChanged);
        if (names.Contains(SegmentList.Name))
            _listed = store.List.Read(request.CleanedOffset);
        var inventory = FindSegments(names);
        var bases = inventory.Bases;
        var logMarks = IndexMark.Among(names);
        request = partition.IsMetadata ? request : request.WithSegments(bases);
        for (int i = 0; i < bases.Count; i++)
        {
            long limit = i + 1 < bases.Count ? bases[i + 1] : long.MaxValue;
            if (!LoadSegment(bases[i], limit, names, logMarks))
            {
                DropSegmentsBehind(bases, i);
                break;
            }
        }
        _segments.FindAll(segment => inventory.Doubted.Contains(segment.BaseOffset)).ForEach(one => one.MarkDamaged());
        return Finish(names);
    }

    private SegmentInventory FindSegments(HashSet<string> names)
    {
        var inventory = new SegmentInventory(store, names, _epochs.Stored);
        inventory.DropObsolete(request.NotedStart ?? request.LogStartOffset);
        if (request.NotedStart == request.LogStartOffset)
        {
            inventory.FillStart(request.LogStartOffset);
        }

        // The list of a log with a short end names the segments that are given up.
        inventory.FillListed(request.AcceptsShortEnd
            ? _listed.Where(entry => entry.Key < inventory.Bases.LastOrDefault()).ToDictionary()
            : _listed);
        _isChanged |= inventory.IsChanged;
        return inventory;
    }

    /// <summary>False when the segment was cut: nothing behind it belongs to the log any more.</summary>
    private bool LoadSegment(long baseOffset, long limit, HashSet<string> names, List<IndexMark> logMarks)
    {
        LogSegment segment = store.Find(baseOffset);
        _segments.Add(segment);
        if (names.Contains(SegmentNames.Of(baseOffset, SegmentNames.Truncated)))
            segment.IsNewDamage(-1);
        bool isLast = limit == long.MaxValue;
        bool isTrusted = request.IsClean || limit <= request.RecoveryPoint;
        long size = store.SizeOf(baseOffset);
        Invariant.Check(size <= int.MaxValue, "a segment's size fits its index");
        bool hasIndexes = names.Contains(SegmentNames.Of(baseOffset, SegmentNames.Index))
            && names.Contains(SegmentNames.Of(baseOffset, SegmentNames.TimeIndex));
        // A roll syncs the log file; the indexes' last entries are synced by the flush after it, which moves the point on.
        bool areIndexesSynced = hasIndexes && (request.IsClean || limit < request.RecoveryPoint);
        _segmentMarks = logMarks.FindAll(mark => mark.SegmentOffset == baseOffset && mark.Offset <= limit);
        _isChanged |= _transactions.DropUnproven(segment, limit, areIndexesSynced, names, _listed, _segmentMarks);
        if (isTrusted && ((areIndexesSynced && !isLast) || size == 0))
        {
            // Nothing of it is opened before somebody wants to read it, or write to it.
            segment.IsSealedAndSynced = !isLast;
            segment.Appender.Publish(isLast ? baseOffset : EndOf(segment, limit), size);
            segment.SoundFrom = (int)size;
            return true;
        }
        using SegmentFile held = segment.Log.Acquire();
        if (isTrusted && !(hasIndexes && IndexChecks.HaveSaneTails(segment, limit, size)))
        {
            store.Logger.LogWarning(
                "Rebuilding the indexes of {Log}: they are missing or do not match the log", segment.Log.File.Path);
            segment.Index.Clear();
            segment.TimeIndex.Clear();
        }
        return Scan(segment, limit, size, isTrusted);
    }

    // Up to the next segment's base, unless a replica of a compacted log has a gap there wider than a segment can be.
    private static long EndOf(LogSegment segment, long limit) => Math.Min(limit, segment.BaseOffset + 1L + int.MaxValue);

    private bool Scan(LogSegment segment, long limit, long size, bool isTrusted)
    {
        bool isLast = limit == long.MaxValue;
        bool hasLostEntries = !isTrusted && IndexChecks.KeepTrustedEntries(segment, Math.Min(request.RecoveryPoint, limit), size);
        // A clean stop vouches for every byte: there a CRC is not worth the reading.
        long crcFrom = isTrusted ? long.MaxValue : request.RecoveryPoint;
        var isMarked = segment.IsDamaged;
        var found = Walk(segment, size, crcFrom, isTrusted);
        // A clean stop noted where the log ended. When its last header says otherwise, the CRCs decide.
        if (request.IsClean && isLast && found.Problem is null && found.NextOffset != request.RecoveryPoint)
            found = Walk(segment, size, crcFrom: 0, isTrusted);
        if (found.Problem is not null && !isTrusted)
        {
            // What was written whole may have been acknowledged since the last checkpoint.
            var writtenEnd = TornWrite.FindWrittenEnd(segment.Log.File, size, found);
            request = request with { HighWatermark = Math.Max(request.HighWatermark, writtenEnd) };
        }

        if (found.Problem is not null
            && (isMarked || found.IsOutOfOrder || IsDurableAt(found.NextOffset))
            && TryFindHoles(segment, limit, size, isMarked))
        {
            _epochs.Table.TruncateFromEnd(Math.Max(crcFrom, segment.BaseOffset));
            found = Walk(segment, size, crcFrom, isTrusted);
        }

        // The quorum checks and repairs the offsets of the metadata log itself.
        if (isLast && !MayHaveGaps && !partition.IsMetadata && found.NextOffset > request.PromisedEnd
            && EndsAfterGap(segment, size, found))
        {
            found = WalkToMisplacedEnd(segment, size, crcFrom, isTrusted);
        }

        _epochs.NoteUnread(segment, found.NextOffset, limit);
        bool isWhole = found.Problem is null && found.NextOffset <= limit;
        // What a truncation has taken was acknowledged, so it must not pass for a torn write.
        bool hasGap = isMarked && !(isLast && segment.Log.File.IsZeroFrom(found.SizeInBytes, size));
        if (!isWhole && (hasGap || IsDurableAt(Math.Min(found.NextOffset, limit - 1))))
        {
            if (!isLast)
            {
                KeepDamaged(segment, limit, size, found);
                return true;
            }

            GiveUpEnd(segment, size, found);
        }
        segment.Appender.Publish(isWhole && !isLast ? EndOf(segment, limit) : found.NextOffset, found.SizeInBytes);
        if (!isWhole)
            Cut(segment, found, size);
        // No CRC covers a batch's epoch and base offset. A wrong one would make this log look longer than a whole one.
        if (found.IsOutOfOrder || (found.EndsAfterGap && isLast && !MayHaveGaps))
            segment.MarkDamaged();
        _epochs.NoteScan(found);
        segment.SoundFrom = (int)(segment.IsDamaged ? found.SizeInBytes : found.CheckedFrom);
        segment.IsReady = true;
        segment.Appender.StoreIndexes();
        // Most of many logs were idle: nothing was taken from them that could come back, and no record is new.
        bool wasIdle = request.IsSynced && !hasLostEntries && found.NextOffset == request.RecoveryPoint;
        if (!(isTrusted || wasIdle) || !isWhole || !isLast || segment.IsDamaged)
        {
            // An empty file was not opened to be walked; that it is empty may be what was not synced.
            segment.Log.EnsureOpen();
            // A log that was written shortly before the crash has space reserved behind its end.
            if (isLast && !config.Preallocate)
                segment.Appender.Trim();
            segment.Appender.SyncRecords();
            segment.Appender.SyncIndexes();
            _isChanged = true;
        }
        segment.IsSealedAndSynced = !isLast;
        return isWhole;
    }

    private SegmentScanResult Walk(LogSegment segment, long size, long crcFrom, bool isTrusted)
    {
        var file = new SalvagedFile(segment.Log.File, size);
        var epochs = isTrusted ? null : _epochs;
        var found = SegmentScan.Run(
            segment, size, config.IndexIntervalBytes, crcFrom, epochs, request.PromisedEnd, file, _segmentMarks);
        _scannedBytes += found.ScannedBytes;
        return found.Problem is not null && file.HasFailedBetween(found.SizeInBytes, size)
            ? found with { Problem = "the device cannot read the file" }
            : found;
    }

    // The zeros that fill the last block of a direct write may follow that batch.
    private static bool EndsAfterGap(LogSegment segment, long size, in SegmentScanResult found) =>
        found.EndsAfterGap && (found.Problem is null || segment.Log.File.IsZeroFrom(found.SizeInBytes, size));

    // No batch follows the last one to tell against its base offset. But a replica notes a gap before it copies one,
    // so a gap that no checkpoint confirms is damage. The batch was written whole, and may have been acknowledged.
    private SegmentScanResult WalkToMisplacedEnd(LogSegment segment, long size, long crcFrom, bool isTrusted)
    {
        var found = WalkAnew(size);
        if (!EndsAfterGap(segment, size, found))
        {
            return found;
        }

        request = request with { HighWatermark = Math.Max(request.HighWatermark, found.EndWithoutGap) };
        return WalkAnew(found.LastPosition) with { Problem = "the base offset of the last batch is wrong" };

        SegmentScanResult WalkAnew(long end)
        {
            segment.Index.Clear();
            segment.TimeIndex.Clear();
            _epochs.Table.TruncateFromEnd(Math.Max(crcFrom, segment.BaseOffset));
            return Walk(segment, end, crcFrom, isTrusted);
        }
    }

    // Damage in promised records that has sound batches behind it. The next walk passes over it.
    private bool TryFindHoles(LogSegment segment, long limit, long size, bool isMarked)
    {
        segment.Holes = Array.FindAll(
            SegmentSurvey.FindHoles(segment, EndOf(segment, limit), (int)size, mayHaveGaps: true),
            hole => hole.EndPosition < size && (isMarked || IsDurableAt(hole.Range.FirstOffset)));
        if (segment.Holes is not [var first, ..])
        {
            return false;
        }

        store.Logger.LogError(
            "Damage in {Log} at position {Position}, offset {Offset}: the records after it are kept",
            segment.Log.File.Path,
            first.Position,
            first.Range.FirstOffset);
        segment.IsNewDamage(first.Position);
        segment.Index.Clear();
        segment.TimeIndex.Clear();
        return true;
    }

    private void GiveUpEnd(LogSegment segment, long size, in SegmentScanResult found)
    {
        var file = segment.Log.File;
        if (!request.AcceptsShortEnd)
        {
            throw new LogCorruptException(file.Path, found.SizeInBytes, ProblemOf(found))
            {
                Remains = RemainsTo(found.NextOffset),
            };
        }

        if (!file.IsZeroFrom(found.SizeInBytes, size))
        {
            var stray = new StrayFolder(store.Files, store.Directory, partition, request.TopicId);
            stray.Copy(file.Path, found.SizeInBytes);
            store.Logger.LogWarning(
                "{Partition}: a copy of the log's damaged end is kept in {Stray}", partition, stray.FolderPath);
        }
    }

    private void CheckEnd(long end)
    {
        if (_segments is [.., var last] && end < request.RecoveryPoint)
        {
            const string Problem = "the file ends below its recovery point";
            throw new LogCorruptException(last.Log.File.Path, last.SizeInBytes, Problem) { Remains = RemainsTo(end) };
        }

        if (Math.Max(end, request.LogStartOffset) < request.PromisedEnd)
        {
            var remains = RemainsTo(end);
            var lack = remains.PromisedEnd < 0 ? "may have been longer" : $"had reached {remains.PromisedEnd}";
            throw new LogCorruptException(store.Directory, $"the log ends at offset {end}, and {lack}")
            {
                Remains = remains,
            };
        }
    }

    private LogRemains RemainsTo(long end) =>
        new(_epochs.Table.EpochOf(end - 1), end, request.PromisedEnd < long.MaxValue ? request.PromisedEnd : -1);

    private bool IsDurableAt(long offset) => request.IsClean || offset < request.PromisedEnd;

    private static string ProblemOf(in SegmentScanResult found) => found.Problem ?? "the segment overlaps the next one";

    /// <summary>
    /// Old data is damaged, and where the log ends is known all the same: nothing is cut, and whoever reads there is told.
    /// </summary>
    private void KeepDamaged(LogSegment segment, long limit, long size, in SegmentScanResult found)
    {
        store.Logger.LogError(
            "Damage in {Log} at position {Position}, offset {Offset}: {Problem}",
            segment.Log.File.Path, found.SizeInBytes, found.NextOffset, ProblemOf(found));
        segment.IsNewDamage((int)found.SizeInBytes);
        segment.Appender.Publish(EndOf(segment, limit), size);
        segment.SoundFrom = (int)size;
        segment.IsReady = true;
        segment.Appender.Complete();
        segment.IsSealedAndSynced = true;
        _isChanged = true;
    }

    private void Cut(LogSegment segment, in SegmentScanResult found, long size)
    {
        if (segment.Log.File.IsZeroFrom(found.SizeInBytes, size))
        {
            store.Logger.LogInformation(
                "Removing {Bytes} preallocated bytes from {Log} that were never written",
                size - found.SizeInBytes,
                segment.Log.File.Path);
        }
        else
        {
            store.Logger.LogWarning(
                "Truncating {Log} at position {Position}, offset {Offset}, {Bytes} bytes: {Problem}",
                segment.Log.File.Path,
                found.SizeInBytes,
                found.NextOffset,
                size - found.SizeInBytes,
                ProblemOf(found));
        }
        _cutBytes += size - found.SizeInBytes;
        segment.Appender.Trim();
    }

    private void DropSegmentsBehind(List<long> bases, int last)
    {
        // Newest first, so that a crash here leaves no hole.
        for (int i = bases.Count - 1; i > last; i--)
        {
            _cutBytes += store.SizeOf(bases[i]);
            store.DeleteFiles(bases[i]);
        }
        store.SyncDirectory();
    }

    private LoadedLog Finish(HashSet<string> names)
    {
        long end = _segments.Count > 0 ? _segments[^1].NextOffset : request.LogStartOffset;
        if (request.AcceptsShortEnd)
        {
            store.List.Delete();
        }
        else
        {
            CheckEnd(end);
        }

        if (_segments.Count == 0 || end < request.LogStartOffset)
            StartEmptyAt(request.LogStartOffset);
        end = _segments[^1].NextOffset;
        long start = Math.Max(request.LogStartOffset, _segments[0].BaseOffset);
        _epochs.Finish(_segments, start, MayHaveGaps);
        ImmutableArray<LogSegment> segments = [.. _segments];
        // The replay removes snapshots beyond the end, and they must stay away when the log gets there again.
        _isChanged |= names.Any(name => SegmentNames.TryParse(name, SegmentNames.Snapshot, out long offset) && offset > end);
        DeleteMarksBefore(segments, names);
        _transactions.FitTo(segments[^1]);
        var times = request.AppendTimes?.Before(end) ?? new();
        var expiry = times.Expire(store.Resources.NowMs, store.Resources.ProducerIdExpirationMs);
        var replay = new ProducerReplay(store, names, segments, start, MayHaveGaps, MakeReady, expiry)
        {
            FollowsCleanStop = request.IsClean,
        };
        var producers = replay.Rebuild(_transactions.Unindexed);
        _scannedBytes += replay.WalkedBytes;
        _transactions.Flush(_segments);
        if (producers.Undecided.KnownFrom == end && names.Contains(segments[^1].MarkAtEnd.Name))
        {
            segments[^1].MarkedBytes = segments[^1].SizeInBytes;
        }

        if (_isChanged)
            store.SyncDirectory();
        foreach (LogSegment segment in segments)
            store.OpenFiles.Close(segment.Log);
        if (_scannedBytes + _cutBytes > 0)
        {
            // One line for each log that lost bytes; of thousands that did not, the directory tells how many they are.
            store.Logger.Log(
                _cutBytes > 0 ? LogLevel.Information : LogLevel.Debug,
                "Recovered {Partition}: offsets {Start} to {End}, {Scanned} bytes scanned, {Cut} bytes truncated",
                partition, start, end, _scannedBytes, _cutBytes);
        }
        return new LoadedLog
        {
            Segments = segments,
            Epochs = _epochs.Table,
            Producers = producers,
            AppendTimes = times,
            UnreplayedOffset = replay.UnreplayedOffset,
            LogStartOffset = start,
            LogEndOffset = end,
            IsStored = request.IsClean && !_isChanged && names.Contains(SegmentNames.Of(end, SegmentNames.Snapshot)),
            ScannedBytes = _scannedBytes,
            CutBytes = _cutBytes,
        };
    }

    // A replay from a snapshot in a segment that is gone would miss batches.
    private void DeleteMarksBefore(ImmutableArray<LogSegment> segments, HashSet<string> names)
    {
        if (IndexMark.Among(names).FindAll(mark => mark.Offset <= segments[0].BaseOffset) is { Count: > 0 } marks)
        {
            store.DeleteMarks(marks, segments);
            names.IntersectWith(store.Files.ListFiles(store.Directory));
        }
    }

    private void MakeReady(LogSegment segment) =>
        SegmentReadying.MakeReady(segment, config.IndexIntervalBytes, store.Logger);

    // Also when all that was left of the log was deleted by DeleteRecords before it was ever synced.
    private void StartEmptyAt(long offset)
    {
        // Out of the list first: if the disk fails here, what is in it is let go of once more.
        ImmutableArray<LogSegment> old = [.. _segments];
        _segments.Clear();
        foreach (LogSegment segment in old)
            segment.Log.Retire();
        foreach (LogSegment segment in old)
            store.DeleteFiles(segment.BaseOffset);
        _isChanged = true;
        _segments.Add(store.Create(offset, config.Preallocate ? config.SegmentBytes : 0));
    }
}
