using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// Asks the kernel for just the bytes that a read of old records needs, while commits share the device. A read that
/// misses the page cache makes Linux read ahead by itself, on some devices 8 MiB for a fetch of one. Commits would
/// queue behind that, and a consumer of many partitions would spend its share on bytes that it wants much later.
/// </summary>
internal static class ExactReadAhead
{
    /// <summary>The kernel cuts a longer advice down to the device's read-ahead, which is rarely less.</summary>
    private const int AdviceBytesMax = 128 * 1024;

    /// <summary>A reader that names no bound may stop early.</summary>
    private const int BytesMax = 2 * 1024 * 1024;

    /// <summary>The caller holds a reference to the segment's file, and the segment is ready.</summary>
    public static void Begin(in SegmentView view, long offset, int maxBytes)
    {
        var (segment, file) = (view.Segment, view.Segment.Log);
        if (!DiskAccess.IsBackground || !LinuxCalls.AreUsed || !file.Disk.Device.HasCommits
            || file.File.Handle is not { } handle || SegmentReader.IsAtHand(view, offset, maxBytes))
        {
            return;
        }

        // The check covers whole blocks, and one more batch on each side.
        const int MarginBytes = 2 * VerifiedBytes.BlockBytes;
        long start = segment.Contains(offset) ? segment.Index.PositionAtOrBefore(offset) : 0;
        var end = Math.Min(start + Math.Min(maxBytes, BytesMax) + MarginBytes, file.CachedFrom);
        DiskAccess.BeforeWait(file.Disk, "fadvise", file.Disk.Path);
        for (var at = Math.Max(0, start - MarginBytes); at < Math.Min(end, view.SizeInBytes); at += AdviceBytesMax)
        {
            _ = Libc.Advise(handle, at, Math.Min(AdviceBytesMax, end - at), Libc.NeededSoon);
        }
    }
}
