using FastLog.Load.Charts;
using FastLog.LoadGen.Suite.Reports;

namespace FastLog.LoadGen.Paced;

/// <summary>The table and the chart. Of several runs they show a failed one, else that of the median p99.</summary>
internal static class PacedReport
{
    public static void Save(IReadOnlyList<PacedResult> runs, string folder)
    {
        var machine = Machine.Describe();
        var disk = Surroundings.VolumeCaps() is { } caps ? $"a volume of {caps}" : "a plain disk";
        File.WriteAllText(
            Path.Combine(folder, "report.md"),
            $"# Latency at fixed rates\n\n{machine.CpusCount} CPUs, {machine.CpuModel}; {disk}.\n\n{Table(runs)}\n"
            + $"## All runs\n\n{string.Concat(runs.Select(run => $"- {Line(run)}\n"))}");

        var chartFile = Path.Combine(folder, "p99.svg");
        File.Delete(chartFile);
        if (Chart(runs, disk) is { } chart)
        {
            File.WriteAllText(chartFile, chart);
        }
    }

    public static string Line(PacedResult run) => $"{Title(run)}; {run.Contender}: {Cell(run)}" + (run.Failure is null
        ? $" ({run.Carried:F1} MB/s for {run.Seconds:F0} s{run.DiskReadMegabytes:', '0' MB read from disk'})"
        : $": {run.Failure}");

    public static string Table(IReadOnlyList<PacedResult> runs)
    {
        var names = runs.Select(run => run.Contender).Distinct().ToList();
        var rows =
            from row in Shown(runs).GroupBy(Title)
            select Row(row.Key, names.Select(name => Cell(row.FirstOrDefault(run => run.Contender == name))));
        return string.Concat([Row("p50 / p99 in ms", names), Row("---", names.Select(_ => "--:")), .. rows]);
    }

    /// <summary>Null when there is nothing to draw. An overloaded broker has no point, because its latency only tells
    /// how long the run was.</summary>
    public static string? Chart(IReadOnlyList<PacedResult> runs, string disk)
    {
        var rates = Shown(runs).Where(run => run.Scenario == PacedScenario.Rates).OrderBy(run => run.Offered).ToList();
        var kept = rates.FindAll(run => run.IsRateKept);
        var series = kept.GroupBy(run => run.Contender)
            .Select(line => new Series(line.Key, [.. line.Select(run => (run.Offered, run.P99Ms))]));
        return kept.Count == 0 ? null : LineChart.Draw(
            $"p99 of acknowledgements on {disk}",
            Axis.Linear("offered MB/s; a rate that was not kept has no point", rates.Select(run => run.Offered)),
            Axis.Logarithmic("ms", kept.Select(run => run.P99Ms)),
            [.. series],
            hasDots: true);
    }

    private static IEnumerable<PacedResult> Shown(IEnumerable<PacedResult> runs) => runs
        .GroupBy(run => (run.Scenario, run.Offered, run.Contender))
        .Select(same => same.FirstOrDefault(run => run.Failure is not null)
            ?? same.OrderBy(run => run.P99Ms).ElementAt(same.Count() / 2));

    private static string Title(PacedResult run) => $"{run.Offered:0.##} MB/s, {run.Scenario.Title}";

    private static string Row(string head, IEnumerable<string> cells) => $"| {head} | {string.Join(" | ", cells)} |\n";

    private static string Cell(PacedResult? run) => run switch
    {
        null => "",
        { Failure: not null } => "FAILED",
        _ => $"{Milliseconds(run.P50Ms)} / {Milliseconds(run.P99Ms)}"
            + (run.IsRateKept ? "" : $"; only {run.Carried:F1} MB/s")
            + (run.HasCaughtUp is { } isDone ? isDone ? "; catches up" : "; still behind" : "")
            + (run.CatchUpRate is { } rate ? $" at {rate:F0} MB/s" : ""),
    };

    private static string Milliseconds(double value) => value < 10 ? $"{value:F1}" : $"{value:N0}";
}
