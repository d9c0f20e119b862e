using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>Memory that a direct write can take: it begins at a block's border and never moves.</summary>
internal static class AlignedMemory
{
    /// <summary>From this size on, memory is asked for in huge pages.</summary>
    public const int HugePageBytes = 2 * 1024 * 1024;

    /// <summary>Pages become resident when they are first written.</summary>
    // A device gets a list of the pieces of physical memory. On a virtual disk, a write from ordinary pages took twice
    // as long as one from huge pages.
    public static unsafe Memory<byte> Allocate(int sizeInBytes)
    {
        var alignment = sizeInBytes >= HugePageBytes && LinuxCalls.AreUsed ? HugePageBytes : IFile.BlockBytes;
        var bytes = GC.AllocateUninitializedArray<byte>(sizeInBytes + alignment, pinned: true);
        var address = Marshal.UnsafeAddrOfPinnedArrayElement(bytes, 0);
        var start = (int)(-address & (alignment - 1));
        if (alignment == HugePageBytes)
        {
            _ = Libc.AdviseMemory((byte*)address + start, (nuint)sizeInBytes, Libc.HugePages);
        }

        return MemoryMarshal.CreateFromPinnedArray(bytes, start, sizeInBytes);
    }
}
