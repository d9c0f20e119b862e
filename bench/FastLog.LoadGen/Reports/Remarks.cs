using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Reports;

/// <summary>What a reader must know beside a figure, so that none looks better than it is.</summary>
internal static class Remarks
{
    private const double CompleteShareMin = 0.98;
    private const double SpreadMax = 0.2;

    // The kernel's own threads, which write pages back, take less than this.
    private const double DisturbedShareMin = 0.3;

    /// <summary>As the broker answered; empty where it was not asked, or the load writes no records.</summary>
    public static string Syncs(Scenario scenario, CaseResult row) =>
        scenario.Load is { HasRecords: true, IsReading: false } && row.Middle?.TopicFlushMessages is { } told
            ? told == "1" ? "yes" : "no"
            : "";

    /// <summary>The same as words that follow a broker's name.</summary>
    public static string Synced(Scenario scenario, CaseResult row) =>
        Syncs(scenario, row) switch { "yes" => ", synced", "no" => ", not synced", _ => "" };

    public static bool MissedItsRate(CaseResult row) =>
        row[MegabytesPerSecond] < CompleteShareMin * row[OfferedMegabytesPerSecond];

    public static IEnumerable<string> On(Scenario scenario, CaseResult row, Extent extent)
    {
        var (spread, seconds) = (row.Spread(scenario.Speed), row.Runs.Min(run => run[Seconds]));
        var secondsMin = extent.IsThorough ? Extent.ThoroughSeconds : 0;
        string?[] remarks =
        [
            row.HasFailed ? "FAILED" : null,
            MissedItsRate(row) ? "rate not kept" : null,
            .. row.Runs.Select(run => run.Remark).Distinct(),

            // More cores would not help a broker whose disk is at its limit too.
            extent.IsThorough && LimitOf(row) == "cores" ? "short of cores" : null,
            extent.IsThorough && row.Warmup is null ? "fixed warm-up" : null,
            row.Warmup is { IsLevel: false } ? "warm-up not level" : null,
            extent.IsThorough && spread > SpreadMax ? $"runs differ by {spread:P0}" : null,
            seconds < CompleteShareMin * secondsMin ? $"only {seconds:N0} s" : null,
        ];
        return remarks.OfType<string>();
    }

    /// <summary>What held FastLog back; null where the disk's rate is not known.</summary>
    public static string? OnLimit(ScenarioResult result, BenchResult whole)
    {
        var own = result.Cases.FindLast(one => one is { IsOwn: true, Runs: [_, ..] });
        if (whole.DiskMegabytesPerSecond is null || own is null)
        {
            return null;
        }

        var commits = result.BareCommits is { } bare && own[DeviceMegabytesPerSecond] is { } written
            ? $"; the disk wrote {written / bare.MegabytesPerSecond:P0} of the {bare.MegabytesPerSecond:N0} MB/s that "
                + $"it takes in bare commits of {bare.CommitBytes / 1e3:N0} KB"
            : "";
        var disk = own[DeviceShare] is { } used ? $"disk at {used:P0}, " : "";
        return $"At its limit in {result.Scenario.Name}: "
            + (LimitOf(own) ?? $"neither, {disk}cores at {own[CoresShare]:P0}{commits}")
            + (own[OthersCpuShare] is >= DisturbedShareMin and var share ? $"; others took {share:P0} of a core" : "");
    }

    private static string? LimitOf(CaseResult row) => row.Saturated switch
    {
        Saturated.Disk | Saturated.Cores => "disk and cores",
        Saturated.Disk => "disk",
        Saturated.Cores => "cores",
        _ => null,
    };
}
