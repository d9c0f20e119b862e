using System.Text;
using FastLog.Client;
using FastLog.Load.Local;
using FastLog.Load.Reports;
using FastLog.Load.Results;
using static FastLog.Load.Tests.RunSamples;

namespace FastLog.Load.Tests;

public sealed class LocalResultTests
{
    private static readonly BareDisk Disk = new("ext4", 100, 0.5);

    [Theory]
    [InlineData(3.0, 0.8, 0, 10, 1.0, "disk", "Cores: the cores. Of 4 cores, FastLog used 3.0, the load generator 0.8")]
    [InlineData(0.3, 0.5, 3, 10, 0.1, "", "Cores: the cores.")]
    [InlineData(1.0, 2.8, 0, 10, 0.1, "cores", "Load: the load itself. Of 4 cores")]
    [InlineData(1.0, 0.5, 0, 90, 0.1, "", "Disk: the disk. It wrote 90 MB/s.")]
    [InlineData(1.0, 0.5, 0, 10, 0.1, "disk-iops", "Disk: the disk.")]
    [InlineData(1.0, 0.5, 0, 10, 1.0, "commit-path", "Cores: the speed of one core.")]
    [InlineData(1.0, 1.0, 0, 10, 1.0, "", "Load: the load itself. Each producer")]
    [InlineData(1.0, 0.5, 0, 10, 0.95, "", "Disk: probably the disk, which was busy 95 % of the time.")]
    [InlineData(2.7, 0.5, 0, 10, 0.5, "", "Cores: probably the cores.")]
    [InlineData(1.0, 0.5, 0, 10, 0.1, "", "Load: probably the load itself.")]
    public void The_limit_is_named_with_its_evidence(
        double nodes, double own, double others, long megabytes, double busy, string full, string expected)
    {
        var measured = Used(own, others) with
        {
            Broker = Used(nodes, 0).Generator,
            DeviceWrittenBytes = megabytes * 60_000_000,
            DeviceBusySeconds = busy * 60,
        };
        ResourceUse[] resources = [new(full, null, 1, 1, ""), new("disk-bytes", "sda", 1, 0.5, "")];

        var limit = LocalLimit.Of(Run() with { Measured = measured }, Disk, resources);

        Assert.StartsWith(expected, $"{limit.Kind}: {limit.Reason}");
    }

    [Fact]
    public void Without_counters_of_the_device_all_replicas_count_and_memory_is_no_disk()
    {
        Assert.Equal("the disk. It wrote 90 MB/s.", LocalLimit.Of(Run(300_000), Disk, []).Reason);
        Assert.Equal(LimitKind.Load, LocalLimit.Of(Run(300_000), Disk with { FileSystem = "tmpfs" }, []).Kind);
    }

    [Fact]
    public void The_terminal_gets_the_answer_in_a_few_lines() => Assert.Equal(
        """
        FastLog stored 300,000 records a second (each 100 bytes, 30.0 MB/s) on 3 replicas.
        At half of that rate, 99 % of the records were acknowledged within 7 ms (p99). The median was 1 ms.
        Without FastLog, writing and syncing the same 45 MB/s took the disk 5 ms (p99) and 0.4 ms (median).
        The limit was the disk.
        The disk alone (ext4) writes 100 MB/s, and syncs a small write in 0.5 ms.
        Note: All nodes shared one disk and the same cores, and had no network between them.
        """,
        LocalText.Render(Sample(Disk, fellBehind: false)));

    [Fact]
    public void A_saved_result_gives_a_page_with_the_findings_and_warnings()
    {
        var result = Sample(Disk with { FileSystem = "tmpfs" }, fellBehind: true);
        using var saved = new MemoryStream(Encoding.UTF8.GetBytes(ResultJson.Write(result, isIndented: false)));

        var page = ReportPage.Render([new("a", ResultJson.ReadStrictly(saved))]);

        Assert.All(
            ["a stored 300,000", "within 7 ms", "The limit was the disk", "is in memory", "fell behind"],
            part => Assert.Contains(part, page));
        Assert.Contains("took the disk 5 ms (p99)", page);
        Assert.DoesNotContain("\"local\"", ResultJson.Write(Run(), isIndented: false));
    }

    [Fact]
    public void What_disturbed_the_latency_is_named_and_an_earlier_result_has_no_witness()
    {
        var result = Sample(Disk, fellBehind: false);
        var half = result.Local!.HalfRate with { DiskAlone = null, BeganOnBusyDisk = true, HadDeletions = true };

        var text = LocalText.Render(result with { Local = result.Local with { HalfRate = half } });

        Assert.Contains("Note: The disk was still busy", text);
        Assert.Contains("Note: Old segments were deleted", text);
        Assert.DoesNotContain("Without FastLog", text);
    }

    private static LoadResult Sample(BareDisk disk, bool fellBehind) => Run(300_000) with
    {
        Local = new(
            disk,
            new(LimitKind.Disk, "the disk."),
            new(150_000, Latency(1) with { P50Ms = 1, P99Ms = 7 }, fellBehind) { DiskAlone = new(45, 0.4, 5) }),
    };
}
