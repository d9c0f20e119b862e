using System.Collections.Immutable;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>Finds offsets by time.</summary>
internal sealed class TimeSearch(SegmentSet set, LogReader reader)
{
    /// <summary>
    /// The first record at or beyond the log's start whose timestamp is at or beyond the given one; to the record, also
    /// inside compressed batches.
    /// </summary>
    /// <param name="timestampMs">The time.</param>
    /// <param name="firstOffset">Records below it do not count either.</param>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    public TimestampedOffset OffsetForTimestamp(long timestampMs, long firstOffset = 0) =>
        OfOneState(segments => FindTimestamp(segments, timestampMs, Math.Max(firstOffset, set.LogStartOffset)));

    // A batch may begin before the log's start: of its records only those from firstOffset on count.
    private TimestampedOffset FindTimestamp(ImmutableArray<LogSegment> segments, long timestampMs, long firstOffset)
    {
        long start = set.LogStartOffset;
        foreach (LogSegment segment in segments)
        {
            (long maxTimestampMs, _) = set.MaxTimestampOf(segment);
            if (maxTimestampMs < timestampMs || segment.NextOffset <= start)
                continue;
            TimestampedOffset found = FindTimestamp(segment, timestampMs, Math.Max(start, segment.BaseOffset), firstOffset);
            if (found != TimestampedOffset.None)
                return found;
        }
        return TimestampedOffset.None;
    }

    /// <summary>
    /// The first record that has the log's largest timestamp (KIP-734). As in Kafka, that may be a deleted one while its
    /// segment is there: it tells when the log was last written to. Of a batch that is deleted as a whole it is the last.
    /// </summary>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    public TimestampedOffset MaxTimestampOffset() => OfOneState(segments =>
    {
        (long largest, long offset) = segments.Select(set.MaxTimestampOf).MaxBy(newest => newest.TimestampMs);
        return largest < 0 ? TimestampedOffset.None
            : offset < set.LogStartOffset ? new TimestampedOffset(offset, largest, set.Epochs.EpochOf(offset))
            : FindTimestamp(segments, largest, firstOffset: 0);
    });

    /// <summary>The largest timestamp of the log's records in ms, -1 for none.</summary>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    public long MaxTimestampMs => OfOneState(segments => segments.Max(segment => set.MaxTimestampOf(segment).TimestampMs));

    // A segment that is removed or replaced while it is looked at gives no answer, or a wrong one.
    private T OfOneState<T>(Func<ImmutableArray<LogSegment>, T> question)
    {
        while (true)
        {
            var segments = set.Segments;
            try
            {
                T answer = question(segments);
                if (segments == set.Segments)
                    return answer;
            }
            catch (DiskException) when (segments != set.Segments)
            {
            }
            catch (DiskException)
            {
                throw new LogUnavailableException(set.Partition);
            }
        }
    }

    private TimestampedOffset FindTimestamp(LogSegment segment, long timestampMs, long startOffset, long firstOffset)
    {
        if (!segment.Log.TryAcquire())
            return TimestampedOffset.None;
        (long TimestampMs, long Offset) entry;
        try
        {
            set.MakeReady(segment);
            entry = segment.TimeIndex.AtOrBefore(timestampMs);
        }
        finally
        {
            segment.Log.Dispose();
        }

        using PooledBufferWriter scratch = new();
        using var atEntry = reader.ReadBatches(Math.Max(entry.Offset, startOffset), segment.NextOffset);

        // The index has no checksum, and a search from a wrong entry would skip records.
        var hasBatch = atEntry.MoveNext();
        var isSound = entry.Offset <= startOffset || (hasBatch && atEntry.Header.MaxTimestamp == entry.TimestampMs);
        using var fromStart = isSound ? null : reader.ReadBatches(startOffset, segment.NextOffset);
        var batches = fromStart ?? atEntry;
        for (hasBatch = fromStart?.MoveNext() ?? hasBatch; hasBatch; hasBatch = batches.MoveNext())
        {
            if (batches.Header.MaxTimestamp < timestampMs)
                continue;
            TimestampedOffset found = FindInBatch(batches, timestampMs, firstOffset, scratch);
            if (found != TimestampedOffset.None)
                return found;
        }
        if (batches.Status == ReadStatus.StorageError)
            throw new LogUnavailableException(set.Partition);
        return TimestampedOffset.None;
    }

    private static TimestampedOffset FindInBatch(
        BatchCursor batches, long timestampMs, long firstOffset, PooledBufferWriter scratch)
    {
        RecordBatchView batch = new(batches.Batch.Span);
        int epoch = batch.Header.PartitionLeaderEpoch;
        foreach (RecordView record in batch.Records(scratch, LogReader.DecompressedSizeMaxBytes))
        {
            if (record.Offset >= firstOffset && record.TimestampMs >= timestampMs)
                return new TimestampedOffset(record.Offset, record.TimestampMs, epoch);
        }
        return TimestampedOffset.None;
    }
}
