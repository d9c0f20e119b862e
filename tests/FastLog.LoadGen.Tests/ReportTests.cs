using System.Text.Json;
using System.Xml.Linq;
using FastLog.Load.Charts;
using FastLog.Load.Results;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Reports;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using static FastLog.LoadGen.Results.KnownFigures;
using static FastLog.LoadGen.Tests.Samples;

namespace FastLog.LoadGen.Tests;

public sealed class ReportTests
{
    private static readonly XNamespace Svg = "http://www.w3.org/2000/svg";

    [Theory]
    [InlineData("# Benchmark of 1970-01-01 00:00 UTC")]
    [InlineData("sustained rate: 200 MB/s")]
    [InlineData("| produce-100b-64p-fsync | FastLog | yes | 100 B | 1,000,000 | 100.0 | 2.50 |")]
    [InlineData("| records/s ≥ 1,300,000 | 1,000,000 | NO |")]
    [InlineData("| CPU s/GB ≤ 3.00 | 2.50 | yes |")]
    [InlineData("| FastLog / peer | 2.00x records/s, 1.00x CPU s/GB, 1.00x p99 ms |")]
    [InlineData("| start | s to first ack ≤ 0.40 | | not measured |")]
    [InlineData("- start FAILED: it did not start")]
    [InlineData("| disk | 131,072 | 5 | 1,000.0 |")]
    [InlineData("![cpu](cpu.svg)")]
    [InlineData("- start: about 6 s")]
    [InlineData("FastLog.LoadGen load")]
    public void The_report_has_figures_ratios_goals_failures_and_circumstances(string text) =>
        Assert.Contains(text, TextOf(Sample()));

    [Fact]
    public void A_line_of_history_is_one_line_and_is_found_again()
    {
        string line = History.LineOf(Sample());
        Assert.DoesNotContain('\n', line);
        string[] lines =
        [
            line,
            "{\"date\":\"2026-01-01T00:00:00+00:00\",\"other\":1}",
            line.Replace("\"recordsPerSecond\":1000000", "\"recordsPerSecond\":1234567", StringComparison.Ordinal),
            "no line",
        ];
        Assert.Equal(1_234_567, History.Last(lines, "produce-100b-64p-fsync", Driver.Own, RecordsPerSecond));
        Assert.Null(History.Last(lines, "produce-100b-64p-fsync", Driver.Rdkafka, RecordsPerSecond));
    }

    [Theory]
    [InlineData("suite", "artifacts/bench/report", true)]
    [InlineData("suite --report-dir ROOT/mine", "mine", false)]
    public void Only_a_folder_of_ours_is_replaced_and_goes_into_the_history(string line, string folder, bool isOurs)
    {
        using var root = new FreshFolder(Path.GetTempPath());
        using var bench = new Workbench(Read($"{line} --data-dir ROOT".Replace("ROOT", root.FolderPath)), default);
        var old = Directory.CreateDirectory(root.Below($"{folder}/old")).FullName;
        File.WriteAllText($"{bench.RawFolder}/broker.txt", $"log.dirs={bench.Folders[0].Below("log")}");

        ReportFolder.Write(Sample(), bench, root.FolderPath);

        Assert.Equal((!isOurs, isOurs), (Path.Exists(old), Path.Exists(root.Below("perf-reports/history.jsonl"))));
        Assert.StartsWith("# Benchmark of 1970", File.ReadAllText(root.Below($"{folder}/report.md")));
        Assert.Equal("log.dirs=DIR/log", File.ReadAllText(root.Below($"{folder}/raw/broker.txt")));
    }

    [Theory]
    [InlineData("suite", Own, "perf-reports/suite")]
    [InlineData("suite --quick", Own, "artifacts/bench/report")]
    [InlineData("suite commits-50k groups-*", Own, "perf-reports/groups")]
    [InlineData("suite groups-*", Own, "artifacts/bench/report")]
    [InlineData("suite --cluster", Own, "perf-reports/cluster")]
    [InlineData("suite --versus", "kafka", "perf-reports/versus")]
    [InlineData("suite --versus", "other", "artifacts/bench/report")]
    [InlineData("suite --headline", "kafka, defaults", "perf-reports/headline")]
    [InlineData("suite --applications", "kafka", "perf-reports/applications")]
    [InlineData("suite --applications", Own, "artifacts/bench/report")]
    [InlineData("suite --headline --seconds 5", "kafka, defaults", "artifacts/bench/report")]
    [InlineData("suite --versus --publish plain usual", Own, "perf-reports/versus-plain")]
    [InlineData("suite --versus --publish plain --records-scale 0.5", Own, "artifacts/bench/versus-plain")]
    [InlineData("paced --cap 9", Own, "artifacts/bench/paced")]
    public void Only_a_whole_run_replaces_a_kept_report(string line, string broker, string folder)
    {
        var plan = Read(line);
        var whole = Whole([.. plan.Scenarios.Select(one => new ScenarioResult(one) { Cases = [Row(broker)] })]);

        Assert.Equal(folder, ReportFolder.Of(whole with { Extent = plan.Extent }, plan.Suite));
    }

