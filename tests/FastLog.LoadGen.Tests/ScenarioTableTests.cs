using FastLog.Load.Commands;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Limits;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;
using static FastLog.LoadGen.Tests.Samples;

namespace FastLog.LoadGen.Tests;

public sealed class ScenarioTableTests
{
    private const string Where = "--timeline-ms 100 --bootstrap-server host:1 --topic t --json";

    [Fact]
    public void Names_are_different_and_can_be_typed()
    {
        Scenario[] all =
        [
            .. OneNodeScenarios.All, .. ClusterScenarios.All, .. VersusScenarios.All.SkipLast(4),
            .. ApplicationScenarios.All,
        ];
        Assert.Equal(all.Length, all.Select(scenario => scenario.Name).Distinct().Count());
        Assert.All(all, scenario => Assert.Matches("^[a-z0-9-]{3,24}$", scenario.Name));
        Assert.All(all, scenario => Assert.Matches("^[^\n]{10,90}$", scenario.Title));
    }

    [Fact]
    public void Every_load_of_records_moves_something_and_has_limits_to_be_held_against()
    {
        Assert.All(OneNodeScenarios.All.Where(scenario => scenario.Load.HasLimits), scenario =>
        {
            Assert.True(scenario.Load.RecordsCount > scenario.Load.WarmupRecordsCount && scenario.Load.WarmupRecordsCount > 0);
            LimitShape shape = Assert.IsType<LimitShape>(LimitShape.Of(scenario.Load));
            Assert.InRange(shape.ValueBytes, 100, Math.Max(shape.SentBytes, shape.AnswerBytes));
            Assert.InRange(shape.OnTheWayMax, 1, 64 * 5);
            Assert.Equal(scenario.Load.IsFsync, shape.IsSynced);
        });
    }

    [Fact]
    public void Groups_and_connections_have_no_limits_of_disk_or_network() =>
        Assert.All(OneNodeScenarios.All.Where(scenario => !scenario.Load.HasLimits), scenario => Assert.Null(LimitShape.Of(scenario.Load)));

    [Fact]
    public void Limits_are_measured_with_batches_as_large_as_were_sent()
    {
        LoadShape load = Named("produce-100b-64p-fsync").Load;
        Assert.Equal(new LimitShape(1080 + 61, 100, 1000, 5, IsWritten: true, IsSynced: true), LimitShape.Of(load, 1000));
        Assert.Equal(128 * 1024 + 61, LimitShape.Of(load)!.SentBytes);
    }

    [Fact]
    public void What_syncs_runs_before_what_leaves_pages_to_the_kernel()
    {
        bool[] syncs = [.. OneNodeScenarios.All.Where(scenario => scenario.Load.Type == LoadType.Produce).Select(scenario => scenario.Load.IsFsync)];
        Assert.Equal(syncs.OrderByDescending(isFsync => isFsync), syncs);
    }

    [Fact]
    public void Memory_is_looked_at_after_all_loads() =>
        Assert.All(
            OneNodeScenarios.All.SkipWhile(scenario => scenario.Name != "resident-memory"),
            scenario => Assert.Equal(LoadType.None, scenario.Load.Type));

    [Theory]
    [InlineData("produce-100b-fsync", nameof(RecordsPerSecond), 3_000_000, true)]
    [InlineData("produce-100b-64p-fsync", nameof(RecordsPerSecond), 1_300_000, false)]
    [InlineData("produce-1kb", nameof(BrokerCpuSecondsPerGigabyte), 0.6, false)]
    [InlineData("requests-fsync", nameof(BrokerCpuMicrosecondsPerRecord), 15, false)]
    [InlineData("requests-64c-fsync", nameof(RecordsPerSecond), 80_000, true)]
    [InlineData("open-loop-20k-fsync", nameof(MaxMs), 20, false)]
    [InlineData("commits-50k", nameof(RecordsPerSecond), 49_500, false)]
    [InlineData("groups-consumer", nameof(BrokerCpus), 0.25, false)]
    [InlineData("resident-memory", nameof(ResidentMegabytes), 250, false)]
    [InlineData("start", nameof(StartSeconds), 0.4, false)]
    public void Goals_are_those_that_were_set(string scenario, string kind, double bound, bool isForOwnGenerator) =>
        Assert.Contains(
            (kind, bound, isForOwnGenerator),
            Named(scenario).Goals.Select(goal => (goal.Kind.Key, goal.Bound, goal.IsForOwnGenerator)));

    [Fact]
    public void A_goal_is_a_floor_for_speed_and_a_ceiling_for_cost()
    {
        Goal speed = new(RecordsPerSecond, 100);
        Goal cost = new(P99Ms, 2);
        Assert.Equal((true, true, false), (speed.IsReachedBy(101), speed.IsReachedBy(100), speed.IsReachedBy(99)));
        Assert.Equal((false, true, true), (cost.IsReachedBy(2.1), cost.IsReachedBy(2), cost.IsReachedBy(0)));
        Assert.Equal("records/s ≥ 100", speed.Text);
        Assert.Equal("p99 ms ≤ 2.00", cost.Text);
    }

