using System.Buffers;
using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Storage.Gathering;

/// <summary>
/// Memory outside of the heap that can be offered back to Linux (<c>MADV_FREE</c>). The kernel takes offered pages
/// when it is short of memory, as it takes page cache. The memory is never unmapped, because readers copy from it
/// without a lock.
/// </summary>
internal sealed unsafe class ReclaimableMemory(byte* start) : IPageSource
{
    /// <summary>Reserves addresses. Only pages that are touched will take memory.</summary>
    /// <returns>Null if the kernel has no such range, or takes no offers, as in some sandboxes.</returns>
    public static ReclaimableMemory? TryReserve(long sizeInBytes)
    {
        if (!LinuxCalls.AreUsed)
        {
            return null;
        }

        try
        {
            // Huge pages make direct writes and offers cheaper.
            var start = (byte*)NativeMemory.AlignedAlloc((nuint)sizeInBytes, AlignedMemory.HugePageBytes);
            _ = Libc.AdviseMemory(start, (nuint)sizeInBytes, Libc.HugePages);
            return Libc.AdviseMemory(start, (nuint)sizeInBytes, Libc.Free) == 0 ? new(start) : null;
        }
        catch (OutOfMemoryException)
        {
            return null;
        }
    }

    public Memory<byte> PieceAt(long position, int sizeInBytes) => new Piece(start + position, sizeInBytes).Memory;

    // Memory that is read before it is written stays in small pages, whose direct write takes several requests.
    public void Renew(Memory<byte> piece)
    {
        Advise(piece, Libc.NotNeeded);
        piece.Span.Clear();
    }

    public void Offer(Memory<byte> piece) => Advise(piece, Libc.Free);

    private void Advise(Memory<byte> piece, int advice)
    {
        fixed (byte* bytes = piece.Span)
        {
            var mask = (nuint)Environment.SystemPageSize - 1;
            var (first, end) = (((nuint)bytes + mask) & ~mask, ((nuint)bytes + (nuint)piece.Length) & ~mask);
            if (first < end)
            {
                _ = Libc.AdviseMemory((byte*)first, end - first, advice);
            }
        }
    }

    private sealed class Piece(byte* start, int sizeInBytes) : MemoryManager<byte>
    {
        public override Span<byte> GetSpan() => new(start, sizeInBytes);

        public override MemoryHandle Pin(int elementIndex = 0) => new(start + elementIndex);

        public override void Unpin()
        {
        }

        protected override void Dispose(bool disposing)
        {
        }
    }
}
