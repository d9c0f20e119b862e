using FastLog.Storage.Producers;

namespace FastLog.Storage;

/// <summary>Looks in a log's segments for batches that a producer sends again. Used under the log's lock.</summary>
internal readonly struct RetryLookup(SegmentSet set)
{
    // Batches that were in flight together lie close to each other, and appends wait while they are looked for.
    private const long RecalledBytesMax = 64 << 20;
    private const int RecalledOffsetsMin = 64;

    /// <summary>
    /// A snapshot holds one batch of each producer, but one that has lost its answers sends five again. Refused as
    /// out of order, it would write them a second time under a new epoch. So the others are read when one comes.
    /// </summary>
    public void RecallEarlierBatches(ProducerState producer)
    {
        // The search may be long even in the page cache, so it is always for a thread of the disk.
        set.Store.BeforeLock();
        var (end, count, bytes) = (producer.Batches.Oldest.FirstOffset, (long)RecalledOffsetsMin, 0L);
        while (end > set.Segments[0].BaseOffset
            && bytes < RecalledBytesMax
            && producer.LacksEarlierBatches
            && producer.Batches is { Count: < ProducerBatches.Capacity, Oldest.FirstSequence: not 0 })
        {
            var segment = set.Segments.Floor(end - 1);
            var start = Math.Max(segment.BaseOffset, end - count);
            try
            {
                bytes += Math.Max(BatchScanner.WindowBytes, RecallBetween(segment, start, end, producer));
            }
            catch (DiskException failure) when (failure.IsUnreadable || failure.IsRefused)
            {
                // One old segment is no reason to take the directory offline.
                set.ReportIfUnreadable(set.Segments, segment, failure);
                break;
            }

            (end, count) = (start, Math.Min(count * 2, int.MaxValue));
        }

        producer.LacksEarlierBatches = false;
    }

    // The producers' state outlives a batch that is damaged or skipped, so it cannot vouch for a retry on its own.
    public bool HasBatchAt(long offset, out bool isSkipped)
    {
        isSkipped = false;
        if (offset < set.LogStartOffset || (set.Damage.Offset is null && !set.MayHaveGaps))
        {
            return true;
        }

        var segment = set.Segments.Floor(offset);
        try
        {
            return set.Damage.EndOfRangeAt(offset) is null && HasBatchIn(segment, offset, out isSkipped);
        }
        catch (DiskException failure) when (failure.IsUnreadable || failure.IsRefused)
        {
            set.ReportIfUnreadable(set.Segments, segment, failure);
            return false;
        }
    }

    private bool HasBatchIn(LogSegment segment, long offset, out bool isSkipped)
    {
        using var held = segment.Log.Acquire();
        set.MakeReady(segment);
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
        return set.MayHaveGaps && !scanner.IsBroken;
    }

    // Returns the bytes that were walked over.
    private long RecallBetween(LogSegment segment, long start, long end, ProducerState producer)
    {
        using var held = segment.Log.Acquire();
        set.MakeReady(segment);
        var scanner = BatchScanner.From(segment, stackalloc byte[BatchScanner.WindowBytes], start, segment.SizeInBytes);
        var startPosition = scanner.NextPosition;
        var found = new Stack<ProducerBatch>();
        while (scanner.MoveNext() && scanner.Header is var header && header.LastOffset < end)
        {
            if (header.LastOffset >= start && ProducerReset.Matches(header))
            {
                // What has this id before it was written by a producer of another cluster.
                found.Clear();
                producer.LacksEarlierBatches = false;
            }
            else if (header.LastOffset >= start
                && (header.ProducerId, header.ProducerEpoch) == (producer.ProducerId, producer.Epoch)
                && !header.IsControl
                && scanner.HasValidCrc())
            {
                found.Push(new(header.LastSequence, header.LastOffset, header.LastOffsetDelta, header.MaxTimestamp));
            }
        }

        using var memory = set.InMemory();
        foreach (var batch in found)
        {
            producer.Batches.AddOldest(batch);
        }

        return scanner.NextPosition - startPosition;
    }
}
