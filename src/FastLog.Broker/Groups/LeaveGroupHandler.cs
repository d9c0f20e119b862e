using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Groups;

/// <summary>LeaveGroup: members leave or are removed at once, instead of when their sessions end.</summary>
internal sealed class LeaveGroupHandler(GroupCoordinator groups)
    : GroupRequestHandler<LeaveGroupRequest, LeaveGroupResponse>(groups)
{
    protected override string GroupOf(LeaveGroupRequest request) => request.GroupId;

    protected override void Decide(
        GroupShard shard, Turn turn, RequestOrigin origin, LeaveGroupRequest request, Action<LeaveGroupResponse> reply) =>
        shard.LeaveGroup(turn, origin, request, reply);
}
