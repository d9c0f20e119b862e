using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Platform.Sharing;

/// <summary>
/// Asks Linux what a thread has made devices read. Only the kernel knows which reads missed the page cache, and how far
/// it read ahead. On other systems reads count as free.
/// </summary>
public static unsafe partial class ThreadReads
{
    private const int OfThisThread = 1;
    private const int FieldsCount = 18;
    private const int ReadSectorsField = 11;
    private const int SectorBytes = 512;

    /// <summary>The bytes since the calling thread began.</summary>
    public static long Bytes
    {
        get
        {
            var usage = stackalloc nint[FieldsCount];
            return LinuxCalls.AreUsed && NodeEnvironment.Current.HasThreads && GetUsage(OfThisThread, usage) == 0
                ? (long)usage[ReadSectorsField] * SectorBytes
                : 0;
        }
    }

    [LibraryImport("libc", EntryPoint = "getrusage")]
    private static partial int GetUsage(int whose, nint* usage);
}
