using FastLog.Broker.Lag;

namespace FastLog.Broker.Tests.Lag;

/// <summary>Producers write 100 records a second to a topic that keeps them for an hour.</summary>
public sealed class LagCourseTests
{
    private readonly LagCourse _course = new();
    private long _second = 1000;

    [Fact]
    public void A_faster_group_is_told_when_it_has_caught_up()
    {
        var outlooks = Run(120, second => 300 * (second - 1000));

        Assert.Equal(Trend.Unknown, outlooks[0].Trend);
        Assert.Equal(new(Trend.CatchingUp, 760_000) { Growth = -200, CaughtUpInMs = 380_000 }, outlooks[^1]);
    }

    [Fact]
    public void A_slower_group_is_told_when_retention_overtakes_it() => Assert.Equal(
        new(Trend.FallingBehind, 560_000) { Growth = 50, OvertakenInMs = 6_080_000, Worst = (new("t", 0, 56_000), 50) },
        Run(120, second => 50 * second)[^1]);

    [Fact]
    public void Retention_by_size_counts_if_it_comes_first() => Assert.Equal(
        880_000,
        Run(120, second => 50 * second, one => one with { RetainedBytesShare = one.Lag / 1e5 })[^1].OvertakenInMs);

    [Theory]
    [InlineData(5)]
    [InlineData(25)]
    [InlineData(30)]
    [InlineData(60)]
    [InlineData(180)]
    [InlineData(300)]
    public void A_group_that_only_commits_seldom_keeps_up(int period)
    {
        Run(3 * period, Committed);

        Assert.All(Run(900, Committed), outlook => Assert.Equal(Trend.KeepingUp, outlook.Trend));

        long Committed(long second) => (100 * (second / period * period)) - 1;
    }

    [Fact]
    public void The_steps_of_commits_are_no_direction() => Assert.All(
        Run(900, second => 100 * ((second / 60 * 60) - 500))[9..],
        outlook => Assert.Equal((Trend.Steady, null), (outlook.Trend, outlook.OvertakenInMs)));

    [Fact]
    public void A_stall_is_named_and_forgotten_when_the_group_moves()
    {
        var stalled = Run(120, _ => 7000)[^1];
        var resumed = Run(30, second => 7000 + (500 * (second - 1120)))[^1];

        Assert.Equal((Trend.Stalled, 2_550_000), (stalled.Trend, stalled.OvertakenInMs));
        Assert.Equal((new Position("t", 0, 7000), 105_000), stalled.Stall);
        Assert.Equal((Trend.CatchingUp, -400), (resumed.Trend, resumed.Growth));
    }

    [Fact]
    public void Members_that_come_to_a_resting_group_get_the_whole_time_for_a_commit()
    {
        Assert.Equal(Trend.Stalled, Run(120, _ => 7000, WithoutMembers)[^1].Trend);

        Assert.All(Run(105, _ => 7000), outlook => Assert.Equal((Trend.Steady, null), (outlook.Trend, outlook.Stall)));
        Assert.Equal((new Position("t", 0, 7000), 225_000), Run(15, _ => 7000)[0].Stall);
    }

    [Fact]
    public void A_member_that_keeps_restarting_gets_that_time_once_for_each_offset()
    {
        Run(120, _ => 7000, WithoutMembers);
        for (var i = 0; i < 4; i++)
        {
            Assert.Null(Run(15, _ => 7000)[0].Stall);
            Assert.Equal(Trend.Stalled, Run(15, _ => 7000, WithoutMembers)[0].Trend);
        }

        Assert.Equal(Trend.Stalled, Run(15, _ => 7000)[0].Trend);
        Assert.Equal(Trend.Stalled, Run(120, _ => 8000, WithoutMembers)[^1].Trend);
        Assert.Null(Run(15, _ => 8000)[0].Stall);
    }

    [Fact]
    public void An_old_commit_shows_a_stall_at_once_but_not_after_a_time_without_lag()
    {
        var waiting = new LagReading(new("t", 0, 5), 1, AgeMs: 500_000) { CommitAgeMs = 900_000 };

        Assert.Equal(Trend.Stalled, _course.Add(0, [waiting]).Trend);
        Assert.Equal(Trend.CaughtUp, _course.Add(15_000, [waiting with { Lag = 0 }]).Trend);
        Assert.Equal(Trend.KeepingUp, _course.Add(30_000, [waiting]).Trend);
    }

