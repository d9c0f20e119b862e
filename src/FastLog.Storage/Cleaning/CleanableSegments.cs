using System.Collections.Immutable;

namespace FastLog.Storage;

/// <summary>Sums up a log's segments for the rules that decide what is cleaned, and in which groups.</summary>
internal static class CleanableSegments
{
    /// <summary>What could be cleaned now below a last stable offset.</summary>
    /// <exception cref="DiskException">A segment cannot be looked at.</exception>
    public static CleanableRange Find(PartitionLog log, long upperBoundOffset)
    {
        var (set, producers) = (log.Set, log.Producers);
        var bound = Math.Min(upperBoundOffset, set.DurableEndOffset);
        bound = Math.Min(bound, producers.LastStableOffset(bound));
        var (config, cleanedOffset, segments) = (set.Config, set.NotedCleanedOffset, set.Segments);
        var needsTimes = config.MinCompactionLagMs > 0 || config.MaxCompactionLagMs < long.MaxValue;
        var summaries = ImmutableArray.CreateRange(segments, segment =>
            Summarize(set, segment, needsTimes && segment.NextOffset > cleanedOffset && segment != segments[^1]));
        var range = CleanableRange.Of(summaries.AsSpan(), cleanedOffset, set.LogStartOffset, bound, config, set.NowMs);
        return range with
        {
            HasExpiredTombstones = config.HasCompactionDeadline && range is { IsEmpty: true, CleanBytes: > 0 }
                && range.FirstDirtyOffset <= range.EndOffset
                && log.Compaction.HasExpiredTombstones(set.NowMs, config.DeleteRetentionMs),
        };
    }

    /// <summary>Segments as <see cref="SegmentGroups"/> sees them; indexes are opened for it.</summary>
    public static SegmentSummary[] SummarizeIndexes(ImmutableArray<LogSegment> segments) =>
    [
        .. segments.Select(segment => new SegmentSummary(
            segment.BaseOffset, segment.NextOffset, segment.SizeInBytes, IndexBytesOf(segment), -1, -1)),
    ];

    // A record without a timestamp, or with one from a clock that is ahead, is as old as its stay in the log.
    private static long OldestMs(SegmentSet set, LogSegment segment) => Math.Min(
        segment.ReadFirstTimestampMs() is > 0 and var timestampMs ? timestampMs : long.MaxValue,
        SegmentAge.FirstAppendMs(set, segment));

    private static long IndexBytesOf(LogSegment segment)
    {
        if (!segment.Log.TryAcquire())
        {
            return 0;
        }

        using var held = segment.Log;
        return Math.Max(
            (long)segment.Index.Count * OffsetIndex.EntrySizeBytes,
            (long)segment.TimeIndex.Count * TimeIndex.EntrySizeBytes);
    }

    private static SegmentSummary Summarize(SegmentSet set, LogSegment segment, bool withTimes)
    {
        var (maxTimestampMs, firstTimestampMs) =
            withTimes ? (set.MaxTimestampOf(segment).TimestampMs, OldestMs(set, segment)) : (-1, -1);
        var (nextOffset, size) = segment.Tail;
        return new SegmentSummary(segment.BaseOffset, nextOffset, size, 0, maxTimestampMs, firstTimestampMs);
    }
}
