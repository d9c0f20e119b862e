using FastLog.Coordination.Assignors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Consumer;

/// <summary>Who a heartbeat comes from, and whether it may come.</summary>
public sealed partial class ConsumerProtocol
{
    /// <summary>How a member's epoch stands to the one it sends.</summary>
    private enum Standing
    {
        /// <summary>It is the same, or the member is new.</summary>
        Current,

        /// <summary>It is the one before: the answer with the new one was lost, and is given again.</summary>
        Previous,

        /// <summary>It has none, though the group knows it: it was fenced, has dropped everything and begins anew.</summary>
        Rejoining,

        /// <summary>It has none, and is a static member that was away or followed the classic protocol.</summary>
        Returning,
    }

    private static Refusal? Identify(
        GroupState group,
        ConsumerGroupHeartbeatRequest request,
        string memberId,
        TopicPartitionSet? owned,
        out Identity identity)
    {
        identity = default;
        var known = group.Find(memberId);
        if (request.InstanceId is { } instanceId)
        {
            var owner = group.FindStatic(instanceId);
            if (CheckInstance(request, memberId, instanceId, owner) is { } refusal)
            {
                return refusal;
            }

            known = owner ?? known;
        }

        if (known is null)
        {
            return request.MemberEpoch == 0 ? null : Refusal.UnknownMember(memberId, group.GroupId);
        }

        if (request.MemberEpoch == 0)
        {
            // An instance id that is still with another member was checked to be free for this one.
            var isReturning = known.Epoch == ConsumerMember.AwayEpoch || known.Id != memberId;
            identity = new Identity(known, isReturning ? Standing.Returning : Standing.Rejoining);
            return null;
        }

        return CheckEpoch(known, request.MemberEpoch, owned, out identity);
    }

    private static Refusal? CheckInstance(
        ConsumerGroupHeartbeatRequest request, string memberId, string instanceId, ConsumerMember? owner)
    {
        if (request.MemberEpoch == 0)
        {
            return owner is null or { Epoch: ConsumerMember.AwayEpoch } or { IsClassic: true } || owner.Id == memberId
                ? null
                : new Refusal(
                    ErrorCode.UnreleasedInstanceId,
                    $"Static member {memberId} with instance id {instanceId} cannot join the group {request.GroupId} "
                    + $"because the instance id is owned by {owner.Id} member.");
        }

        return owner is null ? Refusal.UnknownInstance(instanceId)
            : owner.Id != memberId ? Refusal.FencedInstance(memberId, instanceId, owner.Id)
            : null;
    }

    /// <summary>
    /// A member that stays may come with its epoch, or, when it says what it owns and that is no more than it may still
    /// have, with the one before. With any other it has missed something for good and has to begin anew.
    /// </summary>
    private static Refusal? CheckEpoch(ConsumerMember member, int epoch, TopicPartitionSet? owned, out Identity identity)
    {
        identity = new Identity(member, epoch == member.Epoch ? Standing.Current : Standing.Previous);
        return epoch == member.Epoch || member.Current.IsOneAnswerBehind(epoch, owned)
            ? null
            : Refusal.FencedEpoch("consumer", epoch, member.Epoch);
    }

    /// <summary>Who a heartbeat comes from.</summary>
    /// <param name="Known">The member; null for a new one. One that returns still has its old id here.</param>
    /// <param name="Standing">How its epoch stands.</param>
    private readonly record struct Identity(ConsumerMember? Known, Standing Standing);
}
