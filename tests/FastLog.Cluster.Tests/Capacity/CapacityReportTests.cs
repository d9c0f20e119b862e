using FastLog.Cluster.Capacity;

namespace FastLog.Cluster.Tests.Capacity;

public sealed class CapacityReportTests
{
    private static readonly SteadyLoad OnVolume = new() { Configured = new(125e6, 3000) };
    private static readonly SteadyLoad OnOneCore = new() { Configured = new(1e10, 1e7), QuotaCores = 1 };

    // The peaks are those that a broker reached on such volumes.
    [Theory]
    [InlineData(3000, 1000, 61)]
    [InlineData(3000, 16_000, 85)]
    [InlineData(30_000, 16_000, 106)]
    [InlineData(3000, 128_000, 121)]
    public void Half_the_load_predicts_the_peak_of_a_volume(int iops, int batchBytes, double peakMb)
    {
        var load = new SteadyLoad { Bytes = peakMb * 1e6 / 2, BatchBytes = batchBytes, Configured = new(125e6, iops) };

        Assert.Equal(Resource.DiskBytes, load.Report().Nearest?.Kind);
        Assert.InRange(load.Report().PeakBytesPerSecond!.Value / 1e6, 0.85 * peakMb, 1.15 * peakMb);
    }

    [Fact]
    public void Each_resource_is_named_when_it_is_the_nearest()
    {
        (SteadyLoad Load, string Kind, string Advice)[] cases =
        [
            (OnVolume with { BatchBytes = 1000 }, Resource.DiskBytes, "second device, it could take up to 100% more"),
            (OnVolume with { OfCgroup = new(0, 400) }, Resource.DiskIops, "more IOPS"),
            (OnVolume with { Cores = 3.8 }, Resource.Cores, "more cores"),
            (OnVolume with { QuotaCores = 0.2 }, Resource.Cores, "more cores"),
            (OnVolume with { Cores = 1, Sockets = 0.8 }, Resource.SocketThreads, "more connections"),
            (OnVolume with { Cores = 1, Commits = 0.8 }, Resource.CommitPath, "log.dirs"),
            (OnVolume with { Fetcher = 0.8 }, Resource.Replication, "broker 2"),
            (OnVolume with { Fetcher = 1, Cores = 3.8, IsSaturated = true }, Resource.Cores, "more cores"),
            (new() { Configured = new(1e9, 1e5), IsSaturated = true }, Resource.Disk, "faster disk"),
        ];

        Assert.All(cases, one =>
        {
            Assert.Equal(one.Kind, one.Load.Report().Nearest?.Kind);
            Assert.Contains(one.Advice, Assert.Single(one.Load.Report().Advice), StringComparison.Ordinal);
        });
    }

    [Fact]
    public void A_disk_without_a_known_limit_leaves_the_peak_unknown()
    {
        var report = new SteadyLoad { Cores = 1 }.Report();

        Assert.Null(report.PeakBytesPerSecond);
        Assert.All(report.Resources.Where(one => one.Name == "sda"), one => Assert.Null(one.Load));
        Assert.Contains("log.disk.iops", Assert.Single(report.Advice), StringComparison.Ordinal);
    }

