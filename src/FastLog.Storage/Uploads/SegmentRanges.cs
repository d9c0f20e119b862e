using FastLog.Storage.Logs;
using FastLog.Storage.Segments;

namespace FastLog.Storage;

/// <summary>
/// A log as tiered storage sees it: a range of offsets for each segment. The log itself knows no store, and is only
/// told below which offset retention may take its files (<see cref="PartitionLog.TieredEndOffset"/>).
/// </summary>
public sealed class SegmentRanges
{
    private readonly SegmentSet _set;
    private (LogSegment? Segment, long Offset, int Position) _rangeStart;

    internal SegmentRanges(SegmentSet set) => _set = set;

    /// <summary>What the log has from the batch with an offset on, segment by segment.</summary>
    /// <param name="offset">Where to begin.</param>
    /// <param name="expiredBeforeMs">An older timestamp deletes records, so it is checked against the batches.</param>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    /// <exception cref="IOException">A segment cannot be read.</exception>
    public List<SegmentRange> From(long offset, long expiredBeforeMs = long.MinValue)
    {
        List<SegmentRange> ranges = [];
        _set.RunLocked(() =>
        {
            var segments = _set.Segments;
            var first = Math.Max(offset, _set.LogStartOffset);
            for (var i = segments.FloorIndex(first); i < segments.Length && first < _set.LogEndOffset; i++)
            {
                var (segment, isActive) = (segments[i], i + 1 == segments.Length);
                var end = isActive ? _set.LogEndOffset : segments[i + 1].BaseOffset;
                var sizeInBytes = segment.SizeInBytes - PositionOf(segment, first);
                var timestampMs = SegmentAge.FromMs(_set, segment, expiredBeforeMs);
                ranges.Add(new SegmentRange(first, end, sizeInBytes, timestampMs, isActive)
                {
                    FirstAppendMs = SegmentAge.FirstAppendMs(_set, segment),
                });
                first = end;
            }
        });
        return ranges;
    }

    /// <summary>Begins to read a closed range that <see cref="From"/> has named.</summary>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    /// <exception cref="IOException">The log has that range no more.</exception>
    public SegmentCopy OpenCopy(SegmentRange range)
    {
        SegmentCopy? copy = null;
        _set.RunLocked(() =>
        {
            var segments = _set.Segments;
            var index = segments.FloorIndex(range.FirstOffset);
            var segment = segments[index];
            if (range.FirstOffset >= _set.LogStartOffset
                && segments.ElementAtOrDefault(index + 1)?.BaseOffset == range.EndOffset
                && PositionOf(segment, range.FirstOffset) is var position
                && segment.SizeInBytes - position == range.SizeInBytes)
            {
                using var held = segment.Log.Acquire();
                held.EnsureOpen();
                copy = new SegmentCopy(_set, _set.ViewOf(segments, index), position, range.FirstOffset);
                segment.Log.Acquire();
            }
        });
        return copy ?? throw new IOException(
            $"the segment of {_set.Partition} at offset {range.FirstOffset} changed before it could be copied");
    }

    // Asked every second for the same offset, and an idle log's files are to stay closed.
    private int PositionOf(LogSegment segment, long offset)
    {
        if (offset <= segment.BaseOffset)
        {
            return 0;
        }

        if (_rangeStart.Segment != segment || _rangeStart.Offset != offset)
        {
            using var held = segment.Log.Acquire();
            _set.MakeReady(segment);
            _rangeStart = (segment, offset, (int)_set.FindCut(segment, offset).Position);
        }

        return _rangeStart.Position;
    }
}
