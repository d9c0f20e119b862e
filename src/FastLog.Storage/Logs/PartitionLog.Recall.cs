namespace FastLog.Storage;

/// <content>
/// A snapshot holds one batch of each producer, but one that has lost its answers sends five again. Refused as out of
/// order, it would write them a second time under a new epoch. So the log reads the others when one of them comes.
/// </content>
public sealed partial class PartitionLog
{
    // Batches that were in flight together lie close to each other, and appends wait while they are looked for.
    private const long RecalledBytesMax = 64 << 20;
    private const int RecalledOffsetsMin = 64;

    private void RecallEarlierBatches(ProducerState producer)
    {
        var (end, count, bytes) = (producer.Batches.Oldest.FirstOffset, (long)RecalledOffsetsMin, 0L);
        while (end > _segments[0].BaseOffset
            && bytes < RecalledBytesMax
            && producer.Batches is { Count: < ProducerBatches.Capacity, Oldest.FirstSequence: not 0 })
        {
            var segment = _segments[FloorIndex(_segments, end - 1)];
            var start = Math.Max(segment.BaseOffset, end - count);
            try
            {
                bytes += Math.Max(BatchScanner.WindowBytes, RecallBetween(segment, start, end, producer));
            }
            catch (DiskException failure) when (failure.IsUnreadable || failure.IsRefused)
            {
                // One old segment is no reason to take the directory offline.
                ReportIfUnreadable(_segments, segment, failure);
                break;
            }

            (end, count) = (start, Math.Min(count * 2, int.MaxValue));
        }

        producer.LacksEarlierBatches = false;
    }

    // The producers' state outlives a batch that is damaged or skipped, so it cannot vouch for a retry on its own.
    private bool HasBatchAt(long offset, out bool isSkipped)
    {
        isSkipped = false;
        if (offset < LogStartOffset || (Damage.Offset is null && !MayHaveGaps))
        {
            return true;
        }

        var segment = _segments[FloorIndex(_segments, offset)];
        try
        {
            return Damage.EndOfRangeAt(offset) is null && HasBatchIn(segment, offset, out isSkipped);
        }
        catch (DiskException failure) when (failure.IsUnreadable || failure.IsRefused)
        {
            ReportIfUnreadable(_segments, segment, failure);
            return false;
        }
    }

    private bool HasBatchIn(LogSegment segment, long offset, out bool isSkipped)
    {
        using var held = segment.Log.Acquire();
        MakeReady(segment);
        var scanner = BatchScanner.From(
            segment, stackalloc byte[BatchScanner.WindowBytes], offset, segment.SizeInBytes);
        while (scanner.MoveNext(segment.Holes) && scanner.Header is var header && header.BaseOffset <= offset)
        {
            if (header.LastOffset >= offset)
            {
                // A batch that compaction has emptied keeps its producer id.
                var isSound = scanner.HasValidCrc();
                isSkipped = isSound && (!header.HasProducerId || header.IsControl);
                return isSound && !isSkipped;
            }
        }

        isSkipped = false;
        return MayHaveGaps && !scanner.IsBroken;
    }

    // Returns the bytes that were walked over.
    private long RecallBetween(LogSegment segment, long start, long end, ProducerState producer)
    {
        using var held = segment.Log.Acquire();
        MakeReady(segment);
        var scanner = BatchScanner.From(segment, stackalloc byte[BatchScanner.WindowBytes], start, segment.SizeInBytes);
        var startPosition = scanner.NextPosition;
        var found = new Stack<ProducerBatch>();
        while (scanner.MoveNext() && scanner.Header is var header && header.LastOffset < end)
        {
            if (header.LastOffset >= start
                && (header.ProducerId, header.ProducerEpoch) == (producer.ProducerId, producer.Epoch)
                && !header.IsControl
                && scanner.HasValidCrc())
            {
                found.Push(new(header.LastSequence, header.LastOffset, header.LastOffsetDelta, header.MaxTimestamp));
            }
        }

        foreach (var batch in found)
        {
            producer.Batches.AddOldest(batch);
        }

        return scanner.NextPosition - startPosition;
    }
}
