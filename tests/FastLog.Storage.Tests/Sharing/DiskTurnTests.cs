using FastLog.Platform.Sharing;

namespace FastLog.Storage.Tests.Sharing;

/// <summary>How background work takes turns, and how its backlog is judged.</summary>
public sealed class DiskTurnTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly ManualClock _clock = new();
    private readonly DiskDevice _device;

    public DiskTurnTests()
    {
        _device = new(_clock);
        _device.Assume(new(100e6, 3_000));
        _device.NoteStep(_device.Now, isJournal: true);
    }

    private int PieceBytes => _device.PieceBytesOf(BacklogKind.Consumers);

    [Fact]
    public async Task Clients_of_a_class_take_turns_in_their_order_and_other_classes_do_not_wait_for_them()
    {
        var first = await Ask(BacklogKind.Consumers);
        var (second, third) = (Ask(BacklogKind.Consumers), Ask(BacklogKind.Consumers));

        Assert.True(Ask(BacklogKind.Uploads).IsCompleted);
        Assert.False(second.IsCompleted);

        first.Dispose();
        var again = Ask(BacklogKind.Consumers);
        (await second.WaitAsync(Patience)).Dispose();
        await third.WaitAsync(Patience);
        Assert.False(again.IsCompleted);
    }

    // The flusher's threads end the windows, between two commits.
    [Fact]
    public void A_new_plan_allocates_nothing()
    {
        var allocated = Allocations.OfSteadyState(() =>
        {
            _device.CountPlanned(20_000_000);
            _clock.Advance(TimeSpan.FromSeconds(0.25));
            _device.Advance(isBusy: true);
        });

        Assert.InRange(_device.CommitLoad.BusyShare, 0.9, 1);
        Assert.Equal(0, allocated);
    }

    [Fact]
    public void Writing_once_that_loses_bytes_is_noticed_although_each_round_is_short()
    {
        var round = RoundThatWritesOnce();

        for (var step = 0; step < 300; step++)
        {
            var began = _device.Now;
            _clock.Advance(4);
            _device.NoteRound(round);
            _device.CountPlanned(240_000);
            _device.NoteStep(began, isJournal: false, isFull: true);
            _device.Advance(isBusy: true);
        }

        Assert.InRange(_device.Limit.Requests, 1, 2_000);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_old_limit_is_probed_unless_a_backlog_waits(bool isWaiting)
    {
        var meter = new LimitMeter(PlannerScale.Real);
        meter.Assume(_device.Limit, configured: _device.Limit);
        var window = new DiskWindow { Seconds = 201, HasWaitingBacklog = isWaiting };
        window.Add(RoundThatWritesOnce());

        for (var i = 0; i < 3; i++)
        {
            meter.Observe(window, isSaturated: false);
        }

        Assert.Equal(isWaiting, meter.ProbeRequests is null);
    }

    [Fact]
    public void A_window_within_one_long_step_does_not_take_all_requests_away()
    {
        var meter = new LimitMeter(PlannerScale.Real);
        meter.Assume(_device.Limit, configured: default);
        var withRound = new DiskWindow { Seconds = 1, MovedBytes = 70_000_000 };
        withRound.Add(RoundThatWritesOnce());

        meter.Observe(withRound, isSaturated: true);
        meter.Observe(new DiskWindow { Seconds = 1, MovedBytes = 80_000_000 }, isSaturated: true);
        meter.Observe(withRound, isSaturated: true);

        Assert.Equal(0.8 * 3_000, meter.Limit.Requests, tolerance: 1);
    }

    [Fact]
    public void A_dip_of_the_rate_does_not_at_once_bring_back_requests_that_have_twice_cost_bytes()
    {
        var meter = new LimitMeter(PlannerScale.Real);
        meter.Assume(_device.Limit, configured: default);
        var journaled = new RoundSplit(
            DiskPlan.Of(_device.Limit, new() { BackgroundBytes = 100e6 }, [], DiskSettings.Default, default),
            PlannerScale.Real);
        journaled.AddJournaled(16_000);
        Assert.False(journaled.TryMove(16_000, isCached: false));

        for (var i = 0; i < 2; i++)
        {
            Saturate(journaled, megabytes: 100, windowsCount: 6);
            Saturate(RoundThatWritesOnce(), megabytes: 50, windowsCount: 3);
        }

        Saturate(journaled, megabytes: 75, windowsCount: 30);
        Saturate(journaled, megabytes: 100, windowsCount: 30);

        Assert.Equal(100e6, meter.Limit.Bytes);
        Assert.InRange(meter.Limit.Requests, 1, 1_000);

        void Saturate(RoundSplit round, int megabytes, int windowsCount)
        {
            var window = new DiskWindow { Seconds = 0.2, MovedBytes = megabytes * 200_000 };
            window.Add(round);
            for (var i = 0; i < windowsCount; i++)
            {
                meter.Observe(window, isSaturated: true);
            }
        }
    }

    [Fact]
    public void Requests_that_the_plan_has_not_used_do_not_rise()
    {
        var (limit, used) = (new DiskLimit(40e6, 2_000), new DiskLimit(40e6, 900));
        var seen = new LimitEvidence { Limit = limit, Median = used, WroteOnce = true, LacksRequests = true };

        Assert.Equal(LimitFinding.Nothing, seen.Finding);
        Assert.Equal(LimitFinding.SpareRequests, (seen with { Median = limit }).Finding);
    }

    [Fact]
    public void Small_pieces_share_the_room_of_their_class()
    {
        var turns = Enumerable.Range(0, 5).Select(_ => Ask(BacklogKind.Consumers, PieceBytes / 4)).ToList();

        Assert.Equal([true, true, true, true, false], turns.Select(turn => turn.IsCompleted));
    }

    [Fact]
    public async Task While_commits_queue_on_a_full_disk_a_class_rests_after_each_piece()
    {
        _device.CountBackground(100_000_000);
        _clock.Advance(200);
        _device.Advance(isBusy: true, new(OldestSince: 0, WorkSeconds: 0));
        (await Ask(BacklogKind.Consumers)).Dispose();

        var second = Ask(BacklogKind.Consumers);
        Assert.False(second.IsCompleted);

        _clock.Advance(51);
        _device.Advance();
        (await second.WaitAsync(Patience)).Dispose();
        var third = Ask(BacklogKind.Consumers);
        Assert.False(third.IsCompleted);

        _device.Advance(isBusy: true, new(OldestSince: _device.Now, WorkSeconds: 0));
        Assert.True(third.IsCompleted);
    }

    [Theory]
    [InlineData(nameof(BacklogKind.Consumers), 1e11, nameof(Readers.BackgroundTask))]
    [InlineData(nameof(BacklogKind.Uploads), 1e9, nameof(Readers.BackgroundTask))]
    [InlineData(nameof(BacklogKind.Uploads), 1e11, nameof(Readers.Nobody))]
    [InlineData(nameof(BacklogKind.Compaction), 1e9, nameof(Readers.BackgroundTask))]
    [InlineData(nameof(BacklogKind.Compaction), 1e11, nameof(Readers.Nobody))]
    public void A_full_disk_caches_only_for_uploads_and_compaction_and_only_while_they_are_near(
        string kind, double backlogBytes, string cachedFrom)
    {
        var load = new DiskLoad
        {
            SmallBytes = 40e6,
            SmallCommits = 2_400,
            BackgroundBytes = 40e6,
        };
        Backlog late = new(Enum.Parse<BacklogKind>(kind)) { SizeInBytes = (long)backlogBytes, BusyShare = 1 };
        Backlog unread = new(BacklogKind.Retention) { SizeInBytes = 100_000_000_000 };
        var settings = DiskSettings.Default with { PageCacheBytes = 10_000_000_000 };

        var plan = DiskPlan.Of(new(125e6, 3_000), load, [late, unread], settings, default);

        Assert.Equal(cachedFrom, $"{plan.CachedFrom}");
    }

    [Theory]
    [InlineData(20e6, true, "AtTail")]
    [InlineData(60e6, true, "Late")]
    [InlineData(60e6, false, "AtTail")]
    [InlineData(150e6, false, "Late")]
    public void Lookback_takes_over_from_the_page_cache_before_the_limit_is_known(
        double recordBytes, bool hasLookback, string cachedFrom)
    {
        var settings = DiskSettings.Default with { HasLookback = hasLookback };

        var plan = DiskPlan.Of(limit: default, new DiskLoad { RecordBytes = recordBytes }, [], settings, default);

        Assert.Equal(cachedFrom, $"{plan.CachedFrom}");
    }

    [Fact]
    public void A_disk_without_commits_takes_large_pieces()
    {
        Assert.Equal(200_000, PieceBytes);

        _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(8 * 1024 * 1024, PieceBytes);
    }

    [Fact]
    public async Task A_piece_that_does_not_end_makes_its_class_hang()
    {
        var turn = await Ask(BacklogKind.Consumers);
        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal((true, false), (_device.IsHanging(BacklogKind.Consumers), _device.IsHanging(BacklogKind.Uploads)));

        turn.Dispose();

        Assert.False(_device.IsHanging(BacklogKind.Consumers));
    }

    [Fact]
    public void A_class_whose_backlog_grows_gets_more_than_one_that_drains()
    {
        Backlog growing = new(BacklogKind.Uploads) { BusyShare = 1, Urgency = 1.5 };
        Backlog draining = new(BacklogKind.Consumers) { BusyShare = 1 };

        var plan = DiskPlan.Of(new(300e6, 9_000), default, [growing, draining], DiskSettings.Default, default);

        Assert.Equal(2_400_000, plan.Turns.InFlightBytesOf(growing, hasCommits: true));
        Assert.Equal(300_000, plan.Turns.InFlightBytesOf(draining, hasCommits: true));
    }

    [Fact]
    public void Work_that_falls_due_at_once_and_then_drains_has_not_grown()
    {
        var trend = Follow(BacklogKind.Uploads, second => second < 10 ? 0 : 50_000 - (20 * second));

        Assert.Equal((0, 0), (trend.GrowingSeconds, trend.Urgency));
    }

    [Theory]
    [InlineData(nameof(BacklogKind.Uploads), true, 2)]
    [InlineData(nameof(BacklogKind.Consumers), false, 1)]
    [InlineData(nameof(BacklogKind.Consumers), true, 2)]
    public void A_backlog_that_grows_in_steps_keeps_growing(string kind, bool isHarmNear, int urgency)
    {
        var trend = Follow(
            Enum.Parse<BacklogKind>(kind), second => 100 + (10 * second) - (15 * (second / 3)), isHarmNear);

        Assert.InRange(trend.GrowingSeconds, 110, 120);
        Assert.InRange(trend.LastingGrowth, 4.5e6, 5.5e6);
        Assert.Equal(urgency, trend.Urgency);
    }

    [Fact]
    public void A_consumer_in_danger_is_urgent_although_another_one_catches_up() =>
        Assert.Equal(2, Follow(BacklogKind.Consumers, second => 50_000 - (30 * second)).Urgency);

    [Fact]
    public void A_level_backlog_is_urgent_but_does_not_count_as_growing()
    {
        var trend = Follow(BacklogKind.Replicas, second => 1_000 + (second % 7));

        Assert.InRange(trend.GrowingSeconds, 0, 10);
        Assert.Equal(2, trend.Urgency);
    }

    [Fact]
    public void A_throttled_replica_that_hears_of_its_lag_once_in_fifty_seconds_keeps_growing() =>
        Assert.InRange(Follow(BacklogKind.Replicas, second => 10 + (8 * (second / 50))).GrowingSeconds, 50, 110);

    [Fact]
    public void One_finished_segment_does_not_end_the_growth_of_throttled_uploads()
    {
        var trend = Follow(BacklogKind.Uploads, second => 100 + second - (second > 115 ? 12 : 0));

        Assert.InRange(trend.GrowingSeconds, 110, 120);
    }

    [Fact]
    public void Growth_is_over_once_half_of_it_has_drained() =>
        Assert.Equal(0, Follow(BacklogKind.Uploads, second => second < 110 ? 100 + second : 150).GrowingSeconds);

    [Fact]
    public void A_backlog_that_swings_at_random_never_grows_for_a_minute()
    {
        var (random, spell) = (new Random(1), default(GrowthSpell));
        for (var second = 1; second <= 100_000; second++)
        {
            spell = spell.After(random.NextInt64(20_000_000, 500_000_000), second);
            Assert.InRange(spell.Seconds, 0, 59);
        }
    }

    /// <summary>Two minutes of a class that always waits for a disk of 100 MB/s.</summary>
    private static Backlog Follow(BacklogKind kind, Func<int, long> megabytesAt, bool isHarmNear = true)
    {
        var trend = new BacklogTrend(kind);
        for (var second = 1; second <= 120; second++)
        {
            trend.Note(1_000_000 * megabytesAt(second), second, diskBytesPerSecond: 100e6, second, isHarmNear);
        }

        return trend.Current;
    }

    private RoundSplit RoundThatWritesOnce()
    {
        var load = new DiskLoad { SmallBytes = 60e6, SmallCommits = 3_750 };
        var plan = DiskPlan.Of(_device.Limit, load, [], DiskSettings.Default, before: default);
        var round = new RoundSplit(plan, PlannerScale.Real);
        for (var i = 0; i < 100; i++)
        {
            round.AddJournaled(16_000);
        }

        Assert.True(round.TryMove(16_000, isCached: false));
        return round;
    }

    private Task<DiskTurn> Ask(BacklogKind kind, int? sizeInBytes = null) =>
        _device.TakeTurnAsync(kind, sizeInBytes ?? PieceBytes);
}
