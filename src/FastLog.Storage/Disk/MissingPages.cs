using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage.Disk;

/// <summary>Asks Linux which pages of a file are not in the page cache, or are still being read.</summary>
internal static class MissingPages
{
    /// <summary>The first such position of a range; the range's end if there is none.</summary>
    public static long FindFirst(SafeFileHandle handle, long start, long end) =>
        FindFirst(handle, start, end, isCached: false);

    /// <summary>Whether it is certain that no page of a range is cached.</summary>
    public static bool AreAll(SafeFileHandle handle, long start, long end) =>
        start < end && FindFirst(handle, start, end, isCached: true) == end;

    // Where the kernel does not say, the search ends.
    private static long FindFirst(SafeFileHandle handle, long start, long end, bool isCached)
    {
        // Only a mapping can be asked. Nothing touches it, so no page is read for it.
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
            var found = !isKnown ? 0
                : isCached ? pages[..count].IndexOfAnyExcept((byte)0)
                : pages[..count].IndexOf((byte)0);
            if (found >= 0)
            {
                position += (long)found * pageBytes;
                break;
            }
        }

        _ = Libc.Unmap(mapped, length);
        return Math.Clamp(position, start, end);
    }
}