    [Fact]
    public void Scenarios_asked_for_by_name_keep_the_order_of_the_table()
    {
        Assert.Equal(["produce-1kb", "start"], Suite.OneNode.Named(["start", "produce-1kb"]).Select(scenario => scenario.Name));
        Assert.Equal(OneNodeScenarios.All, Suite.OneNode.Named([]));
        Assert.Equal(["leader-kills"], Suite.Cluster.Named("leader-kills").Select(scenario => scenario.Name));
        Assert.Throws<FormatException>(() => Suite.OneNode.Named(["leader-kills"]));
        Assert.Contains("'nope'", Assert.Throws<FormatException>(() => Suite.OneNode.Named(["start", "nope"])).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_own_generator_is_told_everything_about_a_load()
    {
        string line = string.Join(' ', OwnCommandLine.Of(Order("requests-64c-fsync")));
        Assert.Equal(
            "produce --partitions 1 --record-size-bytes 100 --acks all --idempotent false --linger-ms 0 "
            + "--in-flight-max 5 --producers 64 --batch-records-max 1 --batch-size-bytes 131072 --records 70 "
            + $"--warmup-records 7 --scenario requests-64c-fsync {Where} --broker-pid 5",
            line);
        line = string.Join(' ', OwnCommandLine.Of(Order("catch-up")));
        Assert.Contains("--rate 100000 --backlog-records 70", line, StringComparison.Ordinal);
        Assert.Contains("--rate 20000", string.Join(' ', OwnCommandLine.Of(Order("open-loop-20k-fsync"))), StringComparison.Ordinal);
    }

    [Fact]
    public void The_own_generator_is_told_everything_about_groups()
    {
        Assert.Equal(
            "commits --group-prefix t --partitions 1 --groups 1000 --connections 64 --rate 50000 --records 70 "
            + $"--warmup-records 7 --scenario commits-50k {Where} --broker-pid 5",
            string.Join(' ', OwnCommandLine.Of(Order("commits-50k"))));
        Assert.Equal(
            "groups --group-prefix t --partitions 10 --groups 1000 --connections 64 --members 5 --group-protocol "
            + $"consumer --duration-seconds 20 --warmup-records 7 --scenario groups-consumer {Where} --broker-pid 5",
            string.Join(' ', OwnCommandLine.Of(Order("groups-consumer"))));
    }

    [Fact]
    public void The_own_generator_is_told_how_connections_are_protected() =>
        Assert.Equal(
            $"connections --clients 16 --records 70 --warmup-records 7 --scenario tls-handshakes {Where} "
            + "--command-config c.properties --broker-pid 5",
            string.Join(' ', OwnCommandLine.Of(Order("tls-handshakes") with
            {
                Target = new Target("peer", "host:1", [5], IsPeer: true) { CommandConfig = "c.properties" },
            })));

    [Theory]
    [InlineData("produce-100b-acks1", "-P -b host:1 -t t -p 0 -c 70 -q -s 100 -a 1 -X linger.ms=50")]
    [InlineData(
        "produce-100b-64p-fsync",
        "-P -b host:1 -t t -c 70 -q -s 100 -a -1 -X linger.ms=50 -X sticky.partitioning.linger.ms=0")]
    [InlineData("requests", "-P -b host:1 -t t -p 0 -c 70 -q -s 100 -a -1 -X batch.num.messages=1 -X linger.ms=0")]
    [InlineData("consume-100b", "-C -b host:1 -t t -p 0 -c 70 -q -o beginning")]
    public void Rdkafka_is_told_the_same(string scenario, string expected) =>
        Assert.Equal(expected, string.Join(' ', RdkafkaCommandLine.Of(Order(scenario))));

    [Fact]
    public void The_generator_understands_the_command_line_of_every_load()
    {
        var generator = LoadCommands.Bench();
        var loads = Suite.Tracked.SelectMany(suite => suite.Scenarios)
            .Where(scenario => scenario.Load.Type is not (LoadType.None or LoadType.Trickle or LoadType.Application));

        Assert.All(loads.Select(scenario => Order(scenario.Name) with { Duration = Extent.Quick.ReplayTime }), order =>
        {
            Assert.Empty(generator.Parse(OwnCommandLine.Of(order)).Errors);
            Assert.Empty(generator.Parse(OwnCommandLine.Filling(order)).Errors);
        });
    }

    private static LoadOrder Order(string scenario) => new(Named(scenario), new("peer", "host:1", [5], IsPeer: true))
    {
        Topic = "t",
        Run = 1,
        RecordsCount = 70,
        WarmupRecordsCount = 7,
    };
}
