namespace FastLog.Cluster.Capacity;

/// <summary>What the operating system has counted up to one moment.</summary>
/// <param name="Cpu">The counters of the processors; null where they cannot be read.</param>
/// <param name="Devices">The device under each directory, for those whose device is known.</param>
public sealed record HostSample(CpuSample? Cpu, IReadOnlyDictionary<string, DeviceSample> Devices)
{
    public static HostSample Unknown { get; } = new(null, new Dictionary<string, DeviceSample>());
}

/// <summary>The processor time of the broker's process.</summary>
/// <param name="UsedSeconds">The time of all its threads.</param>
/// <param name="CompilingSeconds">The time that the runtime's compiler took, by the clock.</param>
/// <param name="IdleSeconds">The time that nobody used on the cores that the process may run on.</param>
/// <param name="CoresCount">The number of those cores.</param>
/// <param name="QuotaCores">The quota of its cgroup, or null.</param>
/// <param name="Threads">The socket threads and the commit threads, by their ids.</param>
public sealed record CpuSample(
    double UsedSeconds,
    double CompilingSeconds,
    double IdleSeconds,
    int CoresCount,
    double? QuotaCores,
    IReadOnlyDictionary<int, (string Kind, double Seconds)> Threads);

/// <summary>The traffic of a block device, from all programs.</summary>
public sealed record DeviceSample(string Name, DiskAmount Written, DiskAmount Read, double BusySeconds)
{
    /// <summary>Stands for a file system in memory, whose only cost is processor time.</summary>
    public static DeviceSample Memory { get; } = new("memory", default, default, 0);

    /// <summary>What the process' cgroup may write in a second.</summary>
    public DiskAmount WriteLimit { get; init; }
}

/// <summary>Bytes and operations of a disk. In a limit, 0 means unknown.</summary>
public readonly record struct DiskAmount(double Bytes, double Operations)
{
    public DiskAmount Since(DiskAmount before, double seconds) =>
        new(Math.Max(0, Bytes - before.Bytes) / seconds, Math.Max(0, Operations - before.Operations) / seconds);
}