    [Theory]
    [InlineData("suite", "artifacts/bench")]
    [InlineData("suite --versus --publish plain", "artifacts/bench")]
    [InlineData("paced --cap 9", "artifacts/bench")]
    [InlineData("suite --report-dir ROOT/mine", "mine")]
    public void A_run_that_ended_early_keeps_its_figures_and_logs_but_replaces_nothing(string line, string parent)
    {
        using var root = new FreshFolder(Path.GetTempPath());
        var plan = Read($"{line} --data-dir ROOT".Replace("ROOT", root.FolderPath));
        using var bench = new Workbench(plan, default);
        File.WriteAllText($"{bench.RawFolder}/broker.txt", "the disk failed");
        var whole = Whole([.. plan.Scenarios.Select(one => new ScenarioResult(one) { Cases = [Row(Own)] })]);

        var folder = ReportFolder.Write(
            whole with { Extent = plan.Extent, HasEndedEarly = true }, bench, root.FolderPath);

        Assert.Equal(root.Below($"{parent}/unfinished"), folder);
        Assert.Contains("The run ended early", File.ReadAllText($"{folder}/report.md"));
        Assert.Equal("the disk failed", File.ReadAllText($"{folder}/raw/broker.txt"));
        Assert.False(Path.Exists(root.Below("perf-reports")));
    }

    [Fact]
    public void Results_are_json_with_medians_and_verdicts()
    {
        using JsonDocument json = JsonDocument.Parse(ReportJson.Write(Sample(), isIndented: true));
        JsonElement first = json.RootElement.GetProperty("results")[0].GetProperty("cases")[0];
        Assert.Equal(1_000_000, first.GetProperty("medianByFigure").GetProperty("RecordsPerSecond").GetDouble());
        Assert.Equal(6, json.RootElement.GetProperty("verdicts").GetArrayLength());
        Assert.Equal("notReached", json.RootElement.GetProperty("verdicts")[0].GetProperty("outcome").GetString());
    }

    [Fact]
    public void Charts_are_drawings_without_anything_from_elsewhere()
    {
        var charts = new ReportCharts(Sample(), []).Draw().Where(chart => chart.Value is not null)
            .Select(chart => (File: chart.Key, Text: chart.Value!)).ToList();
        Assert.Equal(
            ["compared.svg", "cpu.svg", "throughput-batches.svg", "cpu-time-batches.svg", "cpu-time-requests.svg",
                "latency.svg"],
            charts.Select(chart => chart.File));
        Assert.All(charts, chart =>
        {
            XElement root = XDocument.Parse(chart.Text).Root!;
            Assert.Equal(Svg + "svg", root.Name);
            Assert.Equal(["circle", "line", "polyline", "rect", "svg", "text", "title"], root.DescendantsAndSelf()
                .Select(element => element.Name.LocalName).Concat(["circle", "line", "polyline", "rect"]).Distinct().Order());
            Assert.DoesNotContain("NaN", chart.Text, StringComparison.Ordinal);
            Assert.DoesNotContain("href", chart.Text, StringComparison.Ordinal);
        });
        XElement[] Of(string file, string element) =>
            [.. XDocument.Parse(charts.Single(chart => chart.File == file).Text).Descendants(Svg + element)];
        // FastLog, the peer, a goal, disk and loopback; then the open loop and its goal. Each line has a swatch.
        Assert.Equal(5 + 2, Of("compared.svg", "rect").Length);
        Assert.Equal(2 + 2, Of("throughput-batches.svg", "polyline").Length);
        Assert.Equal((1 + 1, 5), (Of("latency.svg", "polyline").Length, Of("latency.svg", "circle").Length));
        Assert.Contains(Of("latency.svg", "text"), text => text.Value == "99.9");
    }

    [Fact]
    public void What_is_drawn_stays_within_the_drawing_and_names_do_not_cover_each_other()
    {
        Series[] many = [.. Enumerable.Range(0, 12).Select(i => new Series($"a-scenario-with-a-name-{i}", [(0, i), (1.5, 7 * i), (9, 3)]))];
        XElement root = XDocument.Parse(LineChart.Draw(
            "title", Axis.Linear("s", [9]), Axis.Linear("MB/s", [77]), many, hasDots: true)).Root!;
        double width = (double)root.Attribute("width")!;
        double height = (double)root.Attribute("height")!;
        Assert.All(root.Elements(Svg + "circle"), dot =>
        {
            Assert.InRange((double)dot.Attribute("cx")!, 0, width);
            Assert.InRange((double)dot.Attribute("cy")!, 0, height);
        });
        (double Start, double End, double Y)[] names = [.. root.Elements(Svg + "text")
            .Where(text => text.Value.StartsWith("a-scenario", StringComparison.Ordinal))
            .Select(text => ((double)text.Attribute("x")!, (double)text.Attribute("x")! + SvgDrawing.WidthOf(text.Value), (double)text.Attribute("y")!))];
        Assert.Equal(12, names.Length);
        Assert.All(names, name => Assert.InRange(name.End, 0, width));
        Assert.All(names.Zip(names.Skip(1)), pair => Assert.True(pair.First.Y < pair.Second.Y || pair.First.End < pair.Second.Start));
    }

    private static BenchResult Sample() => Whole(
        Result("produce-100b-64p-fsync", Row(Own, Driver.Own, 1, 3, 0.5), Row("peer", Driver.Own, 2)),
        Result("open-loop-20k-fsync", Row(Own, Driver.Own, 50)),
        Result("start") with { Failure = "it did not start" });
}
