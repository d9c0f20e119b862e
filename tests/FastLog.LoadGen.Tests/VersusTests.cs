using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Limits;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;
using static FastLog.LoadGen.Tests.Samples;

namespace FastLog.LoadGen.Tests;

public sealed class VersusTests
{
    private static readonly Target Ours = new(Own, "127.0.0.1:3", [], IsPeer: false);
    private static readonly Target Kafka = PeerOption.Parse("kafka=127.0.0.1:1");

    [Fact]
    public void Only_defaults_spare_the_peer_its_syncs() => Assert.All(VersusScenarios.All, scenario =>
    {
        var own = new LoadOrder(scenario, Ours).FlushMessages;
        var isAtDefaults = scenario.Title.EndsWith("defaults", StringComparison.Ordinal);

        Assert.Equal(isAtDefaults ? (1, null) : (own, own), (own, new LoadOrder(scenario, Kafka).FlushMessages));
    });

    [Fact]
    public void The_headline_has_a_peer_with_its_defaults_and_with_syncs() => Assert.Equal(
        [(Own, null), ("kafka, defaults", null), ("kafka, flush.messages=1", 1)],
        LoadOrder.OfRound(Named("small-16k-3n"), [Ours, Kafka], Read("suite --headline"))
            .Select(order => (order.Target.Name, order.FlushMessages)));

    [Theory]
    [InlineData("small-16k-1n", 1, 300)]
    [InlineData("small-16k-3n", 1, 100)]
    [InlineData("small-16k-3n", 3, 300)]
    [InlineData("requests", 1, 999)]
    public void A_timed_load_leaves_a_quarter_of_the_free_space(string name, int disksCount, long count) =>
        Assert.Equal(
            count, new LoadOrder(Named(name), Ours) { RecordsCount = 999 }.Within(44_000, disksCount).RecordsCount);

    [Theory]
    [InlineData("usual", 1, 1.5)]
    [InlineData("usual", 3, 0.5)]
    [InlineData("usual-1n", 3, 0.5)]
    public void A_load_is_held_against_the_disks_of_its_nodes(string name, int disksCount, double share) =>
        Assert.Equal(share, Run(1).OnDisks(Named(name), 200, disksCount)[DiskShare]);

    [Theory]
    [InlineData("replay-64p-16k", 0.55, "kafka", "of disk ≥ 90 % | 91 % | yes")]
    [InlineData("replay-64p-16k", 0.56, "kafka", "of disk ≥ 90 % | 89 % | NO")]
    [InlineData("replay-200c-single", 1, "kafka", "CPU µs/request ≤ 15.0 | 25.0 | NO")]
    [InlineData("replay-1000p-1k", 1, "Kafka", "records/s ≥ 2.00x kafka | 4.00x | yes")]
    [InlineData("replay-1000p-1k", 1, "other", "records/s ≥ 2.00x kafka | | not measured")]
    [InlineData("steady", 1, "kafka", "p99 ms ≤ 1.00x kafka | 1.00x | yes")]
    [InlineData("tls-1n", 1, "FastLog-TLS", "FastLog-TLS: records/s ≥ 0.75x FastLog | 0.25x | NO")]
    public void Goals_are_judged(string scenario, double seconds, string peer, string row) =>
        Assert.Contains(row, TextOf(Whole(Result(scenario, Row(Own, Run(seconds)), Row(peer, Run(4))))));

    [Theory]
    [InlineData(6, "1.50x steady | 1.50x | yes")]
    [InlineData(6.4, "1.50x steady | 1.60x | NO")]
    public void A_disturbed_load_is_held_against_the_steady_one(double p99Ms, string row) =>
        Assert.Contains(row, TextOf(Whole(
            Result("steady", Row(Own, Run(1))), Result("steady-backlog", Row(Own, Run(1).With(P99Ms, p99Ms))))));

    [Theory]
    [InlineData(0.5, 0.3, 0, "neither, disk at 50 %, cores at 30 %; the disk wrote 96 % of the 125 MB/s that it takes "
        + "in bare commits of 156 KB")]
    [InlineData(0.9, 0.3, 0, "disk")]
    [InlineData(0.9, 0.9, 0, "disk and cores")]
    [InlineData(0.5, 0.9, 1.5, "cores; others took 150 % of a core")]
    public void The_report_says_what_was_at_its_limit(double disk, double cores, double others, string limit)
    {
        var run = Run(1).With(DeviceShare, disk).With(CoresShare, cores).With(OthersCpuShare, others);
        var result = Result("usual", Row(Own, run)) with { BareCommits = new(155_648, 125) };

        Assert.Contains($"At its limit in usual: {limit}\n", TextOf(Whole(result)));
    }

    [Theory]
    [InlineData(1, 4096)]
    [InlineData(308_000, 155_648)]
    [InlineData(40_000_000, 8 << 20)]
    public void A_bare_commit_is_half_of_what_is_in_flight(int inFlightBytes, int commitBytes) =>
        Assert.Equal(commitBytes, CommitProbe.CommitBytesOf(inFlightBytes));

    [Fact]
    public void A_row_says_what_was_acknowledged_and_what_reached_the_device()
    {
        var run = Run(1).SyncedIn(TimeSpan.FromSeconds(1.5));
        run.TopicFlushMessages = $"{long.MaxValue}";

        Assert.Contains(
            "| kafka | no | 100 B | 1,000,000 | 100.0 | 2.50 | 0.25 | 4.00 | 40.0 | 10,000 | 25.0 | 0.50 | 120.0 "
            + "| 20.0 | 500 | 60 % | 30 % | 10 % | 50 % |",
            TextOf(Whole(Result("replay-64p-16k", Row("kafka", run)))));
    }
}
