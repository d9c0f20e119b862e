using System.Runtime.InteropServices;
using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>Asks Linux for the calling thread's CPU time. Unlike other clocks, this one costs a system call.</summary>
internal static unsafe partial class ThreadCpu
{
    private const int ThreadClockId = 3;

    /// <summary>The time in user and kernel mode; 0 on other systems and in a simulation.</summary>
    public static double ReadSeconds()
    {
        var time = stackalloc nint[2];
        return LinuxCalls.AreUsed && NodeEnvironment.Current.HasThreads && GetTime(ThreadClockId, time) == 0
            ? time[0] + (time[1] / 1e9)
            : 0;
    }

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clockId, nint* time);
}
