using FastLog.Coordination.Consumer;
using FastLog.Coordination.Groups;
using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using NewTopic = FastLog.Protocol.Messages.CreateTopicsRequest.CreatableTopic;

namespace FastLog.Coordination.Streams;

/// <summary>The streams groups (KIP-1071) of one shard: answers their requests and replays their records.</summary>
/// <param name="context">The shard's groups, deadlines and configuration.</param>
public sealed class StreamsProtocol(GroupContext context)
{
    /// <summary>
    /// Applies a record that was appended or read. The first value of a group makes it, in place of a group that only
    /// has offsets; the tombstone of its epoch removes it.
    /// </summary>
    /// <param name="record">The record; nothing of it is kept.</param>
    /// <returns>Whether it was a record of a streams group.</returns>
    public bool Replay(in CoordinatorRecord record)
    {
        if (StreamsRecords.GroupIdOf(record.Key) is not { } groupId)
        {
            return false;
        }

        var group = context.Groups.Find(groupId) as StreamsGroup;
        if (group is null && record.Value is not null)
        {
            context.Groups.Put(group = new StreamsGroup(groupId, context));
        }

        group?.Apply(record);
        if (group is not null && record is { Value: null, Key: StreamsGroupMetadataKey })
        {
            group.Sessions.Close();
            context.Groups.Remove(group);
        }

        return true;
    }

    /// <summary>
    /// StreamsGroupHeartbeat: joins, stays in and leaves a group. Refuses with INVALID_REQUEST,
    /// STREAMS_INVALID_TOPOLOGY, GROUP_ID_NOT_FOUND, UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH and GROUP_MAX_SIZE_REACHED.
    /// </summary>
    /// <param name="turn">The turn.</param>
    /// <param name="origin">Who asks.</param>
    /// <param name="request">The request; nothing of it is kept.</param>
    /// <param name="reply">Takes the answer.</param>
    /// <returns>The internal topics that the group waits for. The caller creates them, and changes none.</returns>
    public IReadOnlyList<NewTopic> Heartbeat(
        Turn turn,
        RequestOrigin origin,
        StreamsGroupHeartbeatRequest request,
        Action<StreamsGroupHeartbeatResponse> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        ArgumentNullException.ThrowIfNull(request);
        var found = context.Groups.Find(request.GroupId);
        var refusal = StreamsHeartbeatRules.Check(request, out var topology) ?? CheckGroup(found, request)
            ?? Refusal.IfNoRoom(turn, context.Groups, request.GroupId, request.MemberEpoch);
        if (refusal is null)
        {
            // A new group is only tried out here. The replay of its records makes the one that stays.
            var group = found as StreamsGroup ?? new StreamsGroup(request.GroupId, context);
            if (request.MemberEpoch < 0)
            {
                Leave(turn, group, request, reply);
                return [];
            }

            var heartbeat = new StreamsHeartbeat(context, turn, group, request);
            refusal = heartbeat.Decide(origin, topology);
            if (refusal is null)
            {
                (found as ClassicGroup)?.WriteTombstones(turn);
                return heartbeat.WriteAndAnswer(reply);
            }
        }

        turn.Answer(
            reply, new StreamsGroupHeartbeatResponse { ErrorCode = refusal.Error, ErrorMessage = refusal.Message });
        return [];
    }

    /// <summary>StreamsGroupDescribe, of one group; GROUP_ID_NOT_FOUND for one that is no streams group.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="groupId">The group.</param>
    /// <param name="reply">Takes the answer.</param>
    public void Describe(Turn turn, string groupId, Action<StreamsGroupDescribeResponse.DescribedGroup> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        var found = context.Groups.Find(groupId);
        turn.Answer(
            reply,
            found is StreamsGroup group
                ? StreamsDescription.Of(group, turn.Topics)
                : new()
                {
                    GroupId = groupId,
                    ErrorCode = ErrorCode.GroupIdNotFound,
                    ErrorMessage = WhyNotFound(found, groupId),
                });
    }

    private static string WhyNotFound(Group? other, string groupId) =>
        other is null ? $"Group {groupId} not found." : $"Group {groupId} is not a streams group.";

    private static void Leave(
        Turn turn,
        StreamsGroup group,
        StreamsGroupHeartbeatRequest request,
        Action<StreamsGroupHeartbeatResponse> reply)
    {
        group.ShutdownAskedBy ??= request.ShutdownApplication ? request.MemberId : null;
        group.Remove(turn, request.MemberId, RebalanceCause.Left);
        turn.Answer(
            reply,
            new StreamsGroupHeartbeatResponse { MemberId = request.MemberId, MemberEpoch = request.MemberEpoch });
    }

    /// <summary>An application comes over from the classic protocol once all its instances have stopped.</summary>
    private Refusal? CheckGroup(Group? found, StreamsGroupHeartbeatRequest request)
    {
        var (isJoining, membersMax) = (request.MemberEpoch == 0, context.Options.StreamsMembersMax);
        return found switch
        {
            StreamsGroup group when group.State.Find(request.MemberId) is not null => null,
            StreamsGroup when !isJoining => Refusal.UnknownMember(request.MemberId, request.GroupId),
            StreamsGroup group => group.MembersCount >= membersMax ? Refusal.Full(membersMax, "streams") : null,
            null or ClassicGroup { IsEmpty: true } when isJoining => null,
            _ => new Refusal(ErrorCode.GroupIdNotFound, WhyNotFound(found, request.GroupId)),
        };
    }
}
