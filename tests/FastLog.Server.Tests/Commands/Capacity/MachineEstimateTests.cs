using System.CommandLine;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Server.Commands.Capacity;

namespace FastLog.Server.Tests.Commands.Capacity;

public sealed class MachineEstimateTests
{
    private const string Small = "--rate 1MB/s --retention 1h --readers 1";

    // Each broker has 16 TB, and could append 100 MB/s by its disk and 400 MB/s by its cores.
    private static readonly LogDirectoryDescription[] Directories =
        [new(1, "/a", ErrorCode.None, (long)16e12, 0, []), new(2, "/a", ErrorCode.None, (long)16e12, 0, [])];

    [Theory]
    [InlineData("--rate 60MB/s --retention 1d --readers 2", 5, "disk-speed")]
    [InlineData("--rate 60MB/s --retention 7d --readers 2", 10, "disk-space")]
    [InlineData("--rate 60MB/s --retention 7d --readers 2 --disk-space 100TB", 5, "disk-speed")]
    [InlineData("--rate 60MB/s --retention 1d --readers 4 --network 1Gbit/s", 7, "network")]
    [InlineData("--rate 60MB/s --retention 1d --readers 100 --network 100Gbit/s", 8, "cores")]
    [InlineData("--rate 60MB/s --retention 1d --readers 2 --replication-factor 2", 4, "disk-speed")]
    [InlineData(Small, 3, "disk-speed")]
    [InlineData(Small + " --replication-factor 1", 3, "disk-speed")]
    [InlineData(Small + " --replication-factor 5", 5, "disk-speed")]
    public void The_tightest_resource_decides_and_one_machine_may_be_lost(string line, int machines, string limit)
    {
        var estimate = MachineEstimate.Of(Parse(line), [Broker(1, 0.4, 0.1)], Directories);

        Assert.Equal((machines, limit), (estimate.Machines, estimate.Limit));
        Assert.StartsWith($"You need {machines} machines", estimate.Summary);
    }

    [Fact]
    public void The_weakest_measured_broker_counts_and_the_answer_shows_its_assumptions()
    {
        BrokerCapacity[] brokers = [Broker(1, 0.4, 0.1), Broker(2, 0.8, 0.1), new(3, "It is down.")];
        using var text = new StringWriter();

        CapacityOutput.WriteEstimate(
            MachineEstimate.Of(Parse("--rate 60MB/s --retention 1d --readers 2"), brokers, Directories), text);

        Assert.Matches(
            @"(?s)You need 9 machines: 8 for the load.*disk-speed +180.0 MB/s +50.0 MB/s +50% +7.2\n"
            + @".*brokers \(1, 2\).*network is not measured",
            text.ToString());
    }

    [Fact]
    public void A_nearly_idle_broker_does_not_count_and_each_peak_names_its_broker()
    {
        BrokerCapacity[] brokers = [Broker(1, 0.4, 0.1), Broker(2, 0.2, 0.1, 30e6), Broker(3, 0.5, 0.5, 1e6)];

        var estimate = MachineEstimate.Of(Parse("--rate 60MB/s --retention 1d --readers 2"), brokers, Directories);

        Assert.Equal(5, estimate.Machines);
        Assert.Matches(
            @"brokers \(1, 2\).*\nBroker 3 does not count: it appended only 1.0 MB/s.*\n"
            + @".*disks is that of broker 1, from 5 s .* 40.0 MB/s.\n.*cores is that of broker 2, .* 30.0 MB/s",
            string.Join('\n', estimate.Assumptions));
    }

    [Theory]
    [InlineData("7d", true)]
    [InlineData("1d", false)]
    public void Where_space_is_the_limit_the_answer_asks_for_the_mean_rate(string retention, bool asks)
    {
        var estimate = MachineEstimate.Of(
            Parse($"--rate 60MB/s --retention {retention} --readers 2"), [Broker(1, 0.4, 0.1)], Directories);

        Assert.Equal(asks, estimate.Summary.Contains("ask again with the mean rate"));
        Assert.Contains(estimate.Assumptions, text => text.Contains("at this rate around the clock"));
    }

    [Fact]
    public void Log_directories_on_one_disk_have_its_space_once()
    {
        var estimate = MachineEstimate.Of(Parse(Small), [Broker(1, 0.4, 0.1)], [.. Directories, .. Directories]);

        Assert.Equal(16e12, estimate.Needs.Single(need => need.Resource == "disk-space").OfMachine);
    }

    [Fact]
    public void A_disk_whose_limit_is_unknown_is_not_blamed()
    {
        var estimate = MachineEstimate.Of(Parse(Small), [Broker(1, null, 1)], Directories);

        Assert.Equal("cores", estimate.Limit);
        Assert.Contains(estimate.Assumptions, text => text.StartsWith("The limit of the disks is unknown"));
    }

    [Fact]
    public void Thin_measurements_give_advice_and_no_number()
    {
        var idle = MachineEstimate.Of(Parse(Small), [Broker(1, 0.01, 0.01) with { PeakBytesPerSecond = null }], []);
        var sizeless = MachineEstimate.Of(Parse(Small), [Broker(1, 0.4, 0.1)], []);

        Assert.Equal((null, null), (idle.Machines, sizeless.Machines));
        Assert.Contains("fastlog bench sustain", idle.Advice[^1]);
        Assert.Contains("--disk-space", Assert.Single(sizeless.Advice));
    }

    [Fact]
    public void Rates_sizes_and_times_have_units() => Assert.Equal(
        new Workload(1.5 * (1 << 30), 36 * 3_600_000, 0, 3) { DiskBytes = 2e12, NetworkBytesPerSecond = 25e9 / 8 },
        Parse("--rate 1.5GiB --retention 1d12h --readers 0 --disk-space 2TB --network 25Gbit/s"));

    [Theory]
    [InlineData("--rate 200 --retention 7d --readers 1", "--rate 200: give a rate")]
    [InlineData("--rate 200Mb/s --retention 7d --readers 1", "--rate 200Mb/s: give a rate")]
    [InlineData("--rate 0MB/s --retention 7d --readers 1", "above 0")]
    [InlineData("--rate 1MB/s --retention 7 --readers 1", "--retention 7: give a time")]
    [InlineData("--rate 1MB/s --retention 0d --readers 1", "above 0")]
    [InlineData("--rate 1MB/s --retention 7d --readers -1", "--readers must be from 0")]
    [InlineData(Small + " --replication-factor 0", "--replication-factor must be from 1")]
    [InlineData(Small + " --disk-space 1TB/s", "give a size")]
    [InlineData("--rate 1MB/s", "needs all of")]
    [InlineData("--readers 2", "needs all of")]
    public void A_workload_that_makes_no_sense_is_refused(string line, string message) =>
        Assert.Contains(message, Assert.Throws<FormatException>(() => Parse(line)).Message);

    private static Workload Parse(string line)
    {
        var (options, command) = (new WorkloadOptions(), new Command("capacity"));
        options.All.ToList().ForEach(command.Add);
        return options.Read(command.Parse(line))!;
    }

    private static BrokerCapacity Broker(int id, double? diskLoad, double coresLoad, double rate = 40e6) =>
        new(id, "It appends.")
        {
            Seconds = 5,
            BytesPerSecond = rate,
            PeakBytesPerSecond = rate / Math.Max(diskLoad ?? 0, coresLoad),
            Resources = [new("disk", "vda", null, diskLoad, ""), new("cores", null, null, coresLoad, "")],
            Topics = [new("t", 1, rate, rate, 100, null, null)],
        };
}
