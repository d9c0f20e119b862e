using FastLog.Load.Commands;
using FastLog.Load.Results;
using FastLog.LoadGen.Suite.Judging;
using FastLog.LoadGen.Suite.Limits;
using FastLog.LoadGen.Suite.Reports;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;
using FastLog.LoadGen.Suite.Targets;
using static FastLog.LoadGen.Tests.SuiteSamples;

namespace FastLog.LoadGen.Tests;

/// <summary>Each sample run takes one second on two cores, with 0.25 s of the broker's CPU and 0.1 s of others'. The
/// disk sustains 200 MB/s.</summary>
public sealed class ReplayTableTests
{
    [Theory]
    [InlineData("replay-64p-16k", 180, "≥ 90 % of disk ✓, ≤ 2.5 broker CPU s/GB ✓", "yes")]
    [InlineData("replay-64p-16k", 179, "≥ 90 % of disk ✗, ≤ 2.5 broker CPU s/GB ✓", "no")]
    [InlineData("replay-64p-128k", 200, "≥ 95 % of disk ✓, ≤ 1 broker CPU s/GB ✗", "no")]
    [InlineData("replay-3n-64p-16k", 61, "≥ 90 % of disk ✓", "yes")]
    [InlineData("replay-3n-64p-16k", 59, "≥ 90 % of disk ✗", "no")]
    [InlineData("replay-3n-1000p-1k", 30, "≥ 30 MB/s ✓, p99 ≤ 250 ms ✓", "yes")]
    [InlineData("replay-3n-1000p-1k", 29, "≥ 30 MB/s ✗, p99 ≤ 250 ms ✓", "no")]
    [InlineData("replay-1000p-1k", 500, "speed ≥ 2x (not measured), p99 ≤ 100 ms ✓", "not measured")]
    [InlineData("replay-200c-single", 10, "speed ≥ 3x (not measured), ≤ 15 broker CPU µs/request ✗", "no")]
    public void Goals_are_judged_without_a_peer(string scenario, int megabytes, string parts, string reached)
    {
        var row = VersusRows.GoalOf(Judged(scenario, Replayed(Own, megabytes)).Versus.Single());
        Assert.Equal((parts, reached), (row[3], row[4]));
    }

    [Theory]
    [InlineData(100, 0.25, "neither: disk at 50 %, cores at 30 %")]
    [InlineData(190, 0.25, "disk")]
    [InlineData(100, 1.5, "cores")]
    [InlineData(190, 1.5, "disk and cores")]
    public void A_missed_goal_says_what_was_at_its_limit(int deviceMegabytes, double loadCpuSeconds, string limit)
    {
        var own = Replayed(Own, 100, run => run with
        {
            DeviceWrittenBytes = deviceMegabytes * 1_000_000L,
            DeviceBusySeconds = 1,
            GeneratorCpuSeconds = loadCpuSeconds,
        });
        Assert.Equal(limit, VersusRows.GoalOf(Judged("replay-64p-16k", own).Versus.Single())[^1]);
    }

    [Theory]
    [InlineData(1, 4096)]
    [InlineData(308_000, 155_648)]
    [InlineData(40_000_000, 8 << 20)]
    public void A_bare_commit_is_half_of_what_is_in_flight(int inFlightBytes, int commitBytes) =>
        Assert.Equal(commitBytes, CommitProbe.CommitBytesOf(inFlightBytes));

    [Fact]
    public void Bare_commits_are_shown_and_decide_nothing()
    {
        var report = Judged("replay-1p-16k", Replayed(Own, 100));
        report = report with { Results = [report.Results[0] with { BareCommits = new(155_648, 125) }] };
        Assert.Equal(
            "neither: disk at 60 %, cores at 30 %; "
                + "the disk wrote 96 % of the 125 MB/s that it takes in bare commits of 156 KB",
            VersusRows.GoalOf(report.Versus.Single())[^1]);
    }

    [Fact]
    public void Cores_that_others_filled_are_not_passed_off_as_the_brokers()
    {
        var own = Replayed(Own, 100, run => run with { OthersCpuSeconds = 1.5 });
        Assert.Equal(
            "cores; other processes took 150 % of a core",
            VersusRows.GoalOf(Judged("replay-64p-16k", own).Versus.Single())[^1]);
    }

