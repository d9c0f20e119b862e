using System.Buffers;
using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Storage.Gathering;

/// <summary>
/// Memory outside of the heap that can be offered back to Linux (<c>MADV_FREE</c>). The kernel takes offered pages
/// when it is short of memory, as it takes page cache, and they read as zeros from then on. Writing to a page takes the
/// offer back. The memory is never unmapped, because readers copy from it without a lock.
/// </summary>
internal sealed unsafe class ReclaimableMemory(byte* start, int sizeInBytes) : MemoryManager<byte>
{
    /// <summary>Whether the kernel takes such offers. Some sandboxes do not.</summary>
    public static bool IsSupported => Probed.Value;

    private static Lazy<bool> Probed { get; } = new(() =>
    {
        var pageBytes = (nuint)Environment.SystemPageSize;
        var page = (byte*)NativeMemory.AlignedAlloc(pageBytes, pageBytes);
        var isTaken = LinuxCalls.AreUsed && Libc.AdviseMemory(page, pageBytes, Libc.Free) == 0;
        NativeMemory.AlignedFree(page);
        return isTaken;
    });

    /// <summary>Memory in huge pages, which a direct write can take; empty if there is none.</summary>
    public static Memory<byte> Allocate(int sizeInBytes)
    {
        try
        {
            var start = (byte*)NativeMemory.AlignedAlloc((nuint)sizeInBytes, AlignedMemory.HugePageBytes);
            _ = Libc.AdviseMemory(start, (nuint)sizeInBytes, Libc.HugePages);
            return new ReclaimableMemory(start, sizeInBytes).Memory;
        }
        catch (OutOfMemoryException)
        {
            return default;
        }
    }

    /// <summary>Offers the whole pages within a piece of memory.</summary>
    public static void Offer(Memory<byte> piece)
    {
        fixed (byte* bytes = piece.Span)
        {
            var mask = (nuint)Environment.SystemPageSize - 1;
            var (start, end) = (((nuint)bytes + mask) & ~mask, ((nuint)bytes + (nuint)piece.Length) & ~mask);
            if (start < end)
            {
                _ = Libc.AdviseMemory((byte*)start, end - start, Libc.Free);
            }
        }
    }

    public override Span<byte> GetSpan() => new(start, sizeInBytes);

    public override MemoryHandle Pin(int elementIndex = 0) => new(start + elementIndex);

    public override void Unpin()
    {
    }

    protected override void Dispose(bool disposing)
    {
    }
}
