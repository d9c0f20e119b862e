using System.Runtime.InteropServices;
using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Network;

/// <summary>Reads what the page cache holds of a file, and never calls the disk.</summary>
internal static partial class CachedBytes
{
    private const int GetSeals = 1034;

    /// <summary>Reads bytes if they are in memory.</summary>
    /// <returns>How many; 0 also where the system cannot tell or the read fails; a plain read says why.</returns>
    public static int Read(SafeHandle file, long offset, Span<byte> buffer) =>
        FilePages.ReadCached(file, offset, buffer) is not FilePages.Unsupported and var read
            ? read
            : ReadIfDiskless(file, offset, buffer);

    /// <summary>Whether no page of a range is missing, and those at its ends have arrived. A log is read in order, so
    /// those between them nearly always have too; where one has not, the sending thread waits for the disk.</summary>
    public static bool Cover(SafeHandle file, long offset, int sizeInBytes) =>
        FilePages.ArePresent(file, offset, offset + sizeInBytes) != false
        && HasArrived(file, offset)
        && HasArrived(file, offset + sizeInBytes - 1);

    private static bool HasArrived(SafeHandle file, long offset)
    {
        Span<byte> one = stackalloc byte[1];
        var read = FilePages.ReadPresent(file, offset, one);
        return (read == FilePages.Unsupported ? ReadIfDiskless(file, offset, one) : read) == 1;
    }

    // tmpfs refuses RWF_NOWAIT. Only files in memory have seals, and unlike statfs, asking for them never waits.
    private static int ReadIfDiskless(SafeHandle file, long offset, Span<byte> buffer) =>
        LinuxCalls.AreUsed && Environment.Is64BitProcess && Control(file, GetSeals) >= 0
            ? (int)Math.Max(0, ReadAt(file, buffer, buffer.Length, offset))
            : 0;

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(SafeHandle file, int command);

    [LibraryImport("libc", EntryPoint = "pread")]
    private static partial nint ReadAt(SafeHandle file, Span<byte> buffer, nint count, long offset);
}
