using FastLog.Coordination.Consumer;
using FastLog.Coordination.Tests.Groups;
using FastLog.Protocol;
using static FastLog.Coordination.Tests.Consumer.MixedGroup;

namespace FastLog.Coordination.Tests.Consumer;

/// <summary>Static members of the consumer protocol restart, one after the other, with the classic protocol.</summary>
public sealed class StaticRollbackTests
{
    [Fact]
    public void The_group_is_classic_with_the_last_replacement_and_nobody_loses_partitions()
    {
        using var mixed = TwoPods();
        var epoch = ((ConsumerGroup)mixed.Group).GroupEpoch;

        mixed.Close("m0", "pod-0");
        var first = mixed.Join(Joining("pod-0"));
        var ofFirst = PartitionsIn(mixed.Sync(first));
        Assert.Equal(GroupType.Consumer, mixed.Group.Type);
        mixed.Close("m1", "pod-1");
        var last = mixed.Join(Joining("pod-1", "", "roundrobin", "range"));

        Assert.Equal((GroupType.Classic, "Stable"), (mixed.Group.Type, mixed.Group.StateName));
        Assert.Equal((epoch, epoch, "range"), (first.GenerationId, last.GenerationId, last.ProtocolName));
        Assert.Equal([0, 1, 2, 3], ofFirst.Concat(PartitionsIn(mixed.Sync(last))).Order());
        Assert.Equal(ofFirst, PartitionsIn(mixed.Sync(first)));
        Assert.Equal((ErrorCode.None, ErrorCode.None), (mixed.Beat(first), mixed.Beat(last)));
        using var reloaded = new GroupBench(mixed.Bench.Log.Compacted(new Random(1)));
        Assert.Equal(2, Assert.IsType<ClassicGroup>(reloaded.Shard.Groups.Find("g")).Members.Count);
    }

    [Fact]
    public void A_member_assigns_at_the_next_rebalance()
    {
        using var mixed = OnePod();
        var back = mixed.Join(Joining("pod-0"));

        var other = mixed.BeginJoin(Joining("pod-1"));
        Assert.Equal(ErrorCode.RebalanceInProgress, mixed.Beat(back));
        var leader = mixed.Join(Joining("pod-0", back.MemberId));

        Assert.Equal((back.MemberId, back.MemberId), (leader.Leader, Assert.Single(other).Leader));
        Assert.Equal(2, leader.Members.Count);
    }

    [Fact]
    public void Another_subscription_causes_a_rebalance()
    {
        using var mixed = OnePod();
        var request = Joining("pod-0");
        request.Protocols[0].Metadata = Subscription("u");

        var back = mixed.Join(request);

        Assert.Equal(ErrorCode.RebalanceInProgress, mixed.Sync(back).ErrorCode);
        request.MemberId = back.MemberId;
        Assert.Equal(back.MemberId, mixed.Join(request).Leader);
    }

    [Fact]
    public void Partitions_on_their_way_to_another_member_cause_a_rebalance()
    {
        using var mixed = OnePod();
        var waiting = mixed.Join(Joining("pod-1"));
        Assert.Empty(PartitionsIn(mixed.Sync(waiting)));

        mixed.Join(Joining("pod-0"));

        Assert.Equal(GroupType.Classic, mixed.Group.Type);
        Assert.Equal(ErrorCode.RebalanceInProgress, mixed.Beat(waiting));
    }

    [Fact]
    public void The_session_of_the_member_runs_in_the_classic_group()
    {
        using var mixed = OnePod();
        mixed.Join(Joining("pod-0"));

        mixed.Bench.Time.Advance(29_999);
        Assert.False(mixed.Group.IsEmpty);
        mixed.Bench.Time.Advance(1);
        Assert.True(mixed.Group.IsEmpty);
    }

    [Fact]
    public void A_replacement_that_the_log_refuses_changes_nothing()
    {
        using var mixed = OnePod();
        mixed.Bench.RefuseNext(ErrorCode.NotEnoughReplicas);

        Assert.Equal(ErrorCode.CoordinatorNotAvailable, mixed.Join(Joining("pod-0")).ErrorCode);

        Assert.Equal(["m0"], Assert.IsType<ConsumerGroup>(mixed.Group).Members.Keys);
    }

    [Fact]
    public void A_policy_without_downgrades_keeps_the_group_and_its_assignor()
    {
        using var mixed = OnePod(new() { MayDowngrade = false });

        var back = mixed.Join(Joining("pod-0"));

        var group = Assert.IsType<ConsumerGroup>(mixed.Group);
        Assert.Equal("range", mixed.Bench.Shard.ConsumerProtocol.AssignorNameOf(group));
        Assert.Equal([0, 1, 2, 3], PartitionsIn(mixed.Sync(back)));
    }

    private static MixedGroup OnePod(GroupCoordinatorOptions? options = null)
    {
        var mixed = new MixedGroup(options);
        mixed.Enter("m0", "pod-0");
        mixed.Close("m0", "pod-0");
        return mixed;
    }

    private static MixedGroup TwoPods()
    {
        var mixed = new MixedGroup();
        mixed.Enter("m0", "pod-0");
        mixed.Enter("m1", "pod-1");
        mixed.Settle();
        return mixed;
    }
}