    [Theory]
    [InlineData("kafka", "4.00x kafka", "yes")]
    [InlineData("before", "4.00x before, 4.00x recorded Kafka", "not measured")]
    public void Only_kafka_decides_a_ratio(string peer, string speed, string reached)
    {
        var report = Judged("replay-64p-16k-nosync", Replayed(Own, 788), Replayed(peer, 197));
        var row = VersusRows.GoalOf(report.Versus.Single());
        Assert.Equal((speed, reached), (row[2], row[4]));
    }

    [Fact]
    public void A_row_says_what_was_acknowledged_and_what_reached_the_device()
    {
        var kafka = Replayed(
            "kafka", 400, run => run with { TopicFlushMessages = $"{long.MaxValue}", SyncAfterSeconds = 1.5 });
        var report = Judged("replay-64p-16k", Replayed(Own, 100), kafka);
        Assert.Equal(
            [
                "replay-64p-16k|FastLog|yes|100.0|100.0|1,000,000|10,000|0.25 / 4.00|2.50|25.0|"
                    + "0.25|120.0|20.00|500|60 %|30 %|10 %|50 %|-",
                "replay-64p-16k|kafka|no|400.0|160.0|4,000,000|10,000|0.25 / 4.00|0.62|25.0|"
                    + "0.25|120.0|5.00|500|60 %|30 %|10 %|200 %|-",
            ],
            VersusRows.Of(report.Versus.Single()).Select(row => string.Join('|', row)));
        Assert.Contains("sustained rate: 200 MB/s", TerminalTable.Render(report), StringComparison.Ordinal);
        Assert.Contains("\"diskShare\":0.5,", ResultJson.Write(report, isIndented: false), StringComparison.Ordinal);
    }

    [Fact]
    public void A_load_that_failed_says_why()
    {
        var failed = new ScenarioResult { Scenario = ReplayScenarioTable.All[0], Failure = "it ended" };
        Assert.EndsWith("failed   it ended\n", TerminalTable.Render(Report(failed)), StringComparison.Ordinal);
    }

    [Fact]
    public void The_generator_understands_the_command_line_of_every_row()
    {
        var generator = LoadCommands.Bench();
        Assert.All(VersusTable.All.Concat(ScenarioTable.All).Where(scenario => scenario.Load.IsLoad), scenario =>
        {
            var order = new LoadOrder
            {
                Scenario = scenario,
                Target = new Target("peer", "host:1", [5], IsPeer: true),
                Topic = "t",
                Run = 1,
                RecordsCount = 70,
                WarmupRecordsCount = 7,
                Duration = SuiteExtent.Quick.ReplayTime,
            };
            Assert.Empty(generator.Parse(OwnCommandLine.Of(order)).Errors);
            Assert.Empty(generator.Parse(OwnCommandLine.Filling(order)).Errors);
        });
    }

    [Theory]
    [InlineData(6, "✓")]
    [InlineData(6.1, "✗")]
    public void A_disturbed_load_is_held_against_the_steady_one(double p99Ms, string mark)
    {
        var disturbed = Replayed(Own, 10, run => run with { Latency = run.Latency! with { P99Ms = p99Ms } });
        var report = Report(
            Judged("steady", Replayed(Own, 10)).Results[0], Judged("steady-backlog", disturbed).Results[0]);
        Assert.EndsWith(
            $"p99 ≤ 1.5x steady {mark}", VersusRows.GoalOf(report.Versus[1])[3], StringComparison.Ordinal);
    }

    private static CaseResult Replayed(string target, int megabytes, Func<RunFigures, RunFigures>? change = null)
    {
        var run = Run(seconds: 1) with
        {
            RecordsCount = megabytes * 10_000L,
            BytesCount = megabytes * 1_000_000L,
            RequestsCount = 10_000,
            GeneratorCpuSeconds = 0.25,
            DeviceWrittenBytes = 120_000_000,
            DeviceWritesCount = 2_000,
            DeviceFlushesCount = 500,
            DeviceBusySeconds = 0.6,
            SyncAfterSeconds = 0,
        };
        return new CaseResult { Driver = Driver.Own, Target = target, Runs = [change?.Invoke(run) ?? run] };
    }

    private static SuiteReport Judged(string scenario, params CaseResult[] cases)
    {
        var row = VersusTable.All.Single(one => one.Name == scenario);
        return Report(new ScenarioResult { Scenario = row, Cases = cases }) with { DiskMegabytesPerSecond = 200 };
    }
}
