using FastLog.Client;
using FastLog.Load.Conditions;
using FastLog.Load.Results;

namespace FastLog.Load.Local;

/// <summary>What can limit a machine that runs both the nodes and their load.</summary>
internal enum LimitKind
{
    Disk,
    Cores,
    Load,
}

/// <summary>What kept a local benchmark from being faster.</summary>
/// <param name="Kind">The verdict.</param>
/// <param name="Reason">The verdict in words, with its evidence.</param>
internal sealed record LocalLimit(LimitKind Kind, string Reason)
{
    private const double FullShare = 0.9;

    // Nodes write smaller pieces than the probe does, and to many files.
    private const double ProbeShareMin = 0.8;

    // Stages that wait for each other leave gaps, so neither cores nor disk may look full.
    private const double LikelyShareMin = 0.7;

    /// <summary>A node knows neither the generator's share of the cores nor what other nodes write to its disk. So the
    /// figures of the whole machine count as well as the nodes' own.</summary>
    /// <param name="peak">The run at full speed.</param>
    /// <param name="disk">What the disk does alone.</param>
    /// <param name="resources">What the nodes reported about that run, as for <c>cluster capacity</c>.</param>
    public static LocalLimit Of(LoadResult peak, BareDisk disk, IEnumerable<ResourceUse> resources)
    {
        var (measured, machine) = (peak.Measured, peak.Conditions!.Generators[0]);
        var (nodes, own) = (peak.BrokerCpus ?? 0, measured.Generator.CpuSeconds / measured.Seconds);
        var others = measured.OthersCpuSeconds / measured.Seconds;
        var coresShare = Math.Max(
            (nodes + own) / machine.CoresCount, (nodes + own + others) / machine.MachineCoresCount);
        var cores = $"Of {Wording.Count(machine.CoresCount, "core")}, FastLog used {nodes:0.0}, the load generator "
            + $"{own:0.0} and other programs {others:0.0}.";
        if (coresShare >= FullShare)
        {
            return OfCores("");
        }

        var written = WrittenMegabytesPerSecond(peak);
        var wrote = written is null ? "" : $" It wrote {written:N0} MB/s.";
        string[] full = [.. from one in resources where one.Load >= FullShare select one.Kind];
        if (!disk.IsMemory && (written >= ProbeShareMin * disk.MegabytesPerSecond
            || full.Any(kind => kind is "disk" or "disk-bytes" or "disk-iops")))
        {
            return new(LimitKind.Disk, $"the disk.{wrote}");
        }

        if (full.FirstOrDefault(kind => kind is "commit-path" or "socket-threads") is { } stage)
        {
            return new(LimitKind.Cores, $"the speed of one core. A thread of a node ({stage}) was always busy.");
        }

        if (own >= FullShare * peak.Produced!.ClientsCount)
        {
            return new(LimitKind.Load, "the load itself. Each producer used a whole core: try more --producers.");
        }

        var diskShare = measured.DeviceBusySeconds / measured.Seconds ?? 0;
        if (Math.Max(diskShare, coresShare) < LikelyShareMin)
        {
            return new(
                LimitKind.Load, "probably the load itself. Neither disk nor cores looked full: try more --producers.");
        }

        return diskShare > coresShare
            ? new(LimitKind.Disk, $"probably the disk, which was busy {Math.Min(1, diskShare):P0} of the time.{wrote}")
            : OfCores("probably ");

        LocalLimit OfCores(string doubt) => own > Math.Max(nodes, others)
            ? new(LimitKind.Load, $"{doubt}the load itself. {cores}")
            : new(LimitKind.Cores, $"{doubt}the cores. {cores}");
    }

    /// <summary>What a run gave the disk. Without counters of the device, that is unknown for compressed records.
    /// </summary>
    public static double? WrittenMegabytesPerSecond(LoadResult run) =>
        run.Measured.DeviceWrittenBytes / 1e6 / run.Measured.Seconds
        ?? (run.Conditions!.Producers is { Compression: Records.CompressionType.None }
            ? run.MegabytesPerSecond * run.Conditions.Cluster?.ReplicasCount
            : null);
}
