using FastLog.Platform.Sharing;
using static System.FormattableString;

namespace FastLog.Cluster.Capacity;

/// <summary>
/// Judges one disk. A throttled volume looks idle until it meets its cap, and an SSD looks busy long before it is full.
/// So a limit comes only from the configuration, from the cgroup, or from a time when the disk was saturated:
/// the model of the device remembers that, and a <see cref="Peak"/> covers a disk that falls short of its given caps.
/// </summary>
/// <param name="Whole">The disk as a whole.</param>
/// <param name="Bytes">Its bytes per second.</param>
/// <param name="Iops">Its operations per second.</param>
/// <param name="Peak">Its traffic when it was last saturated below any known cap; null if it never was.</param>
internal sealed record DiskVerdict(Resource Whole, Resource Bytes, Resource Iops, DiskTraffic? Peak)
{
    // A cap on operations explains a saturation from this share on, since the kernel may count fewer than the cap does.
    private const double ExplainingShare = 0.6;

    // A peak says nothing about batches that are larger or smaller by this factor.
    private const double BatchChangeMax = 2;

    // The planner stays below this share of a cap for as long as it can save bytes.
    private const double AtCapShare = 0.96;

    // The model stays a little below the cap on operations, and does not count the file system's own.
    private const double OverEstimateMax = 1.5;

    private const double JournalGainMin = 1.2;

    /// <summary>Judges a disk.</summary>
    /// <param name="disk">Its traffic.</param>
    /// <param name="peak">The <see cref="Peak"/> of the last verdict.</param>
    /// <param name="lacksCpu">Whether commits may have queued for a core, and not for the disk.</param>
    public static DiskVerdict Of(DiskTraffic disk, DiskTraffic? peak, bool lacksCpu)
    {
        var (bytes, iops) = (Cap.Of(disk, amount => amount.Bytes), Cap.Of(disk, amount => amount.Operations));

        // An estimate comes from a saturation, and so cannot explain one.
        var isNearGivenIops = iops.Busy >= ExplainingShare;
        iops = iops.Limit > 0 ? iops : EstimateIops(disk) ?? iops;
        if (bytes.Limit == 0 && disk.LearnedLimit is { Bytes: > 0 } learned)
        {
            bytes = Cap.OnReadsAndWrites(disk, amount => amount.Bytes, learned.Bytes, "the broker has measured");

            // The planner spends no more requests than these, even where they are too uncertain to be shown.
            iops = iops.Limit > 0 ? iops : iops with { ForWrites = learned.Operations };
        }

        var limit = new DiskAmount(bytes.ForWrites, iops.ForWrites);
        var isAtCap = (disk.IsSaturated && bytes.Busy >= Resource.FullShare)
            || (disk.IsAlwaysCommitting && bytes.Busy >= AtCapShare);

        // The journal trades bytes for operations, so both caps can bind at once. The tighter one gets the blame.
        var both = isAtCap ? 1 : disk.Demand.ShareOf(limit);
        var ofBytes = disk.Demand.ShareOf(limit with { Operations = 0 });
        var ofIops = disk.Demand.ShareOf(limit with { Bytes = 0 });
        (ofBytes, ofIops) = ofBytes >= ofIops || iops.Limit == 0 ? (both, ofIops) : (ofBytes, both);

        var isExplained = lacksCpu || bytes.Busy >= Resource.FullShare || isNearGivenIops;

        // If the disk now takes that much with ease, something else had saturated it, such as a backup.
        var isOutdated = disk.Demand.Bytes * Resource.FullShare > peak?.Demand.Bytes
            || (!disk.IsSaturated && disk.Demand.Bytes >= Resource.FullShare * peak?.Demand.Bytes);
        peak = disk.IsSaturated && !isExplained ? disk : isOutdated ? null : peak;
        return new(
            JudgeWhole(disk, peak, both, hasBothCaps: limit is { Bytes: > 0, Operations: > 0 }),
            bytes.Describe(Resource.DiskBytes, disk.Name, ofBytes, Resource.ShowRate) with
            {
                Advice = $"Give {disk.Name} more bandwidth, add a disk to log.dirs, or let producers compress."
                    + AdviseJournal(disk.Demand, limit),
            },
            iops.Describe(Resource.DiskIops, disk.Name, ofIops, rate => Invariant($"{rate:0} IOPS")) with
            {
                Advice = $"Give {disk.Name} more IOPS, or add a disk to log.dirs." + AdviseJournal(disk.Demand, limit),
            },
            peak);
    }