    [Fact]
    public void A_learned_limit_counts_where_neither_the_keys_nor_the_cgroup_give_one()
    {
        var load = new SteadyLoad { Learned = OnVolume.Configured };

        Assert.Equal(OnVolume.Report().PeakBytesPerSecond, load.Report().PeakBytesPerSecond);
        Assert.EndsWith("has measured", load.Report().Nearest!.Detail, StringComparison.Ordinal);
        Assert.All(
            [load with { Configured = new(200e6, 3000) }, load with { OfCgroup = new(200e6, 3000) }],
            given => Assert.Contains("of the 200.0 MB/s", given.Report().Nearest!.Detail, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(0, 0, 2700, "400 IOPS of the 2700 IOPS that the broker estimates")]
    [InlineData(125e6, 0, 2700, "400 IOPS of the 2700 IOPS that the broker estimates")]
    [InlineData(0, 3000, 2700, "400 IOPS of the 3000 IOPS that you have set")]
    [InlineData(0, 0, 125e6 / 65_536, "400 IOPS; the limit is unknown")]
    [InlineData(0, 0, 200, "400 IOPS; the limit is unknown")]
    public void Learned_iops_count_unless_they_are_set_guessed_or_disproved(
        double setBytes, double setIops, double learnedIops, string detail)
    {
        var report = new SteadyLoad { Configured = new(setBytes, setIops), Learned = new(125e6, learnedIops) }.Report();

        Assert.Equal(detail, report.Resources.Single(one => one.Kind == Resource.DiskIops).Detail);
    }

    [Fact]
    public void Few_learned_iops_are_named_as_the_nearest_limit() =>
        Assert.Equal(Resource.DiskIops, new SteadyLoad { Learned = new(125e6, 500) }.Report().Nearest!.Kind);

    [Theory]
    [InlineData(1.5e6, 1, true)]
    [InlineData(1.3e6, 1, false)]
    [InlineData(1.5e6, 0.3, false)]
    public void A_disk_whose_cap_holds_a_lone_producer_back_is_fully_loaded(double bytes, double busy, bool isFull)
    {
        var report = new SteadyLoad { Bytes = bytes, BusyShare = busy, OfCgroup = new(3e6, 3000) }.Report();

        Assert.Equal((Resource.DiskBytes, isFull), (report.Nearest!.Kind, report.Nearest.Load == 1));
    }

    [Fact]
    public void A_saturation_is_remembered_for_similar_batches_until_the_disk_takes_more()
    {
        var peaks = new SteadyLoad { Bytes = 80e6, IsSaturated = true }.Report().DiskPeaks;

        Assert.Equal(80e6, new SteadyLoad().Report(peaks).PeakBytesPerSecond);
        Assert.Null(new SteadyLoad { BatchBytes = 1000 }.Report(peaks).PeakBytesPerSecond);
        Assert.Empty(new SteadyLoad { Bytes = 100e6 }.Report(peaks).DiskPeaks);
        Assert.Empty(new SteadyLoad { Bytes = 80e6 }.Report(peaks).DiskPeaks);
    }

    [Fact]
    public void Reads_and_the_journals_place_change_what_a_disk_can_take()
    {
        var small = OnVolume with { BatchBytes = 1000 };

        Assert.Equal(50e6, (small with { ReadBytes = 25e6 }).Report().PeakBytesPerSecond!.Value, 0);
        Assert.Equal(125e6, (small with { JournalPath = "/journal" }).Report().PeakBytesPerSecond!.Value, 0);
    }

    [Theory]
    [InlineData(2, 0, 0, 0.5)]
    [InlineData(1, 2, 0, 0.5)]
    [InlineData(2, 2, 0, 1.0)]
    [InlineData(2, 2, 1, 0.75)]
    [InlineData(0.25, 3.75, 0, null)]
    public void The_load_of_the_cores_allows_for_other_programs_and_for_the_compiler(
        double own, double others, double compiling, double? expected)
    {
        var load = new SteadyLoad(Cores: own, OthersCores: others, Rounds: 0, CommittedLogs: 0, Compiling: compiling);

        Assert.Equal(expected, load.Report().Resources.Single(one => one.Kind == Resource.Cores).Load);
    }

    // These are the counters of a broker on one core. Each peak was scaled up by the share that its compiler took.
    [Theory]
    [InlineData(34, 1070, 1328, 1, 871, 815, 18_888, 1.00, 0.71, 83)]
    [InlineData(52, 1070, 2057, 0, 0, 1603, 16_519, 0.98, 0.57, 123)]
    [InlineData(19, 1070, 17_247, 1, 5098, 6406, 11_175, 0.98, 0.27, 43)]
    [InlineData(40, 1070, 9413, 0, 0, 8654, 12_452, 0.95, 0.32, 79)]
    [InlineData(57, 4100, 3442, 4, 5456, 1034, 7387, 1.00, 0.66, 131)]
    [InlineData(42, 16_200, 327, 1, 346, 327, 2610, 0.74, 0.35, 86)]
    [InlineData(143, 129_000, 543, 1, 557, 418, 1027, 0.79, 0.35, 332)]
    public void Half_the_load_predicts_the_peak_of_a_core_within_a_third(
        int mb, int batchBytes, int produces, int groups, int fetches, int rounds, int logs, double used,
        double compiling, double peakMb)
    {
        var report = (OnOneCore with
        {
            Bytes = mb * 1e6,
            BatchBytes = batchBytes,
            Produces = produces,
            FetchedBytes = groups * mb * 1e6,
            Fetches = fetches,
            Rounds = rounds,
            CommittedLogs = logs,
            Cores = used,
            Compiling = compiling,
        }).Report();

        Assert.Equal(Resource.Cores, report.Nearest?.Kind);
        Assert.InRange(report.PeakBytesPerSecond!.Value / 1e6, peakMb * 2 / 3, peakMb * 4 / 3);
    }

    [Fact]
    public void A_full_core_has_room_only_while_its_commits_or_fetches_are_tiny()
    {
        var full = OnOneCore with { Cores = 1, Sockets = 0.7, CommittedLogs = 500 };
        var askedOften = full with { Fetches = 10_000 };

        Assert.Contains("at its limit: cores", full.Report().Summary, StringComparison.Ordinal);
        Assert.Contains("at its limit: cores", askedOften.Report().Summary, StringComparison.Ordinal);
        Assert.All(
            [full with { Rounds = 2500, CommittedLogs = 2500 }, askedOften with { FetchedBytes = 4 * full.Bytes }],
            load => Assert.True(load.Report().Nearest is { Kind: Resource.Cores, Busy: 1, Load: < 0.7 }));
    }

    [Fact]
    public void Partitions_that_leave_or_come_back_do_not_hide_the_traffic_of_their_topic()
    {
        var load = OnVolume with { FetchedBytes = 40e6 };
        var (before, after) = (load.At(10), load.At(20));
        before.Fetched[new("t", 1)] = new(0, 0, 9e9);
        before.Directories["/data"].Appended[new("t", 1)] = new(9e9, 9e5);
        before.Directories["/data"].Appended[new("t", 2)] = new(9e9, 9e5);
        after.Directories["/data"].Appended[new("t", 2)] = new(50e6, 5000);

        var report = CapacityReport.Of(new(before, after), []);

        Assert.Equal(new Work(45e6, 3000, 40e6), Assert.Single(report.Topics).Work);
    }

    [Fact]
    public void An_idle_broker_gets_no_estimate()
    {
        var report = (OnVolume with { Bytes = 0 }).Report();

        Assert.True(report is { Nearest: null, PeakBytesPerSecond: null, Topics: [], Advice: [] });
        Assert.All(report.Resources, one => Assert.InRange(one.Load!.Value, 0, 0.1));
    }

    [Fact]
    public void Tiny_batches_cost_more_than_many_bytes()
    {
        var costs = Cost.Rank([("bulk", new(50e6, 400)), ("idle", default), ("tiny", new(2e6, 20_000))]);

        Assert.Equal([("tiny", true), ("bulk", false)], costs.Select(one => (one.Name, one.Advice.Contains("linger"))));
        Assert.Equal(1, costs.Sum(cost => cost.Share), 9);
    }

    [Fact]
    public void The_monitor_samples_only_when_asked_and_takes_the_nearest_window()
    {
        var (clock, samplesCount) = (new ManualClock(), 0);
        var monitor = new CapacityMonitor(Sample, clock);

        Assert.Equal([0, 0, 20, 5, 25], new[] { Ask(0, 5), Ask(0, 5), Ask(20, 5), Ask(5, 5), Ask(0, 30) });
        Assert.Equal((0, 4), (Ask(3600, 5), samplesCount));

        int Ask(int afterSeconds, int wantedSeconds)
        {
            clock.Advance(1000 * afterSeconds);
            return (int)monitor.Report(wantedSeconds).Seconds;
        }

        NodeSample Sample(double seconds)
        {
            samplesCount++;
            return OnVolume.At(seconds);
        }
    }
}
