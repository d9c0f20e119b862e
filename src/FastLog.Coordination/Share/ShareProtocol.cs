using FastLog.Coordination.Consumer;
using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Share;

/// <summary>The share groups of one shard of the group coordinator: who is a member, and of which topics.</summary>
/// <param name="context">The shard's groups, deadlines and configuration.</param>
public sealed partial class ShareProtocol(GroupContext context)
{
    private const int JoinEpoch = 0;
    private const int LeaveEpoch = -1;

    // A member whose partitions are about to have their state comes back soon.
    private const int PendingIntervalMs = 200;

    /// <summary>ShareGroupHeartbeat: joins, stays in and leaves a group.</summary>
    /// <returns>Whether the share coordinators have something to do for the group.</returns>
    public bool Heartbeat(
        Turn turn, RequestOrigin origin, ShareGroupHeartbeatRequest request, Action<ShareGroupHeartbeatResponse> reply)
    {
        var response = new ShareGroupHeartbeatResponse();
        turn.Answer(reply, response);
        var group = Find(request.GroupId);
        var refusal = Check(request) ?? CheckMember(group, request)
            ?? Refusal.IfNoRoom(turn, context.Groups, request.GroupId, request.MemberEpoch);
        if (refusal is not null)
        {
            (response.ErrorCode, response.ErrorMessage) = refusal;
            return false;
        }

        response.MemberId = request.MemberId;
        if (request.MemberEpoch == LeaveEpoch)
        {
            response.MemberEpoch = LeaveEpoch;
            Remove(turn, group!, request.MemberId);
            return false;
        }

        var member = group?.Members.GetValueOrDefault(request.MemberId);
        var metadata = Update(member?.Metadata, origin, request);
        var topics = Including(turn, group, metadata.SubscribedTopicNames);
        var isPending = topics.Exists(topic => topic.IsPending);
        var records = RecordsOf(turn, request.GroupId);
        var isChanged = metadata != member?.Metadata || !topics.SequenceEqual(group!.Topics);
        response.MemberEpoch = isChanged
            ? WriteGroup(records, topics, Subscribed(group, request.MemberId).Concat(metadata.SubscribedTopicNames))
            : group!.Epoch;
        if (isChanged)
        {
            records.WriteMember(request.MemberId, metadata);
        }

        var isNews = response.MemberEpoch != member?.Epoch;
        if (isNews || request.MemberEpoch != response.MemberEpoch || request.SubscribedTopicNames is not null)
        {
            response.Assignment = AssignmentOf(ShareGroup.AssignmentOf(metadata, topics, turn.Topics));
        }

        if (isNews)
        {
            records.WriteAssignment(response, previousEpoch: request.MemberEpoch);
        }

        if (turn.Records.Count > 0)
        {
            turn.OnAppended(_ => KeepAlive(turn, request.GroupId, response, isPending));
        }
        else
        {
            KeepAlive(turn, request.GroupId, response, isPending);
        }

        return isPending;
    }

    /// <summary>ShareGroupDescribe, of one group; GROUP_ID_NOT_FOUND for one that is no share group.</summary>
    public ShareGroupDescribeResponse.DescribedGroup Describe(Turn turn, string groupId)
    {
        var described = new ShareGroupDescribeResponse.DescribedGroup { GroupId = groupId };
        if (Find(groupId) is { } group)
        {
            group.Describe(described, turn.Topics);
        }
        else
        {
            (described.ErrorCode, described.ErrorMessage) = NotFound(groupId);
        }

        return described;
    }

    internal void Remove(Turn turn, ShareGroup group, string memberId)
    {
        var records = RecordsOf(turn, group.Id);
        records.RemoveMember(memberId);
        WriteGroup(records, group.Topics, Subscribed(group, exceptId: memberId));
    }

    private static ShareGroupHeartbeatResponse.AssignmentData AssignmentOf(IEnumerable<GroupTopic> topics)
    {
        var assignment = new ShareGroupHeartbeatResponse.AssignmentData();
        foreach (var topic in topics)
        {
            var entry = assignment.TopicPartitions.Add();
            entry.TopicId = topic.Id;
            entry.Partitions.AddRange(Enumerable.Range(0, topic.PartitionsCount));
        }

        return assignment;
    }

