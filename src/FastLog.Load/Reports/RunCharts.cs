using FastLog.Load.Charts;
using FastLog.Load.Conditions;
using FastLog.Load.Merging;
using FastLog.Load.Results;

namespace FastLog.Load.Reports;

/// <summary>The charts of a report. A run has one colour in all of them, and a chart without data is null.</summary>
internal static class RunCharts
{
    private const int PointsMax = 400;

    public static string Bars(IReadOnlyList<NamedRun> runs)
    {
        BarGroup[] groups =
        [
            Group("Rate (more is better)", result => Finding.RateOf(result), rate => $"{rate:N0} a second"),
            Group("p99 latency at that rate (less is better)", result => result.MainLatency?.P99Ms, Wording.Ms),
        ];

        // Searches end at different rates, where their latencies cannot be compared.
        var shown = runs.Any(run => run.Result.Search is not null) ? groups[..1] : groups;
        return BarChart.Draw("At a glance", [.. shown.Where(group => group.Bars.Count > 0)]);

        BarGroup Group(string title, Func<LoadResult, double?> of, Func<double, string> show) => new(title,
        [
            .. from run in runs.Index()
               let value = of(run.Item.Result)
               where value is not null
               select new Bar(run.Item.Name, value.Value, show(value.Value), run.Index),
        ]);
    }

    /// <summary>A line for each search, and one through the runs at fixed rates of each cluster.</summary>
    public static string? LatencyAgainstRate(IReadOnlyList<NamedRun> runs)
    {
        Series[] series =
        [
            .. from run in runs.Index()
               let result = run.Item.Result
               from point in RatePoints(result)
               orderby point.Rate
               group (run, point) by (result.Search is null ? SetupOf(result) : null) ?? run.Item.Name into line
               let colour = line.Min(one => one.run.Index)
               orderby colour
               select new Series(
                   string.Join(", ", line.Select(one => one.run.Item.Name).Distinct()),
                   [.. line.Select(one => one.point)],
                   colour),
        ];
        double[] rates = [.. series.SelectMany(one => one.Points).Select(point => point.X).Distinct()];
        if (rates.Length < 2)
        {
            return null;
        }

        var across = Axis.Linear("offered records a second", rates);
        var goals = runs.Select(run => run.Result.Search?.P99MsMax).OfType<double>().Distinct().Select(ms =>
            new Series($"goal: {Wording.Ms(ms)}", [(0, ms), (across.Ticks[^1].Value, ms)], runs.Count, IsDashed: true));
        return Latencies("p99 latency against offered rate", across, [.. series, .. goals], hasDots: true);
    }

    public static string? Percentiles(IReadOnlyList<NamedRun> runs) => Latencies(
        "Latency by percentile",
        Axis.Percentiles("percentile"),
        [.. runs.Select((run, index) => new Series(run.Name, run.Result.MainLatency?.Percentiles() ?? [], index))],
        hasDots: true);

    public static string? RateOverTime(IReadOnlyList<NamedRun> runs)
    {
        Series[] series =
        [
            .. OverTime(runs, result => result.ProducedVerb, false, (result, sample) =>
                result.Produced is null ? null : sample.ProducedRecordsPerSecond),
            .. OverTime(runs, _ => "read", true, (result, sample) =>
                result.Consumed is { RecordsCount: > 0 } ? sample.ConsumedRecordsPerSecond : null),
        ];
        var up = Axis.Linear($"{Finding.UnitOf(runs[0].Result)} a second", Heights(series));
        return series.Length == 0 ? null : LineChart.Draw("Rate over time", Time(series), up, series, hasDots: false);
    }

    public static string? LatencyOverTime(IReadOnlyList<NamedRun> runs)
    {
        Series[] series =
        [
            .. OverTime(runs, _ => "p99", false, (result, sample) => Of(result, sample)?.P99Ms),
            .. OverTime(runs, _ => "p50", true, (result, sample) => Of(result, sample)?.P50Ms),
        ];
        return Latencies("Latency over time", Time(series), series, hasDots: false);

        static LatencySummary? Of(LoadResult result, TimelineSample sample) =>
            result.EndToEndLatency is not null || result.Produced is null
                ? sample.EndToEndLatency
                : sample.AcknowledgementLatency;
    }

    private static string? SetupOf(LoadResult result) => result.Conditions is { Cluster.ClusterId: { } id } conditions
        ? id + conditions.Work + string.Concat(ConditionLines.Of(conditions).Where(line => line.IsCompared))
        : null;

    // Of a rate that was tried twice, the longer and later run counts.
    private static IEnumerable<(double Rate, double P99Ms)> RatePoints(LoadResult result) => result switch
    {
        { Search: { } search } => search.Steps.Reverse().DistinctBy(step => step.OfferedRecordsPerSecond)
            .Where(step => step.P99Ms > 0)
            .Select(step => (step.OfferedRecordsPerSecond, step.P99Ms)),
        { Pacing: { } pacing, MainLatency: { } latency } => [(pacing.TargetRecordsPerSecond, latency.P99Ms)],
        _ => [],
    };

    private static IEnumerable<Series> OverTime(
        IReadOnlyList<NamedRun> runs,
        Func<LoadResult, string> what,
        bool isDashed,
        Func<LoadResult, TimelineSample, double?> of) =>
        from run in runs.Index()
        let points = (
            from sample in TimelineMerge.Of([(0, run.Item.Result.Timeline)], PointsMax)
            let value = of(run.Item.Result, sample)
            where value is not null
            select (sample.AtSeconds - (sample.Seconds / 2), value.Value)).ToArray()
        where points.Length > 1
        select new Series($"{run.Item.Name}, {what(run.Item.Result)}", points, run.Index, isDashed);

    private static string? Latencies(string title, Axis across, Series[] series, bool hasDots) => Heights(series).Any()
        ? LineChart.Draw(title, across, Axis.Logarithmic("ms (logarithmic)", Heights(series)), series, hasDots)
        : null;

    private static Axis Time(Series[] series) =>
        Axis.Linear("seconds", series.SelectMany(one => one.Points).Select(point => point.X));

    private static IEnumerable<double> Heights(Series[] series) =>
        series.SelectMany(one => one.Points).Select(point => point.Y);
}
