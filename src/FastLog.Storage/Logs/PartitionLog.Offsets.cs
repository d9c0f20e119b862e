using FastLog.Records;

namespace FastLog.Storage;

/// <content>Finding offsets by time; and replay.</content>
public sealed partial class PartitionLog
{
    // What one batch may unpack to while a timestamp is looked for in it.
    private const int DecompressedSizeMaxBytes = 104857600;

    /// <summary>Reads the batches one after the other, from the one that contains an offset on.</summary>
    /// <param name="fromOffset">Where to start.</param>
    /// <param name="upperBoundOffset">Batches that reach it or lie beyond are left out.</param>
    /// <param name="readBytesMax">The most bytes to read at once; a batch of any size is taken all the same.</param>
    public BatchCursor ReadBatches(
        long fromOffset, long upperBoundOffset, int readBytesMax = BatchCursor.ReadBytesMax) =>
        new(this, fromOffset, upperBoundOffset, readBytesMax);

    /// <summary>
    /// The first record at or beyond the log's start whose timestamp is at or beyond the given one; to the record, also
    /// inside compressed batches.
    /// </summary>
    /// <param name="timestampMs">The time.</param>
    /// <param name="firstOffset">Records below it do not count either.</param>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    public TimestampedOffset OffsetForTimestamp(long timestampMs, long firstOffset = 0) =>
        OfOneState(segments => FindTimestamp(segments, timestampMs, Math.Max(firstOffset, LogStartOffset)));

    // A batch may begin before the log's start: of its records only those from firstOffset on count.
    private TimestampedOffset FindTimestamp(LogSegment[] segments, long timestampMs, long firstOffset)
    {
        long start = LogStartOffset;
        foreach (LogSegment segment in segments)
        {
            (long maxTimestampMs, _) = MaxTimestampOf(segment);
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
        (long largest, long offset) = segments.Select(MaxTimestampOf).MaxBy(newest => newest.TimestampMs);
        return largest < 0 ? TimestampedOffset.None
            : offset < LogStartOffset ? new TimestampedOffset(offset, largest, EpochOf(offset))
            : FindTimestamp(segments, largest, firstOffset: 0);
    });

    /// <summary>The largest timestamp of the log's records in ms, -1 for none.</summary>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    public long MaxTimestampMs => OfOneState(segments => segments.Max(segment => MaxTimestampOf(segment).TimestampMs));

    // A segment that is removed or replaced while it is looked at gives no answer, or a wrong one.
    private T OfOneState<T>(Func<LogSegment[], T> question)
    {
        while (true)
        {
            LogSegment[] segments = Segments;
            try
            {
                T answer = question(segments);
                if (segments == Segments)
                    return answer;
            }
            catch (DiskException) when (segments != Segments)
            {
            }
            catch (DiskException)
            {
                throw new LogUnavailableException(Partition);
            }
        }
    }

    // The active segment's pair is changed by appends, under the lock.
    private (long TimestampMs, long Offset) MaxTimestampOf(LogSegment segment)
    {
        if (!segment.IsReady && segment.Log.TryAcquire())
        {
            using (segment.Log)
                MakeReady(segment);
        }
        lock (_lock)
            return (segment.MaxTimestampMs, segment.MaxTimestampOffset);
    }

    private TimestampedOffset FindTimestamp(LogSegment segment, long timestampMs, long startOffset, long firstOffset)
    {
        if (!segment.Log.TryAcquire())
            return TimestampedOffset.None;
        (long TimestampMs, long Offset) entry;
        try
        {
            MakeReady(segment);
            entry = segment.TimeIndex.AtOrBefore(timestampMs);
        }
        finally
        {
            segment.Log.Dispose();
        }

        using PooledBufferWriter scratch = new();
        using var atEntry = ReadBatches(Math.Max(entry.Offset, startOffset), segment.NextOffset);

        // The index has no checksum, and a search from a wrong entry would skip records.
        var hasBatch = atEntry.MoveNext();
        var isSound = entry.Offset <= startOffset || (hasBatch && atEntry.Header.MaxTimestamp == entry.TimestampMs);
        using var fromStart = isSound ? null : ReadBatches(startOffset, segment.NextOffset);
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
            throw new LogUnavailableException(Partition);
        return TimestampedOffset.None;
    }

    private static TimestampedOffset FindInBatch(
        BatchCursor batches, long timestampMs, long firstOffset, PooledBufferWriter scratch)
    {
        RecordBatchView batch = new(batches.Batch.Span);
        int epoch = batch.Header.PartitionLeaderEpoch;
        foreach (RecordView record in batch.Records(scratch, DecompressedSizeMaxBytes))
        {
            if (record.Offset >= firstOffset && record.TimestampMs >= timestampMs)
                return new TimestampedOffset(record.Offset, record.TimestampMs, epoch);
        }
        return TimestampedOffset.None;
    }
}
