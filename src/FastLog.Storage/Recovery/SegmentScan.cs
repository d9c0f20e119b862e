using FastLog.Records;
using FastLog.Storage.Recovery;
using FastLog.Storage.Segments;

namespace FastLog.Storage;

/// <summary>What a walk over a segment found.</summary>
/// <param name="NextOffset">The offset after the last sound batch.</param>
/// <param name="SizeInBytes">Where the sound batches end in the file.</param>
/// <param name="ScannedBytes">Bytes walked over.</param>
/// <param name="CheckedFrom">From here on every batch's CRC was checked.</param>
/// <param name="Problem">Why the walk ended before the end of the file; null when it did not.</param>
/// <param name="LastEpoch">The leader epoch of the last sound batch; -1 for none.</param>
/// <param name="IsOutOfOrder">A batch has a higher leader epoch or base offset than the one behind it allows.</param>
/// <param name="EndsAfterGap">Offsets are left out before the last sound batch.</param>
/// <param name="Witness">
/// The epoch and offset of the last batch whose epoch was not learned and is that of the next batch too; null for none.
/// </param>
internal readonly record struct SegmentScanResult(
    long NextOffset,
    long SizeInBytes,
    long ScannedBytes,
    long CheckedFrom,
    string? Problem,
    int LastEpoch,
    bool IsOutOfOrder,
    bool EndsAfterGap,
    EpochEntry? Witness)
{
    /// <summary>The real end of the last batch, if its neighbours show that its base offset is wrong; else 0.</summary>
    public long MisplacedEnd { get; init; }

    /// <summary>Where the last sound batch begins in the file.</summary>
    public long LastPosition { get; init; }

    /// <summary>The offset after that batch, if it followed the one walked before it without a gap.</summary>
    public long EndWithoutGap { get; init; }
}

/// <summary>
/// Walks the batches of one segment and fills what its indexes miss: the way to the end of an active segment, the repair
/// of a lost index, and recovery after a crash are this one walk with more or less checking.
/// </summary>
internal static class SegmentScan
{
    /// <summary>Walks from the last place both indexes know; once more and from the start if that leads nowhere.</summary>
    /// <param name="segment">Its indexes hold trusted entries only.</param>
    /// <param name="end">Where to stop.</param>
    /// <param name="indexIntervalBytes">index.interval.bytes.</param>
    /// <param name="crcFromOffset">The CRC of batches that end at or beyond it is checked.</param>
    /// <param name="epochs">Learns the epochs of those batches; null where they are known.</param>
    /// <param name="promisedEnd">A wrong CRC below it is no torn write, so the walk notes it and goes on.</param>
    /// <param name="file">Another way to the segment's bytes; null for the usual one.</param>
    /// <param name="marks">Those of the segment; null for none.</param>
    public static SegmentScanResult Run(
        LogSegment segment,
        long end,
        int indexIntervalBytes,
        long crcFromOffset,
        EpochRecovery? epochs,
        long promisedEnd = 0,
        IReadableFile? file = null,
        List<IndexMark>? marks = null)
    {
        file ??= segment.Log.File;
        var timedOffset = FindTimedOffset(segment, marks ?? []);
        var found = Walk(segment, file, end, indexIntervalBytes, crcFromOffset, epochs, promisedEnd, timedOffset);
        // An entry points at a batch. From where there is none the walk does not begin, and the index was not true.
        if (found.ScannedBytes > 0 || segment.Index.Count == 0)
            return found;
        segment.Index.Clear();
        segment.TimeIndex.Clear();
        return Walk(segment, file, end, indexIntervalBytes, crcFromOffset, epochs, promisedEnd, timedOffset: -1);
    }

    // No batch below it has a larger timestamp than the time index. Where timestamps have stopped rising, the last
    // entry lies far back, and only a mark shows that no later one is lost.
    private static long FindTimedOffset(LogSegment segment, List<IndexMark> marks)
    {
        var (timestampMs, offset) = segment.TimeIndex.Last;
        return marks
            .Where(mark => mark.MaxTimestampMs <= timestampMs)
            .Select(mark => mark.Offset)
            .Append(segment.TimeIndex.Count > 0 ? offset : -1)
            .Max();
    }

