namespace FastLog.Storage.Tests.Logs;

/// <summary>Logs of the same age roll one after the other, beside their appends, and within their bounds.</summary>
public sealed class RollByAgeTests
{
    private const long MinuteMs = 60_000;
    private const long WeekMs = 7 * 24 * 60 * MinuteMs;

    [Fact]
    public void Logs_of_the_same_age_take_their_appends_without_a_sync_and_roll_within_ten_minutes()
    {
        var stand = new LogStand(logs: 200);
        AppendToAll(stand, ageMs: WeekMs + MinuteMs);
        var syncsCount = stand.Simulation!.Steps["fdatasync"];

        AppendToAll(stand, ageMs: 0);
        AppendToAll(stand, ageMs: 0);

        Assert.Equal(syncsCount, stand.Simulation.Steps["fdatasync"]);
        for (var rolledCount = 0; stand.Clock.NowMs < ManualClock.StartMs + (10 * MinuteMs);)
        {
            stand.Clock.NowMs += MinuteMs;
            stand.Directory.RollPlannedSegments();
            var before = rolledCount;
            rolledCount = stand.Logs.Count(log => log.SegmentCount > 1);
            Assert.InRange(rolledCount - before, 5, 40);
        }

        Assert.All(stand.Logs, log => Assert.Equal((2, 3), (log.SegmentCount, log.ActiveSegmentBaseOffset)));

        // No commit has run, so only the rolls can have synced these records.
        stand.CutPower(survival: 0);
        Assert.All(stand.Logs, log => Assert.Equal(3, log.LogEndOffset));
    }

    [Theory]
    [InlineData(9, null, false, 9, 9)]
    [InlineData(100, null, false, 100, 110)]
    [InlineData(100, null, true, 90, 100)]
    [InlineData(100, 105, false, 95, 105)]
    [InlineData(1000, 100, false, 90, 100)]
    [InlineData(1000, 9, false, 9, 9)]
    public void A_roll_waits_only_where_no_age_is_promised(
        int segmentMinutes, int? lagMinutes, bool isTiered, int keptMinutes, int minutesMax)
    {
        var config = new LogConfig
        {
            SegmentMs = segmentMinutes * MinuteMs,
            IsCompacted = lagMinutes is not null,
            MaxCompactionLagMs = lagMinutes * MinuteMs ?? long.MaxValue,
            IsTiered = isTiered,
        };

        Assert.Equal((1, 1), CountSegments(config, keptMinutes * MinuteMs));
        Assert.Equal(2, CountSegments(config, (keptMinutes * MinuteMs) + 1).Later);
        Assert.Equal(1, CountSegments(config, minutesMax * MinuteMs).AtOnce);
        Assert.Equal((2, 2), CountSegments(config, (minutesMax * MinuteMs) + 1));
    }

    [Theory]
    [InlineData(15_000, false)]
    [InlineData(15_000, true)]
    [InlineData(60 * MinuteMs, false)]
    [InlineData(60 * MinuteMs, true)]
    public void A_trickle_keeps_no_record_for_more_than_twice_the_retention(long retentionMs, bool isFollower)
    {
        var stand = new LogStand(config: new() { RetentionMs = retentionMs, RetentionRollMs = retentionMs });
        for (var offset = 0; offset < 100; offset++)
        {
            stand.Clock.NowMs += retentionMs / 15;
            var batch = TestBatches.Make(
                1, timestampMs: stand.Clock.NowMs, baseOffset: isFollower ? offset : 0, leaderEpoch: 0);
            stand.MustAppend(batch, isFollower ? AppendOrigin.Replication : AppendOrigin.Client);
            stand.Flush();
            stand.Directory.RollPlannedSegments();
            stand.Directory.DeleteOldSegments([new(LogStand.Partition, offset + 1)]);

            Assert.InRange(offset - stand.Log.LogStartOffset, Math.Min(offset, 15), 30);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(60 * MinuteMs)]
    public void A_replay_of_old_records_rolls_every_ten_seconds(long retentionMs)
    {
        var stand = new LogStand(config: new() { RetentionRollMs = retentionMs });
        for (var second = 0; second < 60; second++, stand.Clock.NowMs += 1000)
        {
            AppendToAll(stand, ageMs: (60 - second) * 120 * MinuteMs);
            stand.Directory.RollPlannedSegments();

            Assert.Equal(1 + (second / 10), stand.Log.SegmentCount);
        }
    }

    [Fact]
    public void A_record_from_the_future_does_not_keep_its_segment_open()
    {
        var stand = new LogStand(config: new() { RetentionRollMs = MinuteMs });
        AppendToAll(stand, ageMs: -30 * MinuteMs);
        stand.Clock.NowMs += MinuteMs + 1;

        AppendToAll(stand, ageMs: 0);

        Assert.Equal(2, stand.Log.SegmentCount);
    }

    [Fact]
    public async Task The_first_append_after_a_start_does_not_renew_an_expired_segment()
    {
        var stand = new LogStand(config: new() { RetentionRollMs = MinuteMs });
        AppendToAll(stand, ageMs: 0);
        stand.Clock.NowMs += 2 * MinuteMs;
        await stand.RestartCleanly();

        AppendToAll(stand, ageMs: 0);

        Assert.Equal(2, stand.Log.SegmentCount);
    }

    [Fact]
    public void A_planned_roll_is_dropped_when_the_segment_has_rolled_or_the_log_is_gone()
    {
        var stand = new LogStand(logs: 2);
        AppendToAll(stand, ageMs: WeekMs + MinuteMs);
        AppendToAll(stand, ageMs: 0);
        stand.Logs[1].Roll();
        AppendToAll(stand, ageMs: 0);
        stand.Delete();

        RollAllPlanned(stand);

        Assert.Equal(2, stand.Logs[1].SegmentCount);
        Assert.False(stand.Directory.IsOffline);
    }

    [Fact]
    public void A_roll_that_a_full_disk_refuses_is_planned_again()
    {
        var stand = new LogStand();
        AppendToAll(stand, ageMs: WeekMs + MinuteMs);
        AppendToAll(stand, ageMs: 0);
        stand.Simulation!.Fault = (call, _) => call == "creat" ? DiskException.OutOfSpace : 0;
        RollAllPlanned(stand);
        stand.Simulation.Fault = null;
        Assert.Equal(1, stand.Log.SegmentCount);

        AppendToAll(stand, ageMs: 0);
        RollAllPlanned(stand);

        Assert.Equal(2, stand.Log.SegmentCount);
    }

    private static (int AtOnce, int Later) CountSegments(LogConfig config, long ageMs)
    {
        var stand = new LogStand(config: config);
        AppendToAll(stand, ageMs);
        AppendToAll(stand, ageMs: 0);
        var atOnce = stand.Log.SegmentCount;
        RollAllPlanned(stand);
        return (atOnce, stand.Log.SegmentCount);
    }

    private static void RollAllPlanned(LogStand stand)
    {
        stand.Clock.NowMs += 10 * MinuteMs;
        stand.Directory.RollPlannedSegments();
    }

    private static void AppendToAll(LogStand stand, long ageMs)
    {
        var batch = TestBatches.Sequence(TestBatches.Make(1, timestampMs: stand.Clock.NowMs - ageMs, keyOf: _ => "k"));
        Assert.All(stand.Logs, log => Assert.Equal(AppendError.None, log.Append(batch, AppendOrigin.Client, 0).Error));
    }
}
