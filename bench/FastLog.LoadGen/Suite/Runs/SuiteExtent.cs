using FastLog.LoadGen.Suite.Scenarios;

namespace FastLog.LoadGen.Suite.Runs;

/// <summary>How much of everything a run of the suite does.</summary>
/// <param name="RunsCount">Runs of each load; medians are told.</param>
/// <param name="RecordsScale">What the counts of a full run are multiplied by.</param>
/// <param name="StartsCount">How often a broker is started for the time that takes.</param>
/// <param name="KillsCount">How often a leader is killed.</param>
/// <param name="ProbeTime">How long each probe of the machine's limits takes.</param>
internal sealed record SuiteExtent(
    int RunsCount, double RecordsScale, int StartsCount, int KillsCount, TimeSpan ProbeTime)
{
    public const double PublishedSeconds = 60;

    public static SuiteExtent Full { get; } = new(3, 1, 7, 50, TimeSpan.FromSeconds(1));

    public static SuiteExtent Quick { get; } = new(1, 0.15, 3, 5, TimeSpan.FromMilliseconds(250));

    /// <summary>The name that <c>--publish</c> gave the report; null for an everyday run.</summary>
    public string? PublishedName { get; init; }

    /// <summary>After so long no further round of a published warm-up begins, even if it is not level.</summary>
    public int WarmupSecondsMax { get; init; } = 600;

    /// <summary>How long a replay is measured. A broker that does not sync fills the page cache for the first seconds,
    /// and many disks are faster in a burst.</summary>
    public TimeSpan ReplayTime => ScaledSeconds(10, PublishedSeconds);

    /// <summary>How long the same replay runs before that, so that a JIT has compiled its path in full.</summary>
    public TimeSpan ReplayWarmupTime => ScaledSeconds(6, publishedSeconds: 5);

    /// <summary>How long the disk is written to for its sustained rate.</summary>
    public TimeSpan SustainedProbeTime => ScaledSeconds(20, publishedSeconds: 10);

    public long RecordsOf(LoadShape load) => Scaled(load.RecordsCount);

    /// <summary>Where partitions themselves are what a scenario is about, fewer of them make it shorter.</summary>
    public int PartitionsOf(LoadShape load) =>
        load.Type == LoadType.BrokerLost ? (int)Scaled(load.PartitionsCount) : load.PartitionsCount;

    public long WarmupOf(LoadShape load) => Scaled(load.WarmupRecordsCount);

    public long Scaled(long count) => count == 0 ? 0 : Math.Max(1, (long)(count * RecordsScale));

    // CPU time is counted in steps of 10 ms, so a shorter time says nothing.
    private TimeSpan ScaledSeconds(double seconds, double publishedSeconds) => TimeSpan.FromSeconds(
        Math.Max(1.5, PublishedName is null ? seconds * RecordsScale : publishedSeconds * Math.Min(1, RecordsScale)));
}
