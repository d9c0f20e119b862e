namespace FastLog.Cluster.Capacity;

/// <summary>What one disk did in a second, for all log directories and journals on it.</summary>
/// <param name="Name">The device, or the directory if its device is unknown.</param>
/// <param name="Demand">What the records need.</param>
public sealed record DiskTraffic(string Name, DiskDemand Demand)
{
    private const double SaturatedShareMin = 0.8;

    // Rounds that follow each other faster than this can still grow before producers have to wait.
    private const double SaturatedRoundsMax = 200;

    /// <summary>The device's own rates; null if the device is unknown.</summary>
    public DeviceSample? Device { get; init; }

    /// <summary>The limit from the configuration, for reads and writes together, unless it was disproved.</summary>
    public DiskAmount ConfiguredLimit { get; init; }

    /// <summary>The highest limit that the model of one of its log directories has.</summary>
    public DiskAmount LearnedLimit { get; init; }

    /// <summary>Whether one commit followed the other nearly all the time, however small they were.</summary>
    public bool IsAlwaysCommitting { get; init; }

    /// <summary>Whether commits queued for the disk nearly all the time.</summary>
    public bool IsSaturated { get; init; }

    public double BatchBytes { get; init; }

    /// <summary>The disks of a broker. File systems in memory are left out.</summary>
    public static IEnumerable<DiskTraffic> AllIn(CapacityWindow window) =>
        from path in window.After.Directories.Keys
            .Union(window.After.Directories.Values.Select(directory => directory.JournalPath).OfType<string>())
        let device = window.After.Host.Devices.GetValueOrDefault(path)
        where device != DeviceSample.Memory
        group path by device?.Name ?? path into disk
        select Of(window, disk.Key, [.. disk]);

    private static DiskTraffic Of(CapacityWindow window, string name, List<string> paths)
    {
        var all = window.After.Directories;
        var own = paths.FindAll(all.ContainsKey);
        var journaled = all.Keys.Where(path => all[path].JournalPath is { } at && paths.Contains(at)).ToList();
        var appended = Work.Sum(own.SelectMany(window.AppendedTo).Select(topic => topic.Work));
        var committedBytes = own.Sum(path => window.Rate(path, one => one.CommittedBytes));
        var commitsCount = own.Sum(path => window.Rate(path, one => one.LogsCount));
        var demand = new DiskDemand(
            committedBytes,
            commitsCount > 0 ? committedBytes / commitsCount : 0,
            own.Exists(journaled.Contains) ? 2 : own.Exists(path => all[path].JournalPath is not null) ? 1 : 0,
            Math.Max(0, appended.ReceivedBytes - committedBytes)
                + journaled.Except(own).Sum(path => window.Rate(path, one => one.Journal.SizeInBytes)));
        return new DiskTraffic(name, demand)
        {
            Device = RatesOfDevice(window, paths[0]),
            ConfiguredLimit =
                own.Exists(path => all[path].Load.ContradictsSettings) ? default : window.After.DiskLimit,
            LearnedLimit = own.Select(path => all[path].LearnedLimit).DefaultIfEmpty().MaxBy(limit => limit.Bytes),
            IsAlwaysCommitting = commitsCount > 0 && own.Exists(path => all[path].Load.BusyShare >= SaturatedShareMin),
            BatchBytes = appended.BatchBytes,
            IsSaturated = own.Exists(path => window.Rate(path, one => one.SaturatedSeconds) >= SaturatedShareMin
                && window.Rate(path, one => one.Journal.RoundsCount) <= SaturatedRoundsMax
                && window.Rate(path, one => one.Segments.RoundsCount) <= SaturatedRoundsMax),
        };
    }

    private static DeviceSample? RatesOfDevice(CapacityWindow window, string path) =>
        window.Before.Host.Devices.TryGetValue(path, out var before)
        && window.After.Host.Devices.TryGetValue(path, out var after)
            ? after with
            {
                Written = after.Written.Since(before.Written, window.Seconds),
                Read = after.Read.Since(before.Read, window.Seconds),
                BusySeconds = Math.Min(1, window.Rate(before.BusySeconds, after.BusySeconds)),
            }
            : null;
}
