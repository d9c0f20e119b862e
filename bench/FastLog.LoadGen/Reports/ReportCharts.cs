using FastLog.Load.Charts;
using FastLog.Load.Results;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Reports;

/// <summary>The drawings of a report, beside the earlier runs in the lines of the history.</summary>
internal sealed class ReportCharts(BenchResult whole, IReadOnlyList<string> history)
{
    private const int OwnColour = 0, PeerColour = 1, GoalColour = 2, BeforeColour = 5, LimitColour = 6;

    private string Disk => whole.VolumeCaps is { } caps ? $"a volume of {caps}" : "a plain disk";

    /// <summary>Every file that a report can have, with null where there is nothing to draw.</summary>
    public Dictionary<string, string?> Draw() => new()
    {
        ["compared.svg"] = Bars("Speed (bars compare within a group)", scenario => scenario.Speed),
        ["cpu.svg"] = Bars("Broker CPU for what was moved", scenario =>
            IsBatched(scenario.Load) ? BrokerCpuSecondsPerGigabyte : BrokerCpuMicrosecondsPerRecord),
        ["throughput-batches.svg"] = OverTime("Throughput, full batches", "MB/s", IsBatched,
            at => (at.ProducedBytesCount + at.ConsumedBytesCount) / 1e6 / at.Seconds),
        ["throughput-requests.svg"] = OverTime("Throughput, one record a request", "records/s",
            load => load.IsRecordPerRequest, at => at.ProducedRecordsPerSecond),
        ["cpu-time-batches.svg"] = OverTime("Broker CPU, full batches", "CPUs", IsBatched, at => at.BrokerCpus),
        ["cpu-time-requests.svg"] =
            OverTime("Broker CPU, small requests", "CPUs", load => !IsBatched(load), at => at.BrokerCpus),
        ["latency.svg"] = Percentiles(),
        ["p99.svg"] = LatencyByRate(),
    };

    /// <summary>Only the brokers' bars, for the chart that all published reports share.</summary>
    public PublishedChart Published() => new(whole.Machine.CpusCount, Groups(one => one.Speed, (_, _) => []));

    private static bool IsBatched(LoadShape load) =>
        load is { HasRecords: true, IsRecordPerRequest: false, Rate: null, Type: not LoadType.Queue };

    private static string? Lines(string title, Func<IEnumerable<double>, Axis> across, string unit, Series[] series)
    {
        var (points, isLatency) = (series.SelectMany(one => one.Points).ToList(), unit == "ms");
        var values = points.Select(point => point.Y);
        return points.Count == 0 ? null : LineChart.Draw(
            title,
            across(points.Select(point => point.X)),
            isLatency ? Axis.Logarithmic(unit, values) : Axis.Linear(unit, values),
            series,
            hasDots: isLatency);
    }

    private string? Bars(string title, Func<Scenario, Figure> figureOf) =>
        Groups(figureOf, Yardsticks) is [_, ..] groups ? BarChart.Draw(title, groups) : null;

    private BarGroup[] Groups(Func<Scenario, Figure> figureOf, Func<ScenarioResult, Figure, IEnumerable<Bar>> more) =>
    [
        .. from result in whole.Results
           let figure = figureOf(result.Scenario)
           let rows = result.Cases.FindAll(row => row[figure] is not null)
           where rows.Count > 0
           let name = result.Scenario.Load.Offered is null ? result.Scenario.Name : result.Scenario.Title
           select new BarGroup(
               $"{name} on {Disk} ({figure.Name}, {(figure.IsMoreBetter ? "more" : "less")} is better)",
               [.. rows.Select(row => BarOf(result.Scenario, row, figure)), .. more(result, figure)]),
    ];

    private Bar BarOf(Scenario scenario, CaseResult row, Figure figure) => new(
        row.Driver.Label(row.Target) + Remarks.Synced(scenario, row),
        row[figure]!.Value,
        string.Join(", ", Remarks.On(scenario, row, whole.Extent).Prepend(figure.Show(row[figure]))),
        row.IsOwn ? OwnColour : PeerColour);

    private IEnumerable<Bar> Yardsticks(ScenarioResult result, Figure figure)
    {
        var (scenario, limits) = (result.Scenario, result.Limits);
        double? perMegabyte = figure == RecordsPerSecond ? 1e6 / scenario.Load.RecordSizeBytes : null;
        (string Name, double? Value, int Colour)[] bars =
        [
            .. result.Cases.Where(row => row.IsOwn).Select(row => (row.Driver.Label("the run before"),
                History.Last(history, scenario.Name, row.Driver, figure), BeforeColour)),
            .. scenario.Goals.Where(goal => goal.Times is null).Select(goal => ("goal",
                goal.Bound * (goal.Kind == figure ? 1 : goal.Kind == MegabytesPerSecond ? perMegabyte : null),
                GoalColour)),
            ("bare disk", limits?.DiskMegabytesPerSecond * perMegabyte, LimitColour),
            ("bare loopback", limits?.LoopbackMegabytesPerSecond * perMegabyte, LimitColour),
        ];
        return bars.Where(bar => bar.Value is not null)
            .Select(bar => new Bar(bar.Name, bar.Value!.Value, figure.Show(bar.Value), bar.Colour));
    }

    private Series[] OfMiddleRuns(Func<LoadShape, bool> isShown, Func<LoadResult, (double, double)[]> pointsOf) =>
    [
        .. from row in whole.Rows
           where row.Scenario.Script is null && isShown(row.Scenario.Load)
           let points = row.Case.Middle?.Result is { } result ? pointsOf(result) : []
           where points.Length > 1
           select new Series($"{row.Scenario.Name}, {row.Case.Target}", points),
    ];

    private string? OverTime(
        string title, string unit, Func<LoadShape, bool> isShown, Func<TimelineSample, double?> value) => Lines(
        $"{title} (the median run)",
        seconds => Axis.Linear("seconds", seconds),
        unit,
        OfMiddleRuns(isShown, result =>
        [
            .. result.Timeline.Where(at => at.Seconds > 0 && value(at) is not null)
                .Select(at => (at.AtSeconds, value(at)!.Value)),
        ]));

    private string? Percentiles() => Lines(
        "Latency of open loops, from the intended send time (the median run)",
        _ => Axis.Percentiles("percentile"),
        "ms",
        OfMiddleRuns(load => load.Rate is not null, result => result.MainLatency?.Percentiles() ?? []));

    // An overloaded broker has no point, because its latency only tells how long the run was.
    private string? LatencyByRate() => Lines(
        $"p99 of acknowledgements on {Disk}",
        _ => Axis.Linear(
            "offered MB/s; a rate that was not kept has no point",
            whole.Results.Select(result => result.Scenario.Load.Offered ?? 0)),
        "ms",
        [
            .. from row in whole.Rows
               where row.Scenario.Name == PacedScenarios.Rates && row.Case[P99Ms] > 0
               where !row.Case.HasFailed && !Remarks.MissedItsRate(row.Case)
               group (row.Scenario.Load.Offered!.Value, row.Case[P99Ms]!.Value) by row.Case.Target into line
               select new Series(line.Key, [.. line.Order()]),
        ]);
}
