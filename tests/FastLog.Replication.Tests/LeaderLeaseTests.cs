using FastLog.Metadata.Control;
using FastLog.Metadata.Images;

namespace FastLog.Replication.Tests;

/// <summary>What broker 1 acknowledges with acks=1. Its followers fetched at 0, and each fetch waits 500 ms.</summary>
public sealed class LeaderLeaseTests
{
    private static readonly PartitionImage Whole =
        new() { Replicas = [1, 2, 3], Isr = [1, 2, 3], Leader = 1, LeaderEpoch = 0, PartitionEpoch = 0 };

    private readonly LeaderState _leader;
    private BrokerStanding _third = new(3, true) { SendsPulses = true };
    private long _end;

    public LeaderLeaseTests()
    {
        _leader = new(1, 30_000, id => id == 3 ? _third : new(id, true) { SendsPulses = true }, Whole, 0, 0, nowMs: 0);
        Fetch(0, nowMs: 0, 2, 3);
    }

    private long Acknowledged => _leader.Lease.AcknowledgedEnd;

    [Fact]
    public void Long_polling_followers_delay_no_answer_and_nothing_is_allocated()
    {
        int[] followers = [2, 3];
        Write(nowMs: 0);
        Fetch(_end, nowMs: 0, followers);
        var (nowMs, heldCount) = (0, 0);

        var allocated = Allocations.OfSteadyState(() =>
        {
            nowMs += 500;
            heldCount += Write(nowMs) ? 0 : 1;
            Fetch(_end - 1, nowMs, followers);
        });

        Assert.Equal((0, 0), (allocated, heldCount));
    }

    [Fact]
    public void A_leader_that_is_cut_off_stops_after_800_ms_and_old_fetches_do_not_start_it_again()
    {
        Assert.True(Write(nowMs: 800));
        Assert.False(Write(nowMs: 801));
        _leader.Lease.HasRival = true;
        Assert.False(Write(nowMs: 60_000));

        _leader.Lease.HasRival = false;
        Fetch(1, nowMs: 60_100, 2, 3);
        Assert.Equal(1, Acknowledged);

        // This one may be old too, so it releases only what it confirms.
        Fetch(2, nowMs: 60_200, 2, 3);
        Assert.Equal(2, Acknowledged);

        Fetch(3, nowMs: 60_300, 2, 3);
        Assert.Equal(3, Acknowledged);
    }

    [Fact]
    public void A_leader_that_was_paused_while_it_held_an_answer_waits_three_seconds_more()
    {
        Assert.False(Write(nowMs: 900));

        _leader.Lease.NotePause(nowMs: 4_000);

        Assert.False(Write(nowMs: 4_000));
        Assert.False(Write(nowMs: 6_999));
        Assert.True(Write(nowMs: 7_000));
    }

    [Fact]
    public void Fetches_that_waited_while_the_leader_was_paused_do_not_let_it_acknowledge_alone()
    {
        Assert.True(Write(nowMs: 100));

        Fetch(1, nowMs: 3_000, 2, 3);

        Assert.False(Write(nowMs: 3_001));
        Fetch(2, nowMs: 3_010, 2, 3);
        Assert.True(Write(nowMs: 3_011));
    }

    [Fact]
    public void After_a_pause_the_followers_count_as_lost_until_each_has_a_new_record()
    {
        Assert.True(Write(nowMs: 100));
        Assert.False(_leader.HasLostFollowers(nowMs: 100));

        Fetch(0, nowMs: 3_000, 2, 3);
        Assert.True(_leader.HasLostFollowers(nowMs: 3_000));

        // Broker 3 may lead by now, before broker 2 knows it.
        Assert.False(Write(nowMs: 3_001));
        Fetch(2, nowMs: 3_010, 2);
        Fetch(1, nowMs: 3_010, 3);
        Assert.Equal((true, 1), (_leader.HasLostFollowers(nowMs: 3_010), Acknowledged));

        Fetch(2, nowMs: 3_020, 3);
        Assert.Equal((false, 2), (_leader.HasLostFollowers(nowMs: 3_020), Acknowledged));
    }

    [Fact]
    public void The_hold_after_a_late_fetch_ends_although_the_followers_never_reach_the_end()
    {
        Fetch(0, nowMs: 900, 2, 3);
        Assert.False(Write(nowMs: 900));
        Assert.False(Write(nowMs: 901));

        Fetch(1, nowMs: 902, 2, 3);

        Assert.True(Write(nowMs: 903));
    }

