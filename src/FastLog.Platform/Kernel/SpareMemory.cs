using static FastLog.Platform.Kernel.KernelFiles;

namespace FastLog.Platform.Kernel;

/// <summary>Memory that a process may hold, as long as it looks again every second and gives up what is too much.
/// </summary>
public static class SpareMemory
{
    // No program takes so much between two looks. On a large machine, many threads might, so there it is more.
    private const double MarginBytesMin = 8L << 30;

    /// <summary>What is available beyond a wide margin, on the machine and in the container; 0 if unknown.</summary>
    public static long ReadBytes(KernelFiles files)
    {
        var rows = files.Rows("/proc/meminfo").Where(row => row[0] is "MemTotal:" or "MemAvailable:").ToList();
        var spareBytes = rows is [[_, var total, ..], [_, var available, ..]]
            ? new CgroupLimits(files).ReadMemory()
                .Append((LimitBytes: Number(total) * 1024, FreeBytes: Number(available) * 1024))
                .Min(one => one.FreeBytes - Math.Max(MarginBytesMin, one.LimitBytes / 2))
            : 0;
        return spareBytes > 0 ? (long)spareBytes : 0;
    }
}
