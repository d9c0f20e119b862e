using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Platform;

/// <summary>Linux's page cache, for storage and sockets alike: what it holds of a file, and what it is to fetch.
/// </summary>
public static unsafe partial class FilePages
{
    /// <summary>Cloud volumes take requests of this size, but the kernel may cut such an advice down to half.</summary>
    public const int RequestBytes = 256 * 1024;

    /// <summary>What <see cref="ReadCached"/> returns where the file system cannot read without waiting.</summary>
    public const int Unsupported = -1;

    private const int CacheStatCall = 451;
    private const int CacheStatFieldsCount = 5;
    private const int NoWait = 8;
    private const int NeededSoon = 3;
    private const int NoSuchCall = 38;
    private const int OperationNotSupported = 95;
    private const long AfterEveryFile = 1L << 62;

    private static bool _lacksCacheStat;

    private static bool IsSupported => LinuxCalls.AreUsed && Environment.Is64BitProcess;

    /// <summary>
    /// Whether each page of a range is cached or being read; null where the kernel does not say. It starts no read.
    /// A file system that keeps its pages elsewhere, as overlayfs does, seems to have none.
    /// </summary>
    public static bool? ArePresent(SafeHandle file, long start, long end)
    {
        if (start >= end)
        {
            return true;
        }

        if (!IsSupported || _lacksCacheStat)
        {
            return null;
        }

        var range = stackalloc long[] { start, end - start };
        var counts = stackalloc long[CacheStatFieldsCount];
        if (Call(CacheStatCall, file, range, counts, flags: 0) != 0)
        {
            _lacksCacheStat = Marshal.GetLastPInvokeError() == NoSuchCall;
            return null;
        }

        return counts[0] > ((end - 1) / Environment.SystemPageSize) - (start / Environment.SystemPageSize);
    }

    /// <summary>Reads from the page cache, and neither starts a read from the device nor waits for one.</summary>
    /// <returns>How many bytes, which may be 0 if any is missing or the read fails; or <see cref="Unsupported"/>.
    /// </returns>
    public static int ReadCached(SafeHandle file, long position, Span<byte> buffer)
    {
        // Since Linux 6.12 RWF_NOWAIT requests missing pages, and sleeps while the device's queue is full. A read after
        // the file's end requests nothing, and still shows whether the file system supports the flag.
        var isMissing = ArePresent(file, position, position + buffer.Length) == false;
        return ReadPresent(file, isMissing ? AfterEveryFile : position, buffer);
    }

    /// <summary><see cref="ReadCached"/> for a caller that has asked <see cref="ArePresent"/>.</summary>
    public static int ReadPresent(SafeHandle file, long position, Span<byte> buffer)
    {
        if (!IsSupported)
        {
            return Unsupported;
        }

        fixed (byte* start = buffer)
        {
            var vector = stackalloc nint[] { (nint)start, buffer.Length };
            var read = (int)ReadVectors(file, vector, count: 1, position, NoWait);
            return read >= 0 ? read
                : Marshal.GetLastPInvokeError() is OperationNotSupported or NoSuchCall ? Unsupported
                : 0;
        }
    }

    /// <summary>Has the kernel begin to read exactly a range. The call may wait for the device.</summary>
    public static void Request(SafeHandle file, long start, long end)
    {
        if (!IsSupported || ArePresent(file, start, end) == true)
        {
            return;
        }

        // The advices overlap, so that no gap remains where they are cut. The kernel skips what it already reads.
        for (var at = start - (start % Environment.SystemPageSize); at < end; at += RequestBytes)
        {
            var length = Math.Min(end - at, RequestBytes);
            _ = Advise(file, at, length, NeededSoon);
            if (length > RequestBytes / 2)
            {
                _ = Advise(file, at + (RequestBytes / 2), length - (RequestBytes / 2), NeededSoon);
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial nint Call(nint number, SafeHandle file, long* range, long* counts, nint flags);

    [LibraryImport("libc", EntryPoint = "preadv2", SetLastError = true)]
    private static partial nint ReadVectors(SafeHandle file, nint* vectors, int count, long position, int flags);

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int Advise(SafeHandle file, long position, long length, int advice);
}
