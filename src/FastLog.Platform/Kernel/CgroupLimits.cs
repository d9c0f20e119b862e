using static FastLog.Platform.Kernel.KernelFiles;

namespace FastLog.Platform.Kernel;

/// <summary>The limits of this process' cgroup, in version 1 or 2.</summary>
public sealed class CgroupLimits(KernelFiles files)
{
    private const string Top = "/sys/fs/cgroup";
    private const string Unified = "";

    /// <summary>The cores that the process may use; null without a quota.</summary>
    public double? ReadCores() => FoldersOf(Unified).SelectMany(folder => files.Rows(folder + "/cpu.max"))
        .Select(row => Number(row[0]) / Number(row[^1]))
        .Concat(FoldersOf("cpu").Select(folder =>
            Number(files.Text(folder + "/cpu.cfs_quota_us")) / Number(files.Text(folder + "/cpu.cfs_period_us"))))
        .Where(cores => cores > 0)
        .Min(cores => (double?)cores);

    /// <summary>Each limit on the memory of the process, and what is left of it. Page cache counts as used.</summary>
    public IEnumerable<(double LimitBytes, double FreeBytes)> ReadMemory() =>
        from paths in FoldersOf(Unified).Select(at => (Limit: at + "/memory.max", Used: at + "/memory.current"))
            .Concat(FoldersOf("memory").Select(at =>
                (Limit: at + "/memory.limit_in_bytes", Used: at + "/memory.usage_in_bytes")))
        let limitBytes = Number(files.Text(paths.Limit))
        where limitBytes > 0
        select (limitBytes, limitBytes - Number(files.Text(paths.Used)));

    /// <summary>What the process may write in a second to the device with this "major:minor".</summary>
    public (double Bytes, double Requests) ReadWriteLimit(string device) =>
        (Least(device, "bps"), Least(device, "iops"));

    // In version 1, the throttle of a parent does not bind its children.
    private double Least(string device, string unit)
    {
        var ofVersion1 = FoldersOf("blkio").Where(files.Has).Take(1)
            .SelectMany(folder => WordsOf($"{folder}/blkio.throttle.write_{unit}_device"));
        var ofVersion2 = FoldersOf(Unified).SelectMany(folder => WordsOf(folder + "/io.max"))
            .Select(word => word.Split('=') is [var key, var value] && key == "w" + unit ? value : "");
        return ofVersion1.Concat(ofVersion2).Select(Number).Where(limit => limit > 0).DefaultIfEmpty().Min();

        IEnumerable<string> WordsOf(string path) =>
            files.Rows(path).Where(row => row[0] == device).SelectMany(row => row[1..]);
    }

    // The process' own group comes first, and then its parents. A container has its group mounted at the top.
    private IEnumerable<string> FoldersOf(string controller)
    {
        var path = files.Text("/proc/self/cgroup").Split('\n').Select(line => line.Split(':', 3))
            .FirstOrDefault(row => row.Length == 3 && row[1].Split(',').Contains(controller))?[2];
        for (; path is not null; path = Path.GetDirectoryName(path))
        {
            yield return $"{Top}/{controller}{path}";
        }
    }
}
