using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Results;

namespace FastLog.LoadGen.Reports;

/// <summary>The report of any scenarios. A terminal gets its summary, and report.md all of it.</summary>
internal sealed class Report(BenchResult whole)
{
    public string Summary() => Paragraphs([Findings(), ApplicationTable.Of(whole)]);

    public string Page(IEnumerable<string> chartFiles) => Paragraphs(
    [
        $"# Benchmark of {whole.Date.UtcDateTime:yyyy-MM-dd HH:mm} UTC",
        Findings(),
        .. chartFiles.Select(file => $"![{Path.GetFileNameWithoutExtension(file)}]({file})"),
        Section("Limits of the machine, measured in the same run", LimitTable()),
        Section($"For comparison\n\n{ReportTexts.RecordedKafka}", Bullets(whole.Results.Select(
            result => result.Scenario is { KafkaFigures: { } figures } one ? $"{one.Name}: {figures}" : null))),
        Section("How to read it", ReportTexts.HowToRead([.. whole.Results.Select(result => result.Scenario.Load)])),
        Section("Commands", Commands() is { Length: > 0 } lines ? $"```sh\n{lines}\n```" : ""),
        "All runs are in `results.json`. What the programs printed is in `raw/`, which git ignores.",
        Section("Applications in short", ApplicationTable.Of(whole)),
    ]);

    private static string Paragraphs(string[] parts) => string.Join("\n\n", parts.Where(part => part != "")) + "\n";

    private static string Section(string title, string body) => body == "" ? "" : $"## {title}\n\n{body}";

    private static string Bullets(IEnumerable<string?> lines) =>
        string.Join('\n', lines.OfType<string>().Select(line => $"- {line}"));

    private string Findings() => Paragraphs(
    [
        Circumstances(),
        Bullets(whole.Results.Select(result => $"`{result.Scenario.Name}`: {result.Scenario.Title}")),
        .. whole.Rows.GroupBy(row => row.Scenario.Figures).Select(rows => FigureTable(rows, rows.Key)),
        RatioTable(),
        GoalTable(),
        Bullets(whole.Results.Select(result => Remarks.OnLimit(result, whole))),
        Bullets(whole.Results.Select(one => one.Failure is null ? null : $"{one.Scenario.Name} FAILED: {one.Failure}")),
    ]).TrimEnd();

    private string Circumstances()
    {
        var (machine, extent) = (whole.Machine, whole.Extent);
        var runs = extent.RunsCount switch
        {
            1 => "one run",
            2 => "means of only two runs",
            var count => $"medians of {count} runs",
        };
        var scale = extent.RecordsScale == 1 ? "" : $", at {extent.RecordsScale:0.###} of the full size";
        return $"Made by `{whole.Command}` at commit {whole.Commit}: {runs} of each case{scale}.\n\n" + Bullets(
        [
            $"{machine.CpusCount} CPUs ({machine.CpuModel}), {machine.MemoryBytes / 1e9:N1} GB of memory, "
                + $"Linux {machine.Kernel}, {machine.Runtime}. Brokers and load share them.",
            $"Logs on {whole.FileSystem}{(whole.VolumeCaps is { } caps ? $", in memory, capped at {caps}" : "")}."
                + (whole.DiskMegabytesPerSecond is { } rate ? $" The disk's sustained rate: {rate:N0} MB/s." : "")
                + (whole.DisksCount > 1 ? " Each node has such a disk." : ""),
            $"Load average before the run: {whole.LoadAverageBefore}.",
            whole.HasEndedEarly ? "The run ended early, so some cases are missing or have fewer runs." : null,
            extent.IsThorough ? ReportTexts.Thorough : null,
            .. whole.Notes,
        ]);
    }

    private string FigureTable(IEnumerable<ResultRow> rows, IEnumerable<Figure> figures) => TextTable.Of(rows,
    [
        new("scenario", row => row.Scenario.Name),
        new("case", row => row.Case.Driver.Label(row.Case.Target)),
        new("syncs", row => Remarks.Syncs(row.Scenario, row.Case)),
        new("record", row => row.Scenario.Load is { HasRecords: true } load ? $"{load.RecordSizeBytes} B" : "", true),
        .. figures.Select(figure => new Column<ResultRow>(figure.Name, row => figure.Show(row.Case[figure]), true)),
        new("spread", row => $"{row.Case.Spread(row.Scenario.Speed):P0}", true),
        new("remarks", row => string.Join(", ", Remarks.On(row.Scenario, row.Case, whole.Extent))),
    ]);

    private string RatioTable() => TextTable.Of(
        whole.Results.SelectMany(result => Ratio.OfAll(result).GroupBy(one => (one.Of, one.Peer, one.Driver))),
        [
            new("scenario", pair => pair.First().Scenario),
            new("ratio of medians", pair => pair.Key.Driver.Label($"{pair.Key.Of} / {pair.Key.Peer}")),
            new("is", pair => string.Join(", ", pair.Select(ratio => $"{ratio.Value:N2}x {ratio.Kind.Name}"))),
        ]);

    private string GoalTable() => TextTable.Of(whole.Verdicts,
    [
        new("scenario", verdict => verdict.Scenario),
        new("goal", verdict => verdict.Goal.Text),
        new("measured", verdict => verdict.Figure is { } figure ? verdict.Goal.Show(figure) : "", true),
        new("reached", verdict => verdict.Outcome switch
        {
            Outcome.Reached => "yes",
            Outcome.NotReached => "NO",
            _ => "not measured",
        }),
    ]);

    private string LimitTable() => TextTable.Of(
        whole.Results.Where(one => one.Limits is not null).Select(one => (one.Scenario.Name, Of: one.Limits!)),
        [
            new("scenario", row => row.Name),
            new("narrower", row => row.Of.Narrower),
            new("bytes a message", row => $"{Math.Max(row.Of.Shape.SentBytes, row.Of.Shape.AnswerBytes):N0}", true),
            new("on the way", row => $"{row.Of.Shape.OnTheWayMax}", true),
            new("pwrite + fdatasync MB/s", row => $"{row.Of.DiskMegabytesPerSecond:N1}", true),
            new("the same, synced one by one", row => $"{row.Of.DiskSyncEachMegabytesPerSecond:N1}", true),
            new("one write and sync ms", row => $"{row.Of.DiskSyncEachMs:N3}", true),
            new("loopback MB/s", row => $"{row.Of.LoopbackMegabytesPerSecond:N1}", true),
            new("loopback round trip ms", row => $"{row.Of.LoopbackRoundTripMs:N3}", true),
        ]);

    private string Commands() => string.Join('\n', whole.Rows.Where(row => row.Case.IsOwn)
        .Select(row => row.Case.Middle?.Command).OfType<string>().Prepend(whole.BrokerCommand));
}
