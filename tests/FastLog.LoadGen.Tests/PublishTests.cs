using FastLog.LoadGen.Suite;
using FastLog.LoadGen.Suite.Reports;
using FastLog.LoadGen.Suite.Runs;
using static FastLog.LoadGen.Tests.SuiteSamples;

namespace FastLog.LoadGen.Tests;

public sealed class PublishTests
{
    [Theory]
    [InlineData("--versus", 10)]
    [InlineData("--versus --publish plain", 60)]
    [InlineData("--versus --publish plain --records-scale 3", 60)]
    public void Published_runs_last_a_minute(string line, double seconds) =>
        Assert.Equal(seconds, Read(line).Extent.ReplayTime.TotalSeconds);

    [Theory]
    [InlineData("--publish plain")]
    [InlineData("--versus --publish ../plain")]
    [InlineData("--versus --publish plain --no-report")]
    [InlineData("--versus --publish plain --warmup-seconds-max 0")]
    public void A_report_that_cannot_be_published_is_refused(string line) =>
        Assert.Contains("--publish", Assert.Throws<FormatException>(() => Read(line)).Message);

    [Fact]
    public void Each_row_and_bar_says_what_weakens_its_figure()
    {
        var own = Case(Own, Driver.Own, 60) with { Warmup = new(36, IsLevel: true) };
        var kafka = Case("kafka", Driver.Own) with
        {
            Runs = [Run(20) with { GeneratorCpuSeconds = 38 }],
            Warmup = new(180, IsLevel: false),
        };
        var report = Report(Result("produce-100b-fsync", own, kafka)) with
        {
            Extent = SuiteExtent.Full with { PublishedName = "plain" },
        };
        const string Remarks = "short of cores, warm-up not level, only 20 s";

        Assert.Equal(["", Remarks], PublishedRows.Of(report.Versus.Single()).Select(row => row[^1]));
        Assert.Contains(Remarks, Assert.Single(Suite.Charts.ReportCharts.Draw(report, [])).Svg);
        Assert.Contains(Remarks, new MarkdownReport(report, []).Render());
        Assert.Equal("versus-plain", ReportFolder.SuiteOf(report));
        Assert.Null(ReportFolder.SuiteOf(report with { Extent = report.Extent with { RecordsScale = 0.5 } }));
    }

    [Theory]
    [InlineData(60, "short of cores")]
    [InlineData(124, "")]
    public void A_broker_is_short_of_cores_only_if_its_disk_could_take_more(long diskMegabytesPerSecond, string remarks)
    {
        var run = Run(60) with { GeneratorCpuSeconds = 118, DeviceWrittenBytes = diskMegabytesPerSecond * 60_000_000 };
        var kafka = Case("kafka", Driver.Own) with { Runs = [run], Warmup = new(36, IsLevel: true) };
        var result = Result("produce-100b-fsync", Case(Own, Driver.Own, 60), kafka);
        var report = Report(result) with { DiskMegabytesPerSecond = 125 };

        Assert.Equal(remarks, PublishedRows.Of(report.Versus.Single()).Last()[^1]);
    }

    [Fact]
    public void One_chart_shows_the_reports_of_all_disks_with_as_many_cores()
    {
        using var reports = new FreshFolder(Path.GetTempPath());
        var plain = Report(Result("produce-100b-fsync", Case(Own, Driver.Own, 60, 90), Case("kafka", Driver.Own, 60)));

        Publish("other", PublishedRows.Chart(plain with { VolumeCaps = "9 MB/s" }) with { CpusCount = 999 });
        Publish("capped", PublishedRows.Chart(plain with { VolumeCaps = "125 MB/s" }));
        Publish("plain", PublishedRows.Chart(plain));

        var chart = File.ReadAllText(reports.Below("versus.svg"));
        Assert.All(["plain disk", "volume of 125 MB/s", "runs differ by 40"], text => Assert.Contains(text, chart));
        Assert.DoesNotContain("volume of 9 MB/s", chart);

        void Publish(string name, PublishedChart bars) =>
            bars.Publish(Directory.CreateDirectory(reports.Below(name)).FullName);
    }

    private static SuiteOptions Read(string line) => SuiteCommand.Read(SuiteCommand.Create().Parse(line));
}