    private static Refusal? Check(ShareGroupHeartbeatRequest request)
    {
        var reason = request switch
        {
            _ when HeartbeatRules.IsBlank(request.GroupId) => "The group id is empty.",
            _ when HeartbeatRules.IsBlank(request.MemberId) =>
                "The member id is empty: members of share groups choose their own.",
            _ when HeartbeatRules.IsBlank(request.RackId) => "The rack id is empty.",
            { MemberEpoch: < LeaveEpoch } => $"The member epoch {request.MemberEpoch} is invalid.",
            { MemberEpoch: JoinEpoch, SubscribedTopicNames: null or [] } => "A member that joins must name its topics.",
            _ => null,
        };
        return reason is null ? null : new Refusal(ErrorCode.InvalidRequest, reason);
    }

    /// <returns>The same object when the request changes nothing.</returns>
    private static ShareGroupMemberMetadataValue Update(
        ShareGroupMemberMetadataValue? before, RequestOrigin origin, ShareGroupHeartbeatRequest request)
    {
        var after = new ShareGroupMemberMetadataValue
        {
            RackId = request.RackId ?? before?.RackId,
            ClientId = origin.ClientId,
            ClientHost = origin.ClientHost,
        };
        var names = request.SubscribedTopicNames ?? before!.SubscribedTopicNames;
        after.SubscribedTopicNames.AddRange(names.Distinct().Order(StringComparer.Ordinal));
        return before is not null
            && (before.RackId, before.ClientId, before.ClientHost) == (after.RackId, after.ClientId, after.ClientHost)
            && before.SubscribedTopicNames.SequenceEqual(after.SubscribedTopicNames)
                ? before
                : after;
    }

    // An old epoch is no reason to fence a member: it has no partition for itself that it would have to give up.
    private Refusal? CheckMember(ShareGroup? group, ShareGroupHeartbeatRequest request)
    {
        if (IsOfOtherType(request.GroupId))
        {
            return NotFound(request.GroupId);
        }

        if (group is not null && group.Members.ContainsKey(request.MemberId))
        {
            return request.MemberEpoch <= group.Epoch
                ? null
                : new Refusal(
                    ErrorCode.FencedMemberEpoch,
                    $"The member epoch {request.MemberEpoch} is greater than the group's epoch. "
                    + "The member must rejoin the group.");
        }

        // Also if the group was deleted: the member joins again, whereas Kafka's GROUP_ID_NOT_FOUND would stop it.
        if (request.MemberEpoch != JoinEpoch)
        {
            return Refusal.UnknownMember(request.MemberId, request.GroupId);
        }

        var membersMax = context.Options.ShareMembersMax;
        return group?.Members.Count >= membersMax
            ? new Refusal(
                ErrorCode.GroupMaxSizeReached,
                $"The group has reached its maximum of {membersMax} members (group.share.max.size).")
            : null;
    }

    private void KeepAlive(Turn turn, string groupId, ShareGroupHeartbeatResponse response, bool isPending)
    {
        var member = Find(groupId)!.Members[response.MemberId!];
        var limits = context.Options.ShareLimitsOf(groupId);
        member.Session.Set(turn.NowMs + limits.SessionTimeoutMs);
        member.Epoch = response.MemberEpoch;
        response.HeartbeatIntervalMs =
            Math.Min(limits.HeartbeatIntervalMs, isPending ? PendingIntervalMs : int.MaxValue);
    }

    private Refusal NotFound(string groupId) => new(
        ErrorCode.GroupIdNotFound,
        IsOfOtherType(groupId) ? $"Group {groupId} is not a share group." : $"Group {groupId} not found.");

    private bool IsOfOtherType(string groupId) => context.Groups.Find(groupId) is not (null or ShareGroup);

    private ShareGroup? Find(string groupId) => context.Groups.Find(groupId) as ShareGroup;
}
