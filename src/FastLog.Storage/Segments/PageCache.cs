using FastLog.Platform;
using FastLog.Records;
using FastLog.Storage.Disk;

namespace FastLog.Storage.Segments;

/// <summary>
/// Asks Linux which bytes of a segment are in the page cache, and for exactly those that are not. On other systems
/// all bytes count as cached. The caller holds a reference to the file, on a thread of its disk.
/// </summary>
internal static class PageCache
{
    /// <summary>The first position of a range that is not cached; the range's end if there is none.</summary>
    public static long FindMissing(SegmentFile file, long start, long end)
    {
        if (start >= end || !LinuxCalls.AreUsed || file.File.Handle is not { } handle)
        {
            return end;
        }

        DiskAccess.BeforeWait(file.Disk, "mincore", file.Disk.Path);
        return MissingPages.FindFirst(handle, start, end);
    }

    /// <summary>Has the kernel begin to read a range.</summary>
    public static void Request(SegmentFile file, long start, long end)
    {
        if (LinuxCalls.AreUsed && file.File.Handle is { } handle)
        {
            DiskAccess.BeforeWait(file.Disk, "fadvise", file.Disk.Path);
            FilePages.Request(handle, start, end);
        }
    }

    /// <summary>Has the kernel read a range, and waits for its last byte.</summary>
    public static void Load(SegmentFile file, long start, long end)
    {
        Request(file, start, end);
        file.File.Read(end - 1, stackalloc byte[1]);
    }
}
