using FastLog.Coordination.Consumer;
using FastLog.Protocol;

namespace FastLog.Coordination.Tests.Consumer;

/// <summary>An admin client removes members of the consumer protocol with LeaveGroup.</summary>
public sealed class MemberRemovalTests : IDisposable
{
    private readonly MixedGroup _mixed = new();

    public MemberRemovalTests()
    {
        _mixed.Enter("dynamic");
        _mixed.Enter("static", "pod");
        _mixed.Settle();
    }

    private ConsumerGroup Group => Assert.IsType<ConsumerGroup>(_mixed.Group);

    public void Dispose() => _mixed.Dispose();

    [Fact]
    public void The_partitions_of_a_stopped_static_member_are_free_at_once()
    {
        _mixed.Close("static", "pod");

        Assert.Equal([ErrorCode.None], _mixed.Remove(("", "pod")));

        Assert.Equal(4, _mixed.Send(Heartbeats.Steady("dynamic", Group.Members["dynamic"].Epoch)).Assigned()!.Count);
    }

    [Fact]
    public void All_members_go_in_one_request_and_learn_of_it()
    {
        var epoch = Group.GroupEpoch;

        var errors = _mixed.Remove(("dynamic", null), ("static", "pod"), ("", "pod"));

        Assert.Equal([ErrorCode.None, ErrorCode.None, ErrorCode.None], errors);
        Assert.Equal(("Empty", epoch + 1), (Group.StateName, Group.GroupEpoch));
        Assert.Equal(ErrorCode.UnknownMemberId, _mixed.Send(Heartbeats.Steady("dynamic", epoch)).ErrorCode);
    }

    [Fact]
    public void Wrong_names_remove_nobody()
    {
        var errors = _mixed.Remove(("nobody", null), ("", "other"), ("dynamic", "pod"));

        Assert.Equal([ErrorCode.UnknownMemberId, ErrorCode.UnknownMemberId, ErrorCode.FencedInstanceId], errors);
        Assert.Equal((2, "Stable"), (Group.Members.Count, Group.StateName));
    }

    [Fact]
    public void A_group_with_only_classic_members_left_becomes_classic()
    {
        var classic = _mixed.Join(MixedGroup.Joining(null));

        _mixed.Remove(("dynamic", null), ("", "pod"));

        Assert.Equal(GroupType.Classic, _mixed.Group.Type);
        Assert.Equal(ErrorCode.RebalanceInProgress, _mixed.Beat(classic));
    }
}
