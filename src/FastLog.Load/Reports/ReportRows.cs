using FastLog.Load.Conditions;
using FastLog.Load.Judging;
using FastLog.Load.Results;
using static FastLog.Load.Conditions.Wording;

namespace FastLog.Load.Reports;

/// <summary>A row of a table with one cell for each run.</summary>
internal sealed record ReportRow(string Name, IReadOnlyList<string> Cells, bool Differs = false, string? Effect = null);

/// <summary>Puts the figures and conditions of runs side by side, for the page and the terminal alike.</summary>
internal static class ReportRows
{
    private const double DurationRatioMax = 2;

    public static IReadOnlyList<ReportRow> Figures(IReadOnlyList<NamedRun> runs) => SideBySide(runs, FiguresOf);

    public static IReadOnlyList<ReportRow> Conditions(IReadOnlyList<NamedRun> runs) =>
        SideBySide(runs, ConditionLines.Of);

    /// <summary>A sentence for each condition in which the runs differ, or may differ.</summary>
    public static IEnumerable<string> Differences(IReadOnlyList<NamedRun> runs)
    {
        if (runs.Count == 1)
        {
            yield break;
        }

        foreach (var run in runs.Where(run => run.Result.Conditions is null))
        {
            yield return $"{run.Name} was saved by an older version, so its conditions are unknown.";
        }

        NamedRun[] known = [.. runs.Where(run => run.Result.Conditions is not null)];
        foreach (var row in Conditions(known).Where(row => row.Differs))
        {
            var values = known.Zip(row.Cells, (run, cell) => $"“{cell}” for {run.Name}");
            yield return $"{char.ToUpperInvariant(row.Name[0])}{row.Name[1..]}: {string.Join(", ", values)}."
                + (row.Effect is null ? "" : $" {row.Effect}");
        }

        string[] cold = [.. runs.Where(run => run.Result.WarmupRecordsCount == 0).Select(run => run.Name)];
        if (cold.Length > 0 && cold.Length < runs.Count)
        {
            yield return $"Warm-up: only {string.Join(" and ", cold)} had none, and a cold broker is slower.";
        }

        double[] seconds = [.. runs.Select(run => run.Result.Measured.Seconds)];
        if (seconds.Max() > DurationRatioMax * seconds.Min())
        {
            yield return $"Duration: from {Seconds(seconds.Min())} to {Seconds(seconds.Max())}. A longer run meets "
                + "more stalls and gains less from caches.";
        }
    }

    /// <summary>The warnings of all runs, each once, after the names of the runs that it is about.</summary>
    public static IEnumerable<string> Warnings(IReadOnlyList<NamedRun> runs) =>
        from run in runs
        from warning in RunWarnings.Of(run.Result)
        group run.Name by warning into names
        select runs.Count == 1 ? names.Key : $"{string.Join(", ", names)}: {names.Key}";

    private static ReportRow[] SideBySide(
        IReadOnlyList<NamedRun> runs, Func<LoadResult, IEnumerable<ConditionLine>> linesOf)
    {
        var columns = runs.Select(run => linesOf(run.Result).ToList()).ToList();
        return
        [
            .. from line in columns.SelectMany(lines => lines).DistinctBy(line => line.Name)
               let cells = columns.ConvertAll(
                   lines => lines.Find(one => one.Name == line.Name)?.Text ?? ResultColumns.Nothing)
               let differs = cells.Skip(1).Any(cell => cell != cells[0] || cell == Unknown)
               select new ReportRow(line.Name, cells, line.IsCompared && differs, line.Effect),
        ];
    }

    private static IEnumerable<ConditionLine> FiguresOf(LoadResult result)
    {
        // A search that confirmed no rate carries the figures of its last trial, which must not pass for a result.
        var mark = result.Search is { SustainedRecordsPerSecond: null } ? " (not sustained)" : "";
        (string Name, string? Text)[] figures =
        [
            ($"{Finding.UnitOf(result)} a second", $"{result.ShownRecordsPerSecond:N0}{mark}"),
            ("size of each", result.ShownRecordSize),
            ("MB a second", result.BytesCount > 0 ? $"{result.ShownMegabytesPerSecond:N1}{mark}" : null),
            .. Percentiles("end-to-end", result.EndToEndLatency),
            .. Percentiles(result.IsAcknowledged ? "acknowledgement" : "send", result.AcknowledgementLatency),
            .. Percentiles("commit", result.Transactions?.CommitLatency),
            .. Percentiles("at half the rate,", result.Local?.HalfRate.AcknowledgementLatency),
            ("the disk alone at that rate, p50", result.Local?.HalfRate.DiskAlone is { } p50 ? Ms(p50.P50Ms) : null),
            ("the disk alone at that rate, p99", result.Local?.HalfRate.DiskAlone is { } p99 ? Ms(p99.P99Ms) : null),
            ("limit", result.Local?.Limit.Kind.ToString().ToLowerInvariant()),
            ("MB a second of the disk alone", result.Local is { } local ? $"{local.Disk.MegabytesPerSecond:N0}" : null),
            ("broker CPU seconds per GB", result.BrokerCpuSecondsPerGigabyte is { } cpu ? $"{cpu:N2}" : null),
        ];
        return from figure in figures
               where figure.Text is not null
               select new ConditionLine(figure.Name, figure.Text, IsCompared: false);
    }

    private static IEnumerable<(string, string?)> Percentiles(string name, LatencySummary? latency) =>
        from point in latency?.Percentiles() ?? []
        select ($"{name} {(point.Percent < 100 ? $"p{point.Percent}" : "maximum")}", (string?)Ms(point.Ms));
}