    [Fact]
    public void Neither_a_possible_marker_nor_an_offline_partition_is_a_stall()
    {
        Assert.Null(Run(300, _ => 0, one => one with { Lag = 1, AgeMs = null })[^1].Stall);
        Assert.Null(Run(300, _ => 0, one => one with { IsOffline = true })[^1].Stall);
    }

    [Fact]
    public void An_abandoned_topic_does_not_hide_a_member_that_hangs()
    {
        var left = new LagReading(new("old", 0, 5), 9, AgeMs: 900_000) { CommitAgeMs = 900_000, IsAbandoned = true };
        var read = new LagReading(new("new", 0, 5), 9, AgeMs: 100_000) { CommitAgeMs = 100_000 };

        Assert.Equal((read.Position, 100_000), _course.Add(0, [left, read]).Stall);
    }

    [Fact]
    public void Records_that_expire_are_no_progress()
    {
        var outlook = Run(60, _ => 0, one => one with { Lag = 2000 - _second, Expired = one.Lag + _second - 2000 })[^1];

        Assert.Equal((Trend.FallingBehind, 0), (outlook.Trend, outlook.OvertakenInMs));
    }

    [Fact]
    public void A_partition_that_falls_behind_is_not_hidden_by_one_that_catches_up()
    {
        var outlook = RunBoth(120, second => [At(0, 50 * second), At(1, 300 * (second - 1000))])[^1];

        Assert.Equal((Trend.FallingBehind, null), (outlook.Trend, outlook.CaughtUpInMs));
        Assert.Equal((new Position("t", 0, 56_000), 50), outlook.Worst);
        Assert.Equal(50 - 200, outlook.Growth);
    }

    [Fact]
    public void A_group_has_caught_up_when_its_slowest_partition_has()
    {
        var outlook = RunBoth(120, second => [At(0, 200 * (second - 1000)), At(1, 300 * (second - 1000))])[^1];

        Assert.Equal((Trend.CatchingUp, 880_000), (outlook.Trend, outlook.CaughtUpInMs));
    }

    [Fact]
    public void Records_that_come_to_a_partition_without_a_commit_stall_the_group()
    {
        var outlooks = RunBoth(135, second => [At(0, 100 * second), At(1, 0) with { IsUncommitted = true }]);

        Assert.All(outlooks, one => Assert.True(one.Trend is Trend.Unknown or Trend.Steady or Trend.Stalled));
        Assert.Equal((new Position("t", 1, 0), 105_000), outlooks[^1].Stall);
        Assert.Equal((113_500, 0), (outlooks[^1].Uncommitted, outlooks[^1].Growth));
        Assert.Equal([("t", 1)], _course.Uncommitted);
    }

    [Fact]
    public void A_member_that_began_at_the_end_of_a_quiet_partition_is_not_stalled_before_or_by_the_next_record()
    {
        var quiet = new LagReading(new("t", 0, 0), 500, AgeMs: 900_000) { IsUncommitted = true };

        Assert.Equal(Trend.Steady, RunBoth(600, _ => [quiet])[^1].Trend);
        Assert.Null(RunBoth(15, _ => [quiet with { Lag = 501, End = 501 }])[0].Stall);
        Assert.Equal(Trend.CaughtUp, RunBoth(15, _ => [new(new("t", 0, 501), 0, 0)])[0].Trend);
    }

    [Fact]
    public void An_offset_beyond_the_end_is_not_caught_up() => Assert.All(
        RunBoth(60, second => [At(0, 100 * second), new(new("t", 1, 900), 0, 0) { End = 60 }]),
        outlook => Assert.Equal((Trend.Unknown, true), (outlook.Trend, outlook.IsTroubled)));

    [Fact]
    public void Old_records_in_a_partition_without_a_commit_are_neither_late_nor_at_risk()
    {
        var old = new LagReading(new("t", 1, 0), 500, AgeMs: 604_800_000) { IsUncommitted = true, RetainedMs = -5 };

        var alone = RunBoth(15, _ => [old])[0];
        var beside = RunBoth(15, second => [At(0, 100 * second), old])[0];

        Assert.Equal((null, null, 500), (alone.BehindMs, alone.OvertakenInMs, alone.Uncommitted));
        Assert.Equal((0, null, 500), (beside.BehindMs, beside.OvertakenInMs, beside.Uncommitted));
    }

