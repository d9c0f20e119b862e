namespace FastLog.LoadGen.Running;

/// <summary>How much of everything is done.</summary>
/// <param name="RunsCount">Runs of each case.</param>
/// <param name="RecordsScale">Factor for the sizes and durations of a full run.</param>
/// <param name="StartsCount">How often a broker is started for the time that takes.</param>
/// <param name="KillsCount">How often a leader is killed.</param>
/// <param name="ProbeTime">How long each probe of the machine's limits takes.</param>
internal sealed record Extent(int RunsCount, double RecordsScale, int StartsCount, int KillsCount, TimeSpan ProbeTime)
{
    public const int ThoroughSeconds = 60;

    public static Extent Full { get; } = new(3, 1, 7, 50, TimeSpan.FromSeconds(1));

    public static Extent Quick { get; } = new(1, 0.15, 3, 5, TimeSpan.FromMilliseconds(250));

    /// <summary>The name that <c>--publish</c> gave the report.</summary>
    public string? PublishedName { get; init; }

    /// <summary>Whether timed loads warm up until their figures are level, and then run for a minute.</summary>
    public bool IsThorough { get; init; }

    /// <summary>After so long no further round of a warm-up begins, even if it is not level.</summary>
    public int WarmupSecondsMax { get; init; } = 600;

    /// <summary>In place of the usual <see cref="ReplayTime"/>.</summary>
    public int? RunSeconds { get; init; }

    /// <summary>How long a timed load is measured. A broker that does not sync fills the page cache for the first
    /// seconds, and many disks are faster in a burst.</summary>
    public TimeSpan ReplayTime => RunSeconds is { } given ? TimeSpan.FromSeconds(given) : Time(10, ThoroughSeconds);

    /// <summary>One round of its warm-up.</summary>
    public TimeSpan ReplayWarmupTime => Time(6, thoroughSeconds: 5);

    /// <summary>How long the disk is written to for its sustained rate.</summary>
    public TimeSpan SustainedProbeTime => Time(20, thoroughSeconds: 10);

    public long Scaled(long count) => count == 0 ? 0 : Math.Max(1, (long)(count * RecordsScale));

    // CPU time is counted in steps of 10 ms, so a shorter time says nothing.
    private TimeSpan Time(double seconds, double thoroughSeconds) => TimeSpan.FromSeconds(
        Math.Max(1.5, IsThorough ? thoroughSeconds * Math.Min(1, RecordsScale) : seconds * RecordsScale));
}
