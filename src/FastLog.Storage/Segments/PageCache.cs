using FastLog.Platform;
using FastLog.Records;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage.Segments;

/// <summary>
/// Asks Linux which bytes of a segment are in the page cache, and for exactly those that are not. A read that misses
/// the cache makes Linux read ahead by itself, on some devices 8 MiB for a fetch of one, and commits would queue behind
/// that. On other systems all bytes count as cached. The caller holds a reference to the file, on a thread of its disk.
/// </summary>
internal static unsafe class PageCache
{
    /// <summary>Cloud volumes take requests of this size, but the kernel may cut such an advice down to half.</summary>
    private const int AdviceBytes = 256 * 1024;

    /// <summary>The first position of a range that is not cached; the range's end if there is none.</summary>
    public static long FindMissing(SegmentFile file, long start, long end)
    {
        if (start >= end || !LinuxCalls.AreUsed || file.File.Handle is not { } handle)
        {
            return end;
        }

        // Only a mapping can be asked. Nothing touches it, so no page is read for it.
        DiskAccess.BeforeWait(file.Disk, "mincore", file.Disk.Path);
        var pageBytes = Environment.SystemPageSize;
        var first = start - (start % pageBytes);
        var length = (nuint)(end - first);
        var mapped = Libc.Map(0, length, Libc.MayRead, Libc.Shared, handle, first);
        if (mapped == Libc.MapFailed)
        {
            return start;
        }

        Span<byte> pages = stackalloc byte[1024];
        var position = first;
        for (; position < end; position += (long)pages.Length * pageBytes)
        {
            var askedBytes = Math.Min(end - position, (long)pages.Length * pageBytes);
            var count = (int)((askedBytes + pageBytes - 1) / pageBytes);
            var isKnown = Libc.FindCachedPages(mapped + (nint)(position - first), (nuint)askedBytes, pages) == 0;
            if ((isKnown ? pages[..count].IndexOf((byte)0) : 0) is >= 0 and var missing)
            {
                position += (long)missing * pageBytes;
                break;
            }
        }

        _ = Libc.Unmap(mapped, length);
        return Math.Clamp(position, start, end);
    }

    /// <summary>Has the kernel begin to read a range.</summary>
    public static void Request(SegmentFile file, long start, long end)
    {
        if (LinuxCalls.AreUsed && file.File.Handle is { } handle)
        {
            DiskAccess.BeforeWait(file.Disk, "fadvise", file.Disk.Path);

            // The advices overlap, so that no gap remains where they are cut. The kernel skips what it already reads.
            for (var at = start; at < end; at += AdviceBytes)
            {
                Advise(handle, at, Math.Min(end, at + AdviceBytes));
                Advise(handle, at + (AdviceBytes / 2), Math.Min(end, at + AdviceBytes));
            }
        }
    }

    /// <summary>Has the kernel read a range, and waits for its last byte.</summary>
    public static void Load(SegmentFile file, long start, long end)
    {
        Request(file, start, end);
        file.File.Read(end - 1, stackalloc byte[1]);
    }

    private static void Advise(SafeFileHandle handle, long start, long end) =>
        _ = start < end ? Libc.Advise(handle, start, end - start, Libc.NeededSoon) : 0;
}
