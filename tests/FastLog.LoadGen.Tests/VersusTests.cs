using FastLog.LoadGen.Suite;
using FastLog.LoadGen.Suite.Judging;
using FastLog.LoadGen.Suite.Reports;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;
using FastLog.LoadGen.Suite.Targets;
using static FastLog.LoadGen.Tests.SuiteSamples;

namespace FastLog.LoadGen.Tests;

public sealed class VersusTests
{
    [Fact]
    public void Production_loads_come_first_and_only_defaults_spare_the_peer_its_syncs()
    {
        var options = Read("--versus --peer kafka=127.0.0.1:1 --peer-cluster kafka=127.0.0.1:2");
        var own = new Target(Own, "127.0.0.1:3", [], IsPeer: false);
        Assert.Equal(32, options.Scenarios.Count);
        Assert.Equal(
            ProductionScenarioTable.All.Concat(ReplayScenarioTable.All),
            options.Scenarios.Take(28),
            (one, other) => one.Load == other.Load);
        var unequal = options.Scenarios.Where(scenario =>
            SuiteTopics.IsSynced(own, scenario.Load) != SuiteTopics.IsSynced(options.PeerClusters[0], scenario.Load));
        Assert.Equal(
            options.Scenarios.Where(scenario => scenario.Title.EndsWith("defaults", StringComparison.Ordinal)),
            unequal);
        Assert.All(unequal, scenario => Assert.True(SuiteTopics.IsSynced(own, scenario.Load)));
        Assert.Equal(
            [
                "bulk", "usual", "lone", "crowd", "keyed", "small-records", "steady", "steady-retention",
                "steady-backlog", "replay-3n-64p-16k", "replay-3n-1000p-1k",
            ],
            options.Scenarios.Where(ClusterScenarioTable.Has).Select(scenario => scenario.Name));
    }

    [Fact]
    public void Beside_a_cluster_a_peer_is_a_cluster() =>
        Assert.Single(Read("--cluster --peer kafka=127.0.0.1:1").PeerClusters);

    [Theory]
    [InlineData("--versus --cluster")]
    [InlineData("--cluster --peer-nats")]
    [InlineData("--peer-cluster kafka=127.0.0.1:1")]
    [InlineData("--peer-redis --peer-queue redis=127.0.0.1:1")]
    public void Options_that_contradict_each_other_are_refused(string line) =>
        Assert.Throws<FormatException>(() => Read(line));

    [Fact]
    public void Rdkafka_decides_and_the_table_closes_the_run()
    {
        var report = Report(Result(
            "produce-100b-fsync", Case(Own, Driver.Own, 1), Case("kafka", Driver.Own, 1),
            Case(Own, Driver.Rdkafka, 1, 2, 0.8), Case("kafka", Driver.Rdkafka, 4)));
        Assert.Equal(
            [(Own, "1,000,000", "75 %"), ("kafka", "250,000", "-")],
            VersusRows.Of(report.Versus.Single()).Select(row => (row[1], row[5], row[^1])));
        Assert.Contains(
            "| 4.00x kafka | speed ≥ 2x ✓, CPU ≤ 0.4x ✗ | no |",
            new MarkdownReport(report, []).Render(), StringComparison.Ordinal);
        Assert.Matches("✗  no +neither[^\n]*\n$", TerminalTable.Render(report));
        Assert.Contains("4.00x kafka", TableRows.Of(report).ElementAt(2));
    }

    [Fact]
    public void An_open_loop_is_compared_by_its_latency()
    {
        var slow = Run(1) with { Latency = Run(1).Latency! with { P99Ms = 12 }, Broker = null };
        var verdict = Report(Result(
            "open-loop-20k-fsync", Case(Own, Driver.Own, 1), Case("kafka", Driver.Own) with { Runs = [slow] }))
            .Versus.Single();
        Assert.Equal(3, verdict.SpeedRatio);
        Assert.Equal([Outcome.NotReached, Outcome.NotMeasured], verdict.Parts.Select(part => part.Outcome));
    }