    [Fact]
    public void A_quiet_partition_without_a_commit_does_not_hide_one_that_is_not_catching_up()
    {
        var quiet = new LagReading(new("t", 1, 0), 900_000, AgeMs: 1) { IsUncommitted = true };

        Assert.Equal(0, RunBoth(300, second => [At(0, 100 * (second - 500)), quiet])[^1].Worst?.Position.Index);
    }

    [Theory]
    [InlineData(-5)]
    [InlineData(0)]
    [InlineData(5)]
    public void An_end_that_the_leader_did_not_confirm_gives_no_trend(int beyond)
    {
        var done = new LagReading(new("t", 0, 100), 0, 0);
        var old = new LagReading(new("t", 0, 100 + beyond), Math.Max(0, -beyond), 0) { End = 100, HasOldEnd = true };

        Assert.Equal(Trend.CaughtUp, RunBoth(15, _ => [done])[0].Trend);
        Assert.All(RunBoth(300, _ => [old]), outlook => Assert.Equal(new(Trend.Unknown, BehindMs: null), outlook));
        Assert.Equal(Trend.CaughtUp, RunBoth(15, _ => [new(new("t", 0, 200), 0, 0)])[0].Trend);
    }

    [Fact]
    public void A_stall_outlasts_the_silence_of_the_leader()
    {
        Run(120, _ => 7000);

        Assert.Equal(Trend.Stalled, Run(15, _ => 7000, one => one with { HasOldEnd = true })[0].Trend);
    }

    [Fact]
    public void A_small_deficit_adds_up_to_a_trend_and_a_forecast() => Assert.All(
        Run(14_400, second => (99 * second) - 5000)[40..],
        one => Assert.Equal(
            (Trend.FallingBehind, 1, 100 * (3_600_000 - one.BehindMs)), (one.Trend, one.Growth, one.OvertakenInMs)));

    [Theory]
    [InlineData(99, 0, 300)]
    [InlineData(1, 3600, 7500)]
    public void Growth_that_has_ended_is_forgotten(int deficit, int seconds, int forgottenAfterSeconds)
    {
        var lag = 50_000L;
        Run(600, second => (100 * second) - lag);
        Run(15 + seconds, second => (100 * second) - (lag += 15 * deficit));

        Assert.Equal(Trend.Steady, Run(forgottenAfterSeconds - seconds, second => (100 * second) - lag)[^1].Trend);
    }

    [Fact]
    public void Two_outages_earn_no_patience_once_the_group_commits_often_again()
    {
        for (var outage = 0; outage < 2; outage++)
        {
            var offset = 100 * _second;
            Run(300, _ => offset);
            Run(45, second => (100 * second) - 5);
        }

        var last = (100 * _second) - 5;
        Assert.Equal(Trend.Stalled, Run(120, _ => last)[^1].Trend);
    }

    [Fact]
    public void A_partition_that_the_group_no_longer_has_is_forgotten()
    {
        RunBoth(300, second => [At(0, 100 * second), At(1, 0) with { IsUncommitted = true }]);

        Assert.Equal(Trend.CaughtUp, RunBoth(15, second => [At(0, 100 * second)])[0].Trend);
        Assert.Empty(_course.Uncommitted);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(50)]
    [InlineData(0)]
    public void A_reading_allocates_nothing_whether_the_group_keeps_up_falls_behind_or_rests(long readPerSecond)
    {
        var readings = new LagReading[1];

        Assert.Equal(0, Allocations.OfSteadyState(() =>
        {
            _second += 15;
            readings[0] = At(0, (readPerSecond * _second) - (readPerSecond / 10));
            _course.Add(1000 * _second, readings);
        }));
    }

    private static LagReading WithoutMembers(LagReading reading) => reading with { IsAbandoned = true };

    private LagReading At(int index, long offset) => new(new("t", index, offset), (100 * _second) - offset, AgeMs: 1);

    private List<Outlook> RunBoth(int seconds, Func<long, LagReading[]> read) =>
        [.. Enumerable.Range(0, seconds / 15).Select(_ => _course.Add(1000 * (_second += 15), read(_second)))];

    private List<Outlook> Run(int seconds, Func<long, long> offsetAt, Func<LagReading, LagReading>? change = null) =>
    [
        .. Enumerable.Range(0, seconds / 15).Select(_ =>
        {
            var offset = offsetAt(_second += 15);
            var lag = (100 * _second) - offset;
            var reading = new LagReading(new("t", 0, offset), lag, 10 * lag) { RetainedMs = 3_600_000 - (10 * lag) };
            return _course.Add(1000 * _second, [change?.Invoke(reading) ?? reading]);
        }),
    ];
}
