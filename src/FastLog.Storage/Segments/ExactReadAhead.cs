using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Storage.Segments;

namespace FastLog.Storage;

/// <summary>
/// Knows which bytes a read of old records touches, so that the kernel reads them in a few large
/// requests. The caller holds a reference to the segment's file, and the segment is ready.
/// </summary>
internal static class ExactReadAhead
{
    /// <summary>A reader that names no bound may stop early.</summary>
    private const int UnboundedBytesMax = 2 * 1024 * 1024;

    /// <summary>For a read that is made now, as one piece.</summary>
    public static void Begin(in SegmentView view, long offset, int maxBytes)
    {
        var file = view.Segment.Log;
        if (DiskAccess.IsBackground && (maxBytes > 0 || file.Disk.Device.HasCommits) && file.File.Handle is not null
            && !SegmentReader.IsAtHand(view, offset, maxBytes))
        {
            var (start, end) = RangeOf(view, offset, Math.Min(maxBytes, UnboundedBytesMax));
            PageCache.Request(file, start, Math.Min(end, file.CachedFrom));
        }
    }

    /// <summary>For a fetch that can wait for its turns; null if it need not.</summary>
    public static PageLoad? FindLoad(in SegmentView view, long offset, int maxBytes, BacklogKind kind)
    {
        var (start, end) = RangeOf(view, offset, maxBytes);
        return PageLoad.Find(view.Segment.Log, kind, start, end, endMax: end);
    }

    // The check covers whole blocks, and one more batch on each side.
    private static (long Start, long End) RangeOf(in SegmentView view, long offset, int maxBytes)
    {
        const int BlockBytes = VerifiedBytes.BlockBytes;
        var (segment, index) = (view.Segment, view.Segment.Index);
        long start = segment.Contains(offset) ? index.PositionAtOrBefore(offset) : 0;

        // An entry of the index names the last offset of its batch, so the run may begin only at the next entry.
        long runStart = index.BatchStartAfter(start) ?? view.SizeInBytes;
        var runEnd = Math.Max(runStart + maxBytes, index.BatchStartAfter(runStart) ?? view.SizeInBytes);
        var checkedEnd = index.BatchStartAfter(runEnd + BlockBytes) ?? view.SizeInBytes;
        return (Math.Max(0, start - (2 * BlockBytes)), Math.Min(checkedEnd + (long)BlockBytes, view.SizeInBytes));
    }
}
