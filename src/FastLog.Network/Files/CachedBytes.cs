using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Network;

/// <summary>Reads what the page cache holds of a file, and never waits for the disk (RWF_NOWAIT).</summary>
internal static partial class CachedBytes
{
    private const int NoWait = 8;
    private const int GetSeals = 1034;

    /// <summary>Reads bytes as far as they are in memory.</summary>
    /// <returns>How many; 0 also where the system cannot tell or the read fails; a plain read says why.</returns>
    public static unsafe int Read(SafeHandle file, long offset, Span<byte> buffer)
    {
        if (!LinuxCalls.AreUsed || !Environment.Is64BitProcess)
        {
            return 0;
        }

        fixed (byte* start = buffer)
        {
            ReadOnlySpan<nint> vector = [(nint)start, buffer.Length];
            var read = ReadVectors(file, vector, count: 1, offset, NoWait);
            if (read < 0 && HasNoDisk(file))
            {
                read = ReadVectors(file, vector, count: 1, offset, flags: 0);
            }

            return (int)Math.Max(0, read);
        }
    }

    /// <summary>Whether both ends of a range are in memory. A log is written and read in order, so what lies between
    /// them nearly always is too; where it is not, the sending thread waits for the disk.</summary>
    public static bool Cover(SafeHandle file, long offset, int sizeInBytes)
    {
        Span<byte> one = stackalloc byte[1];
        return Read(file, offset, one) == 1 && Read(file, offset + sizeInBytes - 1, one) == 1;
    }

    // tmpfs refuses RWF_NOWAIT. Only files in memory have seals, and unlike statfs, asking for them never waits.
    private static bool HasNoDisk(SafeHandle file) => Control(file, GetSeals) >= 0;

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(SafeHandle file, int command);

    [LibraryImport("libc", EntryPoint = "preadv2")]
    private static partial nint ReadVectors(
        SafeHandle file, ReadOnlySpan<nint> vectors, int count, long offset, int flags);
}
