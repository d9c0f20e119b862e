using FastLog.Load.Charts;
using FastLog.LoadGen.Suite.Judging;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;
using static FastLog.LoadGen.Suite.Scenarios.FigureKind;

namespace FastLog.LoadGen.Suite.Reports;

/// <summary>The summary of <c>--publish</c>: one table and one chart, with what weakens each figure.</summary>
internal static class PublishedRows
{
    private const double CompleteShareMin = 0.98;
    private const double SpreadMax = 0.2;

    private static readonly FigureKind[] Shown =
        [MegabytesPerSecond, RecordsPerSecond, P99Ms, BrokerCpuSecondsPerGigabyte];

    public static IReadOnlyList<string> Heads { get; } =
        ["load", "broker", "syncs", .. Shown.Select(Figures.Name), "remarks"];

    public static bool IsText(int column) => column < 3 || column == Heads.Count - 1;

    public static IEnumerable<IReadOnlyList<string>> Of(VersusVerdict verdict) =>
        VersusRows.CasesOf(verdict).Select(IReadOnlyList<string> (measured) =>
        [
            verdict.Goal.Scenario,
            measured.Target,
            VersusRows.Syncs(verdict, measured),
            .. Shown.Select(kind => Figures.Show(measured.Median(kind), kind)),
            string.Join(", ", Remarks(verdict, measured)),
        ]);

    public static PublishedChart Chart(SuiteReport report) => new(
        report.Machine.CpusCount,
        [.. report.Versus.Select(verdict => Bars(verdict, report.VolumeCaps)).Where(group => group.Bars.Count > 0)]);

    private static BarGroup Bars(VersusVerdict verdict, string? volumeCaps)
    {
        var scenario = verdict.Result.Scenario;
        var kind = scenario.Load switch
        {
            { Rate: not null } => P99Ms,
            { Type: LoadType.Produce } => RecordsPerSecond,
            _ => MegabytesPerSecond,
        };
        var disk = volumeCaps is null ? "plain disk" : $"volume of {volumeCaps}";
        var better = Figures.IsMoreBetter(kind) ? "more" : "less";
        return new($"{scenario.Title}; {disk} ({Figures.Name(kind)}, {better} is better)",
        [
            .. from measured in VersusRows.CasesOf(verdict)
               let value = measured.Median(kind)
               where value is not null
               let syncs = VersusRows.Syncs(verdict, measured)
               select new Bar(
                   measured.Target + syncs switch { "yes" => ", synced", "no" => ", not synced", _ => "" },
                   value.Value,
                   string.Join(", ", Remarks(verdict, measured).Prepend(Figures.Show(value, kind))),
                   measured.IsPeer ? 1 : 0),
        ]);
    }

    private static IEnumerable<string> Remarks(VersusVerdict verdict, CaseResult measured)
    {
        // More cores would not help a broker whose disk is at its limit too.
        if (verdict.Capacity.SaturatedIn(measured) == Saturated.Cores)
        {
            yield return "short of cores";
        }

        if (measured.Warmup is not { IsLevel: true })
        {
            yield return measured.Warmup is null ? "fixed warm-up" : "warm-up not level";
        }

        if (measured.Spread(Figures.OfSpeed(verdict.Result.Scenario.Load)) is > SpreadMax and var spread)
        {
            yield return $"runs differ by {TableRows.Percent(spread)}";
        }

        if (verdict.Result.Failure is not null)
        {
            yield return "incomplete";
        }

        var seconds = measured.Runs.Min(run => run.Seconds);
        if (seconds < SuiteExtent.PublishedSeconds * CompleteShareMin)
        {
            yield return $"only {seconds:N0} s";
        }
    }
}