    [Fact]
    public void A_follower_is_waited_for_until_it_is_known_to_be_silent()
    {
        Fetch(0, nowMs: 500, 2);
        Assert.False(Write(nowMs: 900));
        Fetch(1, nowMs: 900, 2);
        Assert.Equal(0, Acknowledged);

        _leader.Ailments = new Ailments([new(3, AilmentKind.Silent)]);

        Assert.True(Write(nowMs: 1_300));
    }

    [Fact]
    public void A_follower_that_may_only_have_paused_is_waited_for_until_it_steps_back()
    {
        _leader.Follow(Whole with { PartitionEpoch = 1, Isr = [1, 2] }, _end, nowMs: 0);
        _leader.Ailments = new Ailments([new(2, AilmentKind.SlowDisk) { IsBrief = true }]);
        Assert.False(Write(nowMs: 1_300));

        _leader.Follow(Whole with { PartitionEpoch = 2, Isr = [1] }, _end, nowMs: 1_400);

        Assert.Equal(1, Acknowledged);
    }

    [Fact]
    public void A_leader_that_nobody_replaces_goes_on_without_dead_followers()
    {
        Assert.False(Write(nowMs: 1_000));
        Assert.False(Write(nowMs: 3_999));

        _leader.Advance(nowMs: 4_000);

        Assert.Equal(2, Acknowledged);
        Assert.True(Write(nowMs: 4_001));
    }

    [Fact]
    public void Beside_a_broker_without_quick_failover_nothing_is_held()
    {
        _third = _third with { SendsPulses = false };

        Assert.True(Write(nowMs: 2_000));
    }

    [Fact]
    public void A_replica_on_an_unregistered_broker_does_not_lift_the_bound()
    {
        _third = BrokerStanding.Unknown;
        _leader.Follow(Whole with { PartitionEpoch = 1, Isr = [1, 2] }, _end, nowMs: 0);

        Assert.False(Write(nowMs: 801));
    }

    [Fact]
    public void A_follower_that_asks_for_no_wait_has_800_ms_too()
    {
        Fetch(0, nowMs: 700, 2, 3);
        _leader.OnFetch(new FollowerFetch(2, 2, 0, 0) { WaitMsMax = 0 }, _end, nowMs: 1_000);
        Fetch(0, nowMs: 1_500, 3);

        Assert.True(Write(nowMs: 1_800));
        Assert.False(Write(nowMs: 1_801));
    }

    [Fact]
    public void A_leader_that_is_about_to_step_back_acknowledges_only_what_its_followers_have()
    {
        _leader.Ailments = new Ailments([new(1, AilmentKind.SlowDisk)]);
        Assert.False(Write(nowMs: 0));

        Fetch(1, nowMs: 0, 2, 3);

        Assert.Equal(1, Acknowledged);
        Assert.False(Write(nowMs: 0));
    }

    [Fact]
    public void A_handover_is_ready_when_all_followers_have_what_was_acknowledged_and_lapses_unused()
    {
        Assert.True(Write(nowMs: 0));
        _leader.Follow(Whole with { PartitionEpoch = 1, HandoverEpoch = 1 }, _end, nowMs: 0);
        Assert.False(Write(nowMs: 0));
        Fetch(2, nowMs: 0, 2);
        Assert.Equal(-1, _leader.ReadyHandoverEpoch(nowMs: 0));

        Fetch(1, nowMs: 0, 3);
        Assert.Equal((1, 1), (_leader.ReadyHandoverEpoch(nowMs: 0), Acknowledged));

        for (var nowMs = 500; nowMs <= 10_000; nowMs += 500)
        {
            Fetch(2, nowMs, 2, 3);
        }

        Assert.True(Write(nowMs: 10_000));
        Assert.Equal(-1, _leader.ReadyHandoverEpoch(nowMs: 10_000));
    }

    [Fact]
    public void A_leader_completes_its_own_removal_only_when_the_new_replica_has_all()
    {
        var moving = Whole with { PartitionEpoch = 1, Isr = [1, 2], AddingReplicas = [3], RemovingReplicas = [1] };
        _leader.Follow(moving, _end, nowMs: 0);
        Assert.True(Write(nowMs: 0));
        Assert.Null(_leader.TryExpand(3));
        Assert.False(Write(nowMs: 0));

        Fetch(1, nowMs: 0, 2, 3);

        Assert.NotNull(_leader.TryExpand(3));
        Assert.Equal(1, Acknowledged);
    }

    // Whether it is acknowledged at once.
    private bool Write(long nowMs)
    {
        _leader.OnDurable(++_end, nowMs);
        return Acknowledged == _end;
    }

    private void Fetch(long durableEnd, long nowMs, params int[] ids)
    {
        foreach (var id in ids)
        {
            _leader.OnFetch(new FollowerFetch(id, id, durableEnd, 0) { WaitMsMax = 500 }, _end, nowMs);
        }
    }
}
