using FastLog.Platform.Kernel;

namespace FastLog.Platform.Sharing;

/// <summary>How some cores have spent their time since the machine started.</summary>
/// <param name="Total">All of that time.</param>
/// <param name="Busy">The part in which they had work.</param>
/// <param name="Stolen">The part of <paramref name="Busy"/> that the host gave to other virtual machines.</param>
public readonly record struct CoreTicks(long Total, long Busy, long Stolen)
{
    public const double FullShare = 0.85;

    /// <summary>A host may take a sixth of the time only to serve a busy disk.</summary>
    private const double StolenShareMax = 0.25;
    private const int TimesCount = 8;
    private const int StolenIndex = 7;

    public int CoresCount { get; private init; }

    /// <summary>Adds up the cores on which this process may run; zeros where the kernel does not tell.</summary>
    public static CoreTicks ReadAllowed(KernelFiles files)
    {
        var allowed = (
            from row in files.Rows("/proc/self/status")
            where row[0] == "Cpus_allowed_list:"
            from range in row[^1].Split(',')
            let ends = Array.ConvertAll(range.Split('-'), end => (int)KernelFiles.Number(end))
            from core in Enumerable.Range(ends[0], ends[^1] - ends[0] + 1)
            select $"cpu{core}").ToHashSet();

        // The long lines about interrupts come after those of the cores, and are not split.
        var cores = files.Rows("/proc/stat").Where(row => allowed.Contains(row[0])).Take(allowed.Count)
            .Select(Parse).ToList();
        return new(cores.Sum(core => core.Total), cores.Sum(core => core.Busy), cores.Sum(core => core.Stolen))
        {
            CoresCount = cores.Sum(core => core.CoresCount),
        };
    }

    /// <summary>Reads the words of a core's line in /proc/stat. Too few figures give zeros.</summary>
    public static CoreTicks Parse(string[] row)
    {
        // A core that waits for a disk is idle too.
        var ticks = row.Skip(1).Take(TimesCount).Select(word => (long)KernelFiles.Number(word)).ToList();
        return ticks is [_, _, _, var idle, var waiting, ..]
            ? new(ticks.Sum(), ticks.Sum() - idle - waiting, ticks.ElementAtOrDefault(StolenIndex)) { CoresCount = 1 }
            : default;
    }

    /// <summary>Whether threads had to wait for a core. On a crowded host they do although cores look idle.</summary>
    public bool WereScarceSince(CoreTicks before, double fullShare = FullShare) =>
        Busy - before.Busy > fullShare * (Total - before.Total)
        || Stolen - before.Stolen > StolenShareMax * (Total - before.Total);
}