    [Fact]
    public void A_scenario_that_failed_reaches_nothing()
    {
        var result = Result("requests-fsync", Case(Own, Driver.Own, 1), Case("kafka", Driver.Own, 50));
        Assert.Equal(Outcome.Reached, Report(result).Versus.Single().Outcome);
        Assert.Equal(Outcome.NotMeasured, Report(result with { Failure = "it ended" }).Versus.Single().Outcome);
    }

    [Theory]
    [InlineData("kafka", "versus")]
    [InlineData("other", null)]
    public void Only_a_run_beside_kafka_replaces_the_kept_report(string peer, string? folder)
    {
        CaseResult[] cases = [Case(Own, Driver.Own, 1), Case(peer, Driver.Own, 1)];
        var report = Report([.. VersusTable.All.Select(scenario =>
            new ScenarioResult { Scenario = scenario, Cases = cases })]);
        Assert.Equal(folder, ReportFolder.SuiteOf(report with { Extent = SuiteExtent.Full }));
    }

    [Fact]
    public void An_earlier_build_syncs_wherever_the_measured_one_does()
    {
        var own = new Target(Own, "127.0.0.1:3", [], IsPeer: false);
        var earlier = own with { Name = Target.EarlierName, IsPeer = true, IsEarlierBuild = true };
        Assert.All(VersusTable.All, scenario =>
            Assert.Equal(SuiteTopics.IsSynced(own, scenario.Load), SuiteTopics.IsSynced(earlier, scenario.Load)));
        Assert.Throws<FormatException>(() => Read("--versus --earlier old --peer earlier=127.0.0.1:1"));
    }

    [Theory]
    [InlineData("--scenario queue-1w-single --scenario requests-fsync", "queue-1w-single")]
    [InlineData("--scenario tls-handshakes --scenario acls-requests", "tls-handshakes, acls-requests")]
    [InlineData("--scenario start", "start")]
    [InlineData("--cluster --scenario leader-kills", "leader-kills")]
    public void Scenarios_that_ignore_an_earlier_build_are_named(string line, string names)
    {
        Assert.Equal($"These scenarios ignore --earlier: {names}.", Read($"--earlier old {line}").EarlierIgnoredNote());
        Assert.Null(Read(line).EarlierIgnoredNote());
    }

    [Fact]
    public void Scenarios_that_run_an_earlier_build_need_no_note() =>
        Assert.Null(Read("--earlier old --scenario requests-fsync").EarlierIgnoredNote());

    [Fact]
    public void Each_node_of_a_cluster_can_have_a_disk_of_its_own()
    {
        var options = Read("--versus --data-dir /a --node-dir /b --node-dir /c");
        var nodes = BrokerSettings.OfCluster(["h:1", "h:2", "h:3"], [options.DataFolder, .. options.NodeFolders]);
        Assert.Equal(
            ["log.dirs=/a/node-1", "log.dirs=/b/node-2", "log.dirs=/c/node-3"],
            nodes.SelectMany(settings => settings).Where(one => one.StartsWith("log.dirs", StringComparison.Ordinal)));
        Assert.Throws<FormatException>(() => Read("--versus --node-dir /b"));
    }

    [Theory]
    [InlineData("usual", 375)]
    [InlineData("usual-1n", 125)]
    public void A_load_is_held_against_the_disks_of_its_nodes(string name, double megabytesPerSecond)
    {
        var load = VersusTable.All.Single(scenario => scenario.Name == name).Load;
        Assert.Equal(megabytesPerSecond, new Capacity(125, 2) { DisksCount = 3 }.Of(load).DiskMegabytesPerSecond);
    }

    private static SuiteOptions Read(string line) => SuiteCommand.Read(SuiteCommand.Create().Parse(line));
}