    /// <summary>The operations that the model has learned; null for its first guess, or if the disk does far more.
    /// </summary>
    private static Cap? EstimateIops(DiskTraffic disk)
    {
        var learned = new DiskLimit(disk.LearnedLimit.Bytes, disk.LearnedLimit.Operations);
        var cap = Cap.OnReadsAndWrites(disk, amount => amount.Operations, learned.Requests, "the broker estimates");

        // The model counts reads as large requests, so the kernel's count of them must not be subtracted.
        return learned.AreRequestsGuessed || cap.Used > OverEstimateMax * cap.Limit
            ? null
            : cap with { ForWrites = cap.Limit };
    }

    private static Resource JudgeWhole(DiskTraffic disk, DiskTraffic? peak, double ofCaps, bool hasBothCaps)
    {
        var whole = new Resource(
            Resource.Disk,
            disk.Name,
            disk.Device?.BusySeconds,
            hasBothCaps ? Math.Min(1, ofCaps) : null,
            $"{Resource.ShowRate(disk.Demand.Bytes)} of records");
        return peak is not null && disk.BatchBytes / peak.BatchBytes is > 1 / BatchChangeMax and < BatchChangeMax
            ? whole with
            {
                Load = Math.Min(1, Math.Max(ofCaps, disk.Demand.Bytes / peak.Demand.Bytes)),
                Detail = $"{whole.Detail}; saturated at {Resource.ShowRate(peak.Demand.Bytes)}",
                Advice = $"Replace {disk.Name} with a faster disk, add one to log.dirs, or let producers compress.",
            }
            : whole;
    }

    private static string AdviseJournal(DiskDemand demand, DiskAmount limit) =>
        demand.JournalCopies == 2
        && demand.ShareOf(limit) / (demand with { JournalCopies = 1 }).ShareOf(limit) is >= JournalGainMin and var gain
            ? Invariant($" With log.flush.journal.dir on a second device, it could take up to {gain - 1:0%} more.")
            : "";

    /// <summary>The cap on bytes or on operations, and what counts against it.</summary>
    private readonly record struct Cap(double? Used, double Limit, double ForWrites, string Source)
    {
        public double? Busy => Limit > 0 && Used is { } used ? Math.Min(1, used / Limit) : null;

        public static Cap Of(DiskTraffic disk, Func<DiskAmount, double> part)
        {
            var (configured, ofCgroup) = (part(disk.ConfiguredLimit), part(disk.Device?.WriteLimit ?? default));
            return ofCgroup > 0 && (configured == 0 || ofCgroup < configured)
                ? new(part(disk.Device?.Written ?? default), ofCgroup, ofCgroup, "the cgroup allows")
                : OnReadsAndWrites(disk, part, configured, "you have set");
        }

        public static Cap OnReadsAndWrites(DiskTraffic disk, Func<DiskAmount, double> part, double limit, string source)
        {
            double? written = disk.Device is { } device ? part(device.Written) : null;
            var read = part(disk.Device?.Read ?? default);
            return new(written + read, limit, limit > 0 ? Math.Max(1, limit - read) : 0, source);
        }

        public Resource Describe(string kind, string name, double load, Func<double, string> show)
        {
            var used = Used is { } rate ? show(rate) : "an unknown part";
            return Limit > 0
                ? new(kind, name, Busy, Math.Min(1, load), $"{used} of the {show(Limit)} that {Source}")
                : new(kind, name, null, null, Used is null ? "the device is unknown" : $"{used}; the limit is unknown");
        }
    }
}
