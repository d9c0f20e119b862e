using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Reports;
using FastLog.LoadGen.Running;
using static FastLog.LoadGen.Results.KnownFigures;
using static FastLog.LoadGen.Tests.Samples;

namespace FastLog.LoadGen.Tests;

public sealed class PublishTests
{
    private static readonly Extent Published = Read("suite --versus --publish plain").Extent;

    [Theory]
    [InlineData(60, 0.95, true, "")]
    [InlineData(20, 0.5, false, "short of cores, warm-up not level, only 20 s")]
    public void Each_row_and_bar_says_what_weakens_its_figure(int seconds, double disk, bool isLevel, string remarks)
    {
        var run = Run(seconds).With(CoresShare, 0.95).With(DeviceShare, disk);
        var row = Row(Own, run) with { Warmup = new(36, isLevel) };
        var whole = Whole(Result("usual", row)) with { Extent = Published };

        Assert.Equal(remarks, string.Join(", ", Remarks.On(Named("usual"), row, Published)));
        Assert.Contains(remarks, new ReportCharts(whole, []).Published().Draw());
        Assert.Contains(remarks, TextOf(whole));
    }

    [Fact]
    public void One_chart_shows_the_reports_of_all_disks_with_as_many_cores()
    {
        using var reports = new FreshFolder(Path.GetTempPath());
        var whole = Whole(Result("usual", Row(Own, Driver.Own, 60, 90))) with { Extent = Published };

        Publish("other", "9 MB/s", cpusCount: 999);
        Publish("capped", "125 MB/s", cpusCount: 2);
        Publish("plain", null, cpusCount: 2);

        var chart = File.ReadAllText(reports.Below("versus.svg"));
        Assert.All(["plain disk", "volume of 125 MB/s", "runs differ by 40"], text => Assert.Contains(text, chart));
        Assert.DoesNotContain("volume of 9 MB/s", chart);

        void Publish(string name, string? caps, int cpusCount) =>
            (new ReportCharts(whole with { VolumeCaps = caps }, []).Published() with { CpusCount = cpusCount })
            .Publish(Directory.CreateDirectory(reports.Below(name)).FullName);
    }
}
