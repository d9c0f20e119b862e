using System.Globalization;

namespace FastLog.Platform.Sharing;

/// <summary>How the cores of a machine have spent their time since it started.</summary>
/// <param name="Total">All of that time.</param>
/// <param name="Busy">The part in which they had work.</param>
/// <param name="Stolen">The part of <paramref name="Busy"/> that the host gave to other virtual machines.</param>
internal readonly record struct CoreTicks(long Total, long Busy, long Stolen)
{
    public const double FullShare = 0.85;

    /// <summary>A host may take a sixth of the time only to serve a busy disk.</summary>
    private const double StolenShareMax = 0.25;
    private const int TimesCount = 8;

    /// <summary>Reads the first line of /proc/stat. A line with too few figures gives zeros.</summary>
    public static CoreTicks Parse(string line)
    {
        var ticks = line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1).Take(TimesCount)
            .Select(word => long.Parse(word, CultureInfo.InvariantCulture)).ToList();
        return ticks is [_, _, _, var idle, var waiting, _, _, var stolen]
            ? new(ticks.Sum(), ticks.Sum() - idle - waiting, stolen)
            : default;
    }

    /// <summary>Whether threads had to wait for a core. On a crowded host they do although cores look idle.</summary>
    public bool WereScarceSince(CoreTicks before) =>
        Busy - before.Busy > FullShare * (Total - before.Total)
        || Stolen - before.Stolen > StolenShareMax * (Total - before.Total);
}
