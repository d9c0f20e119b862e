using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Peers;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Tests.Samples;

namespace FastLog.LoadGen.Tests;

public sealed class PeerServerTests
{
    [Fact]
    public void They_take_part_where_that_has_a_meaning() => Assert.Equal(
        ["produce-100b-fsync", "produce-1kb-fsync", "requests-fsync", "consume-100b"],
        OneNodeScenarios.All.Where(scenario => ForeignLoad.Fits(scenario.Load)).Select(scenario => scenario.Name));

    [Fact]
    public void Each_has_one_turn_in_a_round_by_its_own_driver()
    {
        var own = new Target(Own, "127.0.0.1:1", [], IsPeer: false);
        var redis = own with { Name = "redis", ForeignLoad = new(Driver.RedisBenchmark, 1) };
        Assert.Equal(
            [(Driver.Own, own), (Driver.RedisBenchmark, redis), (Driver.Rdkafka, own)],
            LoadOrder.OfRound(Named("requests-fsync"), [own, redis], Read("suite --rdkafka-performance p"))
                .Select(order => (order.Driver, order.Target)));
    }

    [Fact]
    public void They_have_a_ratio_but_decide_no_goal()
    {
        var result = Result("produce-100b-fsync", Row(Own, Driver.Own, 1), Row("nats", Driver.Library, 5));
        Assert.Equal(5, Ratio.OfAll(result).First().Value);
        Assert.Equal(Outcome.NotMeasured, Whole(result).Verdicts[0].Outcome);
    }

    [Theory]
    [InlineData("2.9.10", false)]
    [InlineData("2.10.0", true)]
    public void Nats_is_said_to_sync_only_where_it_is_told_to(string version, bool syncs)
    {
        Assert.Equal(syncs, PeerSettings.Nats(new(version), 1).Contains("always", StringComparison.Ordinal));
        Assert.Equal(!syncs, PeerSettings.NatsNote(new(version)).Contains("NOT sync", StringComparison.Ordinal));
    }

    [Fact]
    public void A_missing_program_names_its_package() => Assert.Equal(
        "there is no no-such-server: install the Debian package some",
        Assert.Throws<BenchException>(() => PeerPrograms.Find("no-such-server", "some")).Message);

    [Fact]
    public void The_rate_of_redis_benchmark_is_read()
    {
        const string Head = "\"test\",\"rps\",\"avg_latency_ms\"\n";
        Assert.Equal(1234.5, RedisBenchmarkDriver.RateIn(Head + "\"XADD s * v x\",\"1234.50\",\"1.2\"\n"));
        Assert.Throws<FormatException>(() => RedisBenchmarkDriver.RateIn(Head));
    }
}
