using FastLog.Records;

namespace FastLog.Storage.Parts;

/// <summary>
/// Finds the first record that a consumer has yet to read. It reads batch headers only, and does not count as a reader:
/// that would start a read-ahead and change how the log is written.
/// </summary>
internal sealed class UnreadSearch(SegmentSet set)
{
    private const int BatchesMax = 256;

    private int _batchesCount;
    private long _offset;

    /// <summary>Passes over transaction markers, aborted records and what compaction has removed.</summary>
    /// <returns>The record's offset and timestamp. Without a timestamp, the offset is where a later search goes on.
    /// </returns>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="LogUnavailableException">The log is closed.</exception>
    public (long Offset, long? TimestampMs) Find(long offset, long lastStableOffset, long highWatermark)
    {
        _offset = offset;
        var segments = set.Segments;
        for (var index = segments.FloorIndex(offset); index < segments.Length && _offset < highWatermark; index++)
        {
            var segment = segments[index];
            if (!set.IsUsable || !segment.Log.TryAcquire())
            {
                break;
            }

            using var held = segment.Log;
            set.MakeReady(segment);
            if (EndsIn(segment, lastStableOffset, highWatermark, out var timestampMs))
            {
                return (Math.Min(_offset, highWatermark), timestampMs);
            }
        }

        return (_offset, null);
    }

    // The records of a batch count as evenly spaced, which saves reading and decompressing it.
    private static long TimestampAt(long offset, in RecordBatchHeader batch) =>
        batch is { TimestampType: TimestampType.CreateTime, HasDeleteHorizon: false, BaseTimestamp: >= 0 }
            ? batch.BaseTimestamp + (long)((double)(batch.MaxTimestamp - batch.BaseTimestamp)
                * (offset - batch.BaseOffset) / Math.Max(1, batch.LastOffsetDelta))
            : batch.MaxTimestamp;

    private bool EndsIn(LogSegment segment, long lastStableOffset, long highWatermark, out long? timestampMs)
    {
        timestampMs = null;
        _offset = Math.Max(_offset, segment.BaseOffset);
        var scanner =
            BatchScanner.From(segment, stackalloc byte[BatchScanner.WindowBytes], _offset, segment.SizeInBytes);
        while (scanner.MoveNext(segment.Holes))
        {
            var batch = scanner.Header;
            if (batch.NextOffset <= _offset)
            {
                continue;
            }

            _offset = Math.Max(_offset, batch.BaseOffset);
            if (_offset >= highWatermark || ++_batchesCount > BatchesMax)
            {
                return true;
            }

            if (batch is { IsControl: false, RecordsCount: > 0 } && !(_offset < lastStableOffset && IsAborted(batch)))
            {
                timestampMs = TimestampAt(_offset, batch);
                return true;
            }

            _offset = batch.NextOffset;
        }

        return scanner.IsBroken;
    }

    private bool IsAborted(RecordBatchHeader batch) => batch.IsTransactional && new AbortSearch(set)
        .AbortedBetween(batch.BaseOffset, batch.NextOffset).Exists(aborted => aborted.ProducerId == batch.ProducerId);
}