    private static SegmentScanResult Walk(
        LogSegment segment,
        IReadableFile file,
        long end,
        int indexIntervalBytes,
        long crcFromOffset,
        EpochRecovery? epochs,
        long promisedEnd,
        long timedOffset)
    {
        (long lastIndexed, int indexPosition) =
            segment.Index.Count > 0 ? segment.Index[segment.Index.Count - 1] : (segment.BaseOffset - 1, 0);
        (segment.MaxTimestampMs, segment.MaxTimestampOffset) = segment.TimeIndex.Last;
        int timePosition = timedOffset >= 0 ? segment.Index.PositionAtOrBefore(timedOffset) : 0;
        long start = Math.Max(0, Math.Min(indexPosition, timePosition));
        segment.FirstTimestampMs = ReadFirstTimestamp(file, end);
        segment.Appender.BytesSinceIndexEntry = 0;

        using BatchCrc crc = new(file);
        BatchScanner scanner = new(file, stackalloc byte[BatchScanner.WindowBytes], start, end);
        long nextOffset = segment.BaseOffset;
        string? problem = null;
        long checkedFrom = -1;
        int lastEpoch = -1;
        bool isOutOfOrder = false;
        bool endsAfterGap = false;
        long gapStart = 0;
        long endWithoutGap = 0;
        long lastPosition = 0;
        EpochEntry? witness = null;
        var holes = Array.FindAll(segment.Holes, hole => hole.HasRemains && hole.EndPosition < end);
        for (var expected = start; scanner.MoveNext(holes); expected = scanner.NextPosition)
        {
            RecordBatchHeader header = scanner.Header;
            bool isFresh = header.LastOffset >= crcFromOffset;
            if (scanner.Position > expected)
            {
                // An epoch that began within the hole cannot be learned from the batches.
                isOutOfOrder |= isFresh && epochs?.Table.LatestEpoch >= 0
                    && epochs.Table.LatestEpoch != header.PartitionLeaderEpoch;
                nextOffset = header.BaseOffset;
                segment.Appender.BytesSinceIndexEntry = int.MaxValue;
            }

            problem = FindProblem(header, segment.BaseOffset, nextOffset);
            if (problem is null && (Placeholder.Matches(header) || (isFresh && !crc.IsValid(header, scanner.Position))))
            {
                if (Placeholder.Matches(header)
                    || header.NextOffset <= promisedEnd
                    || crc.HasFlippedBit(header, scanner.Position)
                    || TornWrite.IsRuledOut(file, header, scanner.Position))
                {
                    segment.IsNewDamage((int)scanner.Position);
                }
                else
                {
                    problem = "the CRC is wrong";
                }
            }

            // An offset within the gap tells against the batch before. A lower one is wrong itself, as when a write is torn.
            isOutOfOrder |= endsAfterGap && header.BaseOffset >= gapStart && header.BaseOffset < nextOffset;
            if (problem is not null)
            {
                var isMisplaced = endsAfterGap && header.BaseOffset == endWithoutGap && endWithoutGap < nextOffset;
                return EndAt(scanner.Position) with { MisplacedEnd = isMisplaced ? endWithoutGap : 0 };
            }

            isOutOfOrder |= isFresh && header.PartitionLeaderEpoch < lastEpoch;
            if (epochs is not null && checkedFrom < 0 && lastEpoch >= 0 && header.PartitionLeaderEpoch == lastEpoch)
                witness = new EpochEntry(lastEpoch, nextOffset - 1);
            lastEpoch = header.PartitionLeaderEpoch;
            endsAfterGap = header.BaseOffset > (scanner.Position > start || start == 0 ? nextOffset : lastIndexed);
            gapStart = nextOffset;
            lastPosition = scanner.Position;
            endWithoutGap = nextOffset + header.LastOffsetDelta + 1;
            if (isFresh && checkedFrom < 0)
                checkedFrom = scanner.Position;
            if (isFresh)
                epochs?.Learn(ref scanner);
            segment.Appender.Account(header, (int)scanner.Position, indexIntervalBytes, indexesFit: header.LastOffset > lastIndexed);
            nextOffset = header.NextOffset;
        }
        if (scanner.IsBroken)
            problem = "this is not a complete batch";
        return EndAt(scanner.NextPosition);

        SegmentScanResult EndAt(long position) =>
            new(nextOffset, position, position - start, checkedFrom < 0 ? position : checkedFrom, problem, lastEpoch,
                isOutOfOrder, endsAfterGap, witness)
            {
                LastPosition = lastPosition,
                EndWithoutGap = endWithoutGap,
            };
    }

    private static string? FindProblem(in RecordBatchHeader header, long baseOffset, long offsetMin)
    {
        if (header.BaseOffset < offsetMin)
            return $"base offset {header.BaseOffset} where at least {offsetMin} was expected";
        if (header.LastOffset - baseOffset > int.MaxValue)
            return $"offset {header.LastOffset} does not belong to this segment";
        return null;
    }

    private static long ReadFirstTimestamp(IReadableFile file, long end)
    {
        BatchScanner scanner = new(file, stackalloc byte[RecordBatchHeader.SizeInBytes], 0, end);
        return scanner.MoveNext() ? scanner.Header.MaxTimestamp : RecordBatchHeader.NoTimestamp;
    }
}
