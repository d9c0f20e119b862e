using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Limits;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;
using static FastLog.LoadGen.Tests.Samples;

namespace FastLog.LoadGen.Tests;

public sealed class JudgingTests
{
    [Fact]
    public void Ratios_are_of_medians_by_the_same_driver()
    {
        ScenarioResult result = Result(
            "produce-100b-fsync",
            Row(Own, Driver.Own, 1, 2, 100),
            Row("peer", Driver.Own, 3, 3, 3),
            Row(Own, Driver.Rdkafka, 4),
            Row("peer", Driver.Rdkafka, 2));
        Assert.Equal(
            [(Driver.Own, 1.5), (Driver.Rdkafka, 0.5)],
            Ratio.OfAll(result).Where(ratio => ratio.Kind == RecordsPerSecond)
                .Select(ratio => (ratio.Driver, ratio.Value)));
        Assert.All(
            Ratio.OfAll(result).Where(ratio => ratio.Kind != RecordsPerSecond), ratio => Assert.Equal(1, ratio.Value));
    }

    [Fact]
    public void The_ratio_goal_needs_a_peer()
    {
        Goal goal = new(RecordsPerSecond, 1.2) { Times = Goal.AnyPeer };
        CaseResult own = Row(Own, Driver.Own, 1);
        Assert.Equal(Outcome.NotMeasured, Judge(Result("produce-100b-fsync", own), goal).Outcome);
        Assert.Equal(Outcome.Reached, Against(1.3));
        Assert.Equal(Outcome.NotReached, Against(1.1));

        Outcome Against(double seconds) =>
            Judge(Result("produce-100b-fsync", own, Row("peer", Driver.Own, seconds)), goal).Outcome;
    }

    [Fact]
    public void Rdkafka_decides_where_it_ran_but_for_goals_of_the_own_generator()
    {
        ScenarioResult result = Result(
            "produce-100b-64p-fsync",
            Row(Own, Driver.Own, 0.5),
            Row(Own, Driver.Rdkafka, 1));
        Verdict all = Judge(result, new Goal(RecordsPerSecond, 1_300_000));
        Assert.Equal((Driver.Rdkafka, 1_000_000.0, Outcome.NotReached), (all.Driver!.Value, all.Figure!.Value, all.Outcome));
        Verdict own = Judge(result, new Goal(RecordsPerSecond, 1_300_000) { IsForOwnGenerator = true });
        Assert.Equal((Driver.Own, Outcome.Reached), (own.Driver!.Value, own.Outcome));
    }

    [Fact]
    public void The_narrower_limit_is_what_a_speed_is_a_share_of()
    {
        var (limits, load) = (SomeLimits(), Named("produce-1kb").Load);
        var read = limits with { DiskMegabytesPerSecond = null };

        Assert.Equal(("disk", 0.25), (limits.Narrower, limits.ShareOf(Run(0.4), load)));
        Assert.Equal(("loopback", 0.1), (read.Narrower, read.ShareOf(Run(0.4), load)));
        Assert.Equal(1, limits.ShareOf(Run(0.4), OneNodeScenarios.OpenLoop));
    }

    [Fact]
    public void A_scenario_that_failed_reaches_nothing() => Assert.All(
        Whole(Result("requests", Row(Own, Run(1))) with { Failure = "it ended" }).Verdicts,
        verdict => Assert.Equal(Outcome.NotMeasured, verdict.Outcome));

    [Fact]
    public void A_bare_socket_and_a_bare_file_give_figures()
    {
        string folder = Directory.CreateTempSubdirectory("fastlog-limits-").FullName;
        try
        {
            LimitProbes probes = new(folder, settle: () => { }, TimeSpan.FromMilliseconds(20));
            LimitShape shape = new(4096, 100, 4000, 4, IsWritten: true, IsSynced: true);
            LimitFigures found = probes.Measure(shape);
            Assert.True(found is { DiskMegabytesPerSecond: > 0, DiskSyncEachMs: > 0, LoopbackMegabytesPerSecond: > 0, LoopbackRoundTripMs: > 0 });
            Assert.Null(probes.Measure(new LimitShape(100, 70_000, 70_000, 5, IsWritten: false, IsSynced: false)).DiskMegabytesPerSecond);
            Assert.Empty(Directory.EnumerateFileSystemEntries(folder));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static Verdict Judge(ScenarioResult result, Goal goal) => Verdict.Of(goal, result, []);
}
