using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;

namespace FastLog.Replication.Tests;

/// <summary>Broker 1 leads; the log ended at 10 when it began.</summary>
public sealed class LeaderStateTests
{
    private const long LagMsMax = 1_000;

    private readonly Dictionary<int, BrokerStanding> _brokers = new()
    {
        [1] = new(100, true),
        [2] = new(200, true),
        [3] = new(300, true, "b"),
        [4] = new(400, true, "b"),
    };

    private long _end = 10;

    [Fact]
    public void The_high_watermark_is_the_lowest_durable_end_in_sync()
    {
        var leader = Lead([1, 2, 3]);
        _end = 20;
        leader.OnDurable(20, nowMs: 0);
        Assert.Equal(5, leader.HighWatermark);
        Fetch(leader, 2, 18);
        Assert.Equal(5, leader.HighWatermark);
        Fetch(leader, 3, 15);
        Assert.Equal(15, leader.HighWatermark);
        Fetch(leader, 3, 12);
        Assert.Equal(15, leader.HighWatermark);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_ailing_follower_is_neither_waited_for_nor_taken_in_until_it_is_needed(bool isOver)
    {
        var leader = Lead([1, 2], [1, 2, 3], insyncMin: 2);
        Ailment slow = new(3, AilmentKind.SlowDisk) { IsOver = isOver };
        leader.Ailments = new Ailments([slow]);
        Fetch(leader, 3, 10);
        Assert.Null(leader.TryExpand(3));

        _end = 20;
        leader.OnDurable(20, nowMs: 0);
        Fetch(leader, 2, 20);
        Assert.Equal(20, leader.HighWatermark);

        leader.Ailments = new Ailments([slow, new(2, AilmentKind.Silent)]);
        Fetch(leader, 3, 20);
        Assert.NotNull(leader.TryExpand(3));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_only_other_copy_joins_as_soon_as_its_fault_is_over(bool isOver)
    {
        var leader = Lead([1], [1, 2]);
        leader.Ailments = new Ailments([new(2, AilmentKind.SlowDisk) { IsOver = isOver }]);

        Fetch(leader, 2, 10);

        Assert.Equal(isOver, leader.TryExpand(2) is not null);
    }

    [Theory]
    [InlineData(new int[0], 10)]
    [InlineData(new[] { 2 }, 5)]
    public void Added_replicas_do_not_raise_the_minimum_unless_one_may_be_elected(int[] eligible, long committed)
    {
        var leader = Lead([1], insyncMin: 2);
        var moving = Image([1], [1, 2, 3], partitionEpoch: 1) with { AddingReplicas = [2, 3] };
        leader.Follow(moving with { EligibleLeaderReplicas = eligible }, _end, nowMs: 0);

        leader.OnDurable(10, nowMs: 0);

        Assert.Equal(committed, leader.HighWatermark);
    }

    [Fact]
    public void Nothing_is_committed_below_min_insync_replicas()
    {
        var leader = Lead([1], [1, 2, 3], insyncMin: 2);
        leader.OnDurable(10, nowMs: 0);
        Assert.False(leader.HasEnoughInSync);
        Assert.Equal(5, leader.HighWatermark);
        Fetch(leader, 2, 10);
        var change = leader.TryExpand(2);
        Assert.NotNull(change);
        Assert.Equal(5, leader.HighWatermark);
        leader.OnAnswer(change, new IsrAnswer(ErrorCode.None, 0, 1, [1, 2]), nowMs: 0);
        Assert.Equal(10, leader.HighWatermark);
    }

    [Fact]
    public void A_follower_joins_when_it_has_all_that_is_committed_and_the_epochs_start()
    {
        var leader = Lead([1], [1, 2]);
        leader.OnDurable(10, nowMs: 0);
        Fetch(leader, 2, 9);
        Assert.Null(leader.TryExpand(2));
        Fetch(leader, 2, 10);
        var change = leader.TryExpand(2);
        Assert.Equal([new IsrMember(1, -1), new IsrMember(2, 200)], change!.Isr);
        Assert.Null(leader.TryExpand(2));
    }

    [Fact]
    public void Who_is_fenced_or_of_another_epoch_does_not_join()
    {
        var leader = Lead([1], [1, 2]);
        Fetch(leader, 2, 10);
        _brokers[2] = new BrokerStanding(200, MayBeInSync: false);
        Assert.Null(leader.TryExpand(2));
        _brokers[2] = new BrokerStanding(201, MayBeInSync: true);
        Assert.Null(leader.TryExpand(2));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, leader.OnFetch(new FollowerFetch(2, 200, 10, 0), _end, nowMs: 0));
        Assert.Equal(ErrorCode.UnknownLeaderEpoch, leader.OnFetch(new FollowerFetch(4, 400, 10, 0), _end, nowMs: 0));
    }

    [Fact]
    public void A_change_on_its_way_holds_the_high_watermark_for_all_whom_it_may_concern()
    {
        var leader = Lead([1, 3], [1, 2, 3]);
        Fetch(leader, 2, 10);
        Fetch(leader, 3, 10);
        var joins = leader.TryExpand(2);
        _end = 20;
        leader.OnDurable(20, nowMs: 0);
        Fetch(leader, 3, 20, nowMs: 5_000);
        Assert.Equal(10, leader.HighWatermark);
        // It is not known whether the controller did it.
        Assert.True(leader.OnAnswer(joins!, IsrAnswer.Failed(ErrorCode.RequestTimedOut), nowMs: 5_000));
        Assert.Equal(10, leader.HighWatermark);
        Assert.False(leader.OnAnswer(joins!, IsrAnswer.Failed(ErrorCode.InvalidUpdateVersion), nowMs: 5_000));
        Assert.Equal(10, leader.HighWatermark);
        leader.Follow(Image([1, 3], [1, 2, 3], partitionEpoch: 1), _end, nowMs: 5_000);
        Assert.Equal(20, leader.HighWatermark);
    }

    [Fact]
    public void A_replica_that_is_refused_no_longer_holds_the_high_watermark()
    {
        var leader = Lead([1], [1, 2]);
        Fetch(leader, 2, 10);
        var joins = leader.TryExpand(2);
        _end = 20;
        leader.OnDurable(20, nowMs: 5_000);
        Assert.False(leader.OnAnswer(joins!, IsrAnswer.Failed(ErrorCode.IneligibleReplica), nowMs: 5_000));
        Assert.Equal(20, leader.HighWatermark);
    }

    [Fact]
    public void Followers_leave_when_they_were_not_at_the_end_for_too_long()
    {
        var leader = Lead([1, 2, 3]);
        Fetch(leader, 2, 10, nowMs: 500);
        _end = 20;
        Assert.Null(leader.TryShrink(_end, nowMs: LagMsMax));
        // It is behind, but has what was the end when it fetched before.
        Fetch(leader, 2, 15, nowMs: 1_200);
        Assert.Equal([1, 2], leader.TryShrink(_end, nowMs: 1_400)!.Isr.Select(member => member.BrokerId));
        Assert.Null(leader.TryShrink(_end, nowMs: 9_000));
    }

    [Fact]
    public void A_follower_that_has_all_stays_however_long_ago_it_fetched()
    {
        var leader = Lead([1, 2]);
        Fetch(leader, 2, 10);
        Assert.Null(leader.TryShrink(_end, nowMs: 100_000));
    }

    [Fact]
    public void What_is_about_to_join_is_waited_for()
    {
        var leader = Lead([1], [1, 2]);
        Fetch(leader, 2, 10, nowMs: 100);
        _end = 20;
        leader.OnDurable(20, nowMs: 200);
        Assert.Equal(10, leader.HighWatermark);
        leader.OnDurable(20, nowMs: 100 + LagMsMax + 1);
        Assert.Equal(20, leader.HighWatermark);
    }

    [Fact]
    public void A_consumer_is_sent_to_the_in_sync_replica_of_its_rack_that_is_furthest()
    {
        var leader = Lead([1, 3, 4], [1, 2, 3, 4]);
        Fetch(leader, 3, 8);
        Fetch(leader, 4, 9);
        Assert.Equal(4, leader.FindReadableInRack("b", 7));
        Assert.Equal(-1, leader.FindReadableInRack("b", 10));
        Assert.Equal(-1, leader.FindReadableInRack("c", 7));
    }

    [Fact]
    public void What_the_only_replica_took_is_committed_by_its_disk_and_no_follower_joins_without_it()
    {
        var leader = Lead([1], [1, 2], insyncMin: 2);
        leader.WasAloneUntil(_end = 20);
        Fetch(leader, 2, 15);
        Assert.Null(leader.TryExpand(2));

        leader.OnDurable(_end = 30, nowMs: 0);

        Assert.Equal(20, leader.HighWatermark);
    }

    [Fact]
    public void A_fenced_follower_is_not_waited_for_when_its_heartbeats_are_back_before_its_fetches()
    {
        var leader = Lead([1, 2]);
        Fetch(leader, 2, 10, nowMs: 100);
        leader.Follow(Image([1], [1, 2], partitionEpoch: 1), _end, nowMs: 200);

        leader.OnDurable(_end = 20, nowMs: 300);

        Assert.Equal(20, leader.HighWatermark);
    }

    [Fact]
    public void Nothing_is_committed_without_a_former_replica_until_the_controller_has_agreed()
    {
        var leader = LeadWithout(3);
        Assert.Null(leader.TryGoOn(_end, nowMs: 0));

        leader.OnDurable(_end = 20, nowMs: 0);
        Fetch(leader, 2, 20);
        var change = leader.TryGoOn(_end, nowMs: 0)!;
        Assert.Equal((10, 20, true), (leader.HighWatermark, change.GoesOnAt, change.KeepsMembers));

        leader.OnAnswer(change, new IsrAnswer(ErrorCode.None, 0, 2, [1, 2]), nowMs: 0);
        Assert.Equal(20, leader.HighWatermark);
    }

    [Fact]
    public void A_controller_that_agrees_and_writes_nothing_down_has_not_let_the_leader_go_on()
    {
        var leader = LeadWithout(3);
        leader.OnDurable(_end = 20, nowMs: 0);
        Fetch(leader, 2, 20);
        var change = leader.TryGoOn(_end, nowMs: 0)!;
        Assert.Equal([2, 1], change.Isr.Select(member => member.BrokerId));

        leader.OnAnswer(change, new IsrAnswer(ErrorCode.None, 0, change.PartitionEpoch, [1, 2]), nowMs: 0);

        Assert.Equal((10, null), (leader.HighWatermark, leader.TryGoOn(_end, nowMs: 0)));
        Assert.Null(leader.TryShrink(_end, nowMs: 0));
        Assert.NotNull(leader.TryGoOn(_end, nowMs: 0));
    }

    [Fact]
    public void An_idle_leader_goes_on_without_a_former_replica_after_a_while_or_when_that_stops_in_order()
    {
        Assert.NotNull(LeadWithout(3).TryGoOn(_end, nowMs: LagMsMax));

        _brokers[3] = _brokers[3] with { IsStopping = true };
        Assert.NotNull(LeadWithout(3).TryGoOn(_end, nowMs: 0));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Only_a_leader_with_enough_replicas_goes_on_without_one_that_lags(int insyncMin, bool goesOn)
    {
        var leader = Lead([1, 2], insyncMin: insyncMin);
        leader.OnDurable(_end = 20, nowMs: 0);

        var change = leader.TryShrink(_end, nowMs: LagMsMax + 1)!;
        leader.OnAnswer(change, new IsrAnswer(ErrorCode.None, 0, 1, [1]), nowMs: LagMsMax + 1);

        Assert.Equal(goesOn, change.GoesOnAt is not null);
        Assert.Equal(goesOn ? [] : [2], leader.Isr.Former);
        Assert.Null(leader.TryGoOn(_end, nowMs: 100_000));
    }

    [Fact]
    public void Tombstones_wait_for_every_replica_that_has_not_been_away_for_too_long()
    {
        var leader = Lead([1], [1, 2, 3]);
        leader.OnDurable(10, nowMs: 0);
        leader.OnFetch(new FollowerFetch(2, 200, DurableEnd: 10, 0, CleanedOffset: 7), _end, nowMs: 4_000);

        Assert.Equal(0, leader.CleanedEverywhere(9, absentMsMax: 5_000, nowMs: 5_000));
        Assert.Equal(7, leader.CleanedEverywhere(9, absentMsMax: 5_000, nowMs: 5_001));
        Assert.Equal(9, leader.CleanedEverywhere(9, absentMsMax: 5_000, nowMs: 9_001));
    }

    [Fact]
    public void What_a_follower_has_fetched_ahead_is_neither_committed_nor_lets_it_join()
    {
        var leader = Lead([1, 2], [1, 2, 3]);
        _end = 30;
        leader.OnDurable(30, nowMs: 0);

        FetchAhead(leader, 2, durableEnd: 15, fetchOffset: 30);
        FetchAhead(leader, 3, durableEnd: 14, fetchOffset: 30);

        Assert.Equal(15, leader.HighWatermark);
        Assert.Null(leader.TryExpand(3));
    }

    [Fact]
    public void A_follower_that_always_fetches_ahead_stays_in_sync_as_long_as_its_disk_follows()
    {
        var leader = Lead([1, 2]);
        for (var nowMs = 0; nowMs < 5 * LagMsMax; nowMs += 100)
        {
            _end += 10;
            FetchAhead(leader, 2, durableEnd: Math.Max(0, _end - 30), fetchOffset: _end - 10, nowMs);
            Assert.Null(leader.TryShrink(_end, nowMs));
        }
    }

    [Fact]
    public void A_follower_that_fetches_all_and_syncs_nothing_leaves()
    {
        var leader = Lead([1, 2]);
        for (var nowMs = 0; nowMs <= LagMsMax + 100; nowMs += 100)
        {
            _end += 10;
            FetchAhead(leader, 2, durableEnd: 10, fetchOffset: _end, nowMs);
        }

        Assert.NotNull(leader.TryShrink(_end, LagMsMax + 100));
    }

    [Fact]
    public void A_leader_is_followed_while_the_fetch_of_each_follower_in_sync_may_still_wait()
    {
        var leader = Lead([1, 2, 3], [1, 2, 3, 4]);
        leader.OnFetch(new FollowerFetch(2, 200, _end, 0) { WaitMsMax = 5_000 }, _end, nowMs: 0);
        Assert.False(leader.IsFollowed(nowMs: 0));

        leader.OnFetch(new FollowerFetch(3, 300, _end, 0) { WaitMsMax = 500 }, _end, nowMs: 2_500);

        Assert.True(leader.IsFollowed(nowMs: 3_300));
        Assert.False(leader.IsFollowed(nowMs: 3_301));
    }

    [Fact]
    public void A_follower_that_was_away_joins_only_without_the_records_that_were_deleted_meanwhile()
    {
        var leader = Lead([1], [1, 2]);
        _brokers[2] = new(200, false);
        Assert.Equal(4, leader.LowWatermark(logStartOffset: 4));
        _brokers[2] = new(201, true);

        Fetch(leader, 2, 10);
        Assert.Null(leader.TryExpand(2));

        leader.OnFetch(new FollowerFetch(2, 201, 10, LogStartOffset: 4), _end, nowMs: 0);
        Assert.NotNull(leader.TryExpand(2));
    }

    [Fact]
    public void The_requests_of_a_session_count_as_fetches_until_it_forgets_the_partition()
    {
        var (leader, requests) = (Lead([1, 2]), new SessionRequests());
        var presence = FetchIn(requests, leader);

        requests.Newest = new(AtMs: 9_000, DueMs: 9_500);
        Assert.True(leader.IsFollowed(nowMs: 9_800));
        presence.End();
        requests.Newest = new(AtMs: 9_500, DueMs: 10_000);

        Assert.Equal((true, false), (leader.IsFollowed(nowMs: 9_800), leader.IsFollowed(nowMs: 9_801)));
    }

    [Fact]
    public void The_session_that_a_partition_leaves_may_be_the_last_to_name_it()
    {
        var (leader, next) = (Lead([1, 2]), new SessionRequests());
        FetchIn(next, leader);
        FetchIn(new SessionRequests(), leader).End();

        next.Newest = new(AtMs: 9_000, DueMs: 9_500);

        Assert.True(leader.IsFollowed(nowMs: 9_000));
    }

    [Fact]
    public void A_follower_at_rest_has_its_full_time_for_a_new_record_and_no_more()
    {
        var (leader, requests) = (Lead([1, 2]), new SessionRequests());
        FetchIn(requests, leader);
        requests.Newest = new(AtMs: 9_000, DueMs: 9_500);
        leader.NoteSessions(++_end);

        requests.Newest = new(AtMs: 9_900, DueMs: 10_400);
        leader.NoteSessions(_end);

        Assert.Null(leader.TryShrink(_end, 9_000 + LagMsMax));
        Assert.NotNull(leader.TryShrink(_end, 9_001 + LagMsMax));
    }

    private FollowerPresence FetchIn(SessionRequests requests, LeaderState leader)
    {
        var presence = new FollowerPresence(requests);
        Assert.Equal(ErrorCode.None, leader.OnFetch(new(2, 200, _end, 0) { Presence = presence }, _end, nowMs: 0));
        presence.Begin();
        return presence;
    }

    // All is committed, and then the controller takes one of three out of the in-sync replicas.
    private LeaderState LeadWithout(int former)
    {
        var leader = Lead([1, 2, 3]);
        leader.OnDurable(10, nowMs: 0);
        Fetch(leader, 2, 10);
        Fetch(leader, 3, 10);
        var image = Image([1, 2], [1, 2, 3], partitionEpoch: 1);
        leader.Follow(image with { Succession = image.Succession with { FormerIsr = [former] } }, _end, nowMs: 0);
        return leader;
    }

    private LeaderState Lead(int[] isr, int[]? replicas = null, int insyncMin = 1) =>
        new(1, LagMsMax, id => _brokers[id], Image(isr, replicas ?? isr), highWatermark: 5, _end, nowMs: 0)
        {
            InsyncReplicasMin = insyncMin,
        };

    private void Fetch(LeaderState leader, int id, long durableEnd, long nowMs = 0) =>
        Assert.Equal(
            ErrorCode.None, leader.OnFetch(new FollowerFetch(id, _brokers[id].Epoch, durableEnd, 0), _end, nowMs));

    private void FetchAhead(LeaderState leader, int id, long durableEnd, long fetchOffset, long nowMs = 0)
    {
        var fetch = new FollowerFetch(id, _brokers[id].Epoch, durableEnd, 0) { FetchOffset = fetchOffset };
        Assert.Equal(ErrorCode.None, leader.OnFetch(fetch, _end, nowMs));
    }

    private static PartitionImage Image(int[] isr, int[] replicas, int partitionEpoch = 0) =>
        new() { Replicas = replicas, Isr = isr, Leader = 1, LeaderEpoch = 0, PartitionEpoch = partitionEpoch };
}
