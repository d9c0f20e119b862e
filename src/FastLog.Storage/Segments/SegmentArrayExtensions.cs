using System.Collections.Immutable;

namespace FastLog.Storage;

/// <summary>Finds the segment of an offset among those of a log.</summary>
internal static class SegmentArrayExtensions
{
    /// <summary>The last segment whose base is at or below the offset; the first one for offsets below all.</summary>
    public static LogSegment Floor(this ImmutableArray<LogSegment> segments, long offset) =>
        segments[segments.FloorIndex(offset)];

    /// <summary>The bytes from an offset to the log's end, if the records of its segment are equally large.</summary>
    public static long EstimateBytesFrom(this ImmutableArray<LogSegment> segments, long offset)
    {
        var bytes = 0.0;
        for (var i = segments.FloorIndex(offset); i < segments.Length; i++)
        {
            var (nextOffset, sizeInBytes) = segments[i].Tail;
            var offsetsCount = Math.Max(1, nextOffset - segments[i].BaseOffset);
            bytes += sizeInBytes * Math.Clamp((double)(nextOffset - offset) / offsetsCount, 0, 1);
        }

        return (long)bytes;
    }

    /// <summary>About when the record at an offset was written, without a read; negative if that is unknown.</summary>
    public static long EstimateTimestampAt(this ImmutableArray<LogSegment> segments, long offset)
    {
        var index = segments.FloorIndex(offset);
        var segment = segments[index];
        var (startMs, endMs) = (segment.FirstTimestampMs, segment.MaxTimestampMs);
        startMs = index > 0 ? Math.Max(startMs, segments[index - 1].MaxTimestampMs) : startMs;
        var share = (double)(offset - segment.BaseOffset) / Math.Max(1, segment.NextOffset - segment.BaseOffset);
        return startMs < 0 || startMs > endMs ? endMs : startMs + (long)((endMs - startMs) * Math.Clamp(share, 0, 1));
    }

    public static int FloorIndex(this ImmutableArray<LogSegment> segments, long offset)
    {
        var (low, high) = (0, segments.Length - 1);
        while (low < high)
        {
            var middle = low + ((high - low + 1) / 2);
            (low, high) = segments[middle].BaseOffset <= offset ? (middle, high) : (low, middle - 1);
        }

        return low;
    }
}
