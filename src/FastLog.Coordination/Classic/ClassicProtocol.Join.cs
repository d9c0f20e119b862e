using FastLog.Coordination.Groups;
using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination;

/// <summary>JoinGroup of members without a name.</summary>
public sealed partial class ClassicProtocol
{
    /// <summary>
    /// JoinGroup: a place in the next generation. Answered when that has begun, or at once with an error or with the
    /// present generation: INVALID_GROUP_ID, INVALID_SESSION_TIMEOUT, GROUP_MAX_SIZE_REACHED, INCONSISTENT_GROUP_PROTOCOL,
    /// MEMBER_ID_REQUIRED with the id to use (KIP-394), UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID (KIP-345).
    /// </summary>
    /// <param name="turn">The turn.</param>
    /// <param name="origin">Who asks.</param>
    /// <param name="request">The request; what its byte fields refer to must stay as it is.</param>
    /// <param name="reply">Takes the answer.</param>
    public void Join(Turn turn, RequestOrigin origin, JoinGroupRequest request, Action<JoinGroupResponse> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        ArgumentNullException.ThrowIfNull(request);
        var join = new Joining(turn, origin, request, reply);
        if (request.GroupId.Length == 0)
        {
            join.Refuse(ErrorCode.InvalidGroupId, request.MemberId);
            return;
        }

        if (request.SessionTimeoutMs < context.Options.ClassicSessionTimeoutMsMin
            || request.SessionTimeoutMs > context.Options.ClassicSessionTimeoutMsMax)
        {
            join.Refuse(ErrorCode.InvalidSessionTimeout, request.MemberId);
            return;
        }

        var found = context.Groups.Find(request.GroupId);
        if (found is ClassicGroup group)
        {
            Join(group, join);
        }
        else if (found is { IsEmpty: false } or { Type: GroupType.Share })
        {
            join.Refuse(ErrorCode.InconsistentGroupProtocol, request.MemberId);
        }
        else if (request.MemberId.Length > 0)
        {
            join.Refuse(ErrorCode.UnknownMemberId, request.MemberId);
        }
        else if (request.ProtocolType.Length == 0 || join.Protocols.Length == 0)
        {
            join.Refuse(ErrorCode.InconsistentGroupProtocol, "");
        }
        else if (!context.Groups.HasRoomFor(turn, request.GroupId))
        {
            join.Refuse(LogErrors.NoRoom, "");
        }
        else
        {
            JoinNewGroup(found, join);
        }
    }

    /// <summary>Makes the group. It replaces an empty group of the other kind if there is one.</summary>
    private void JoinNewGroup(Group? replaced, Joining join)
    {
        var turn = join.Turn;
        replaced?.WriteTombstones(turn);
        var group = new ClassicGroup(join.Request.GroupId, this, turn.WallMs);
        context.Groups.Put(group);
        turn.WriteApplied(StoredClassicGroup.New(group.Id, turn.WallMs));
        turn.OnRefused((refusal, error) =>
        {
            // This answers members that wait; a client that only got a member id was answered in the refused turn.
            foreach (var member in group.Members)
            {
                AnswerJoin(refusal, group, member, error, "");
            }

            group.Retire();
            context.Groups.Remove(group);
            if (replaced is not null)
            {
                context.Groups.Put(replaced);
            }
        });
        JoinAsNew(group, join);
    }

    private void Join(ClassicGroup group, Joining join)
    {
        var memberId = join.Request.MemberId;
        if (!HasRoomFor(group, memberId))
        {
            RemoveSurplus(group, join.Turn, memberId);
            join.Refuse(ErrorCode.GroupMaxSizeReached, "");
        }
        else if (group.State == ClassicGroupState.Dead)
        {
            join.Refuse(ErrorCode.CoordinatorNotAvailable, memberId);
        }
        else if (!group.IsCompatibleWith(join.Request.ProtocolType, join.Protocols))
        {
            join.Refuse(ErrorCode.InconsistentGroupProtocol, memberId);
        }
        else if (memberId.Length == 0)
        {
            JoinAsNew(group, join);
        }
        else if (group.IsPending(memberId))
        {
            JoinAsPending(group, join);
        }
        else
        {
            Rejoin(group, join);
        }
    }

    private void JoinAsNew(ClassicGroup group, Joining join)
    {
        var request = join.Request;
        var memberId = $"{request.GroupInstanceId ?? join.Origin.ClientId}-{context.NewId()}";
        if (request.GroupInstanceId is { } instanceId)
        {
            if (group.FindStaticMemberId(instanceId) is { } oldMemberId)
            {
                TakeStaticPlace(group, join, group.FindMember(oldMemberId)!, memberId);
            }
            else
            {
                AddAndRebalance(group, join, memberId);
            }
        }
        else if (join.Origin.ApiVersion < 4)
        {
            AddAndRebalance(group, join, memberId);
        }
        else
        {
            // A client that gives up before it knows its id leaves no member behind that others would wait for.
            var expiry = new Deadline(context.Deadlines, turn => OnPendingEnd(turn, group, memberId));
            expiry.Set(join.Turn.NowMs + request.SessionTimeoutMs);
            group.AddPending(memberId, expiry);
            join.Refuse(ErrorCode.MemberIdRequired, memberId);
        }
    }

    private void JoinAsPending(ClassicGroup group, Joining join)
    {
        if (join.Request.GroupInstanceId is not null)
        {
            // Static members get no id in advance, so this one was not promised to it.
            join.Refuse(ErrorCode.UnknownMemberId, join.Request.MemberId);
            return;
        }

        AddAndRebalance(group, join, join.Request.MemberId);
    }

    private void Rejoin(ClassicGroup group, Joining join)
    {
        var memberId = join.Request.MemberId;
        var error = group.CheckMember(memberId, join.Request.GroupInstanceId);
        if (error != ErrorCode.None)
        {
            join.Refuse(error, memberId);
            return;
        }

        var member = group.FindMember(memberId)!;
        var isUnchanged = ClassicMemberProtocol.AreSame(member.Protocols, join.Protocols);
        var answersAtOnce = group.State switch
        {
            // The member asks again since it did not get the answer to its first request.
            ClassicGroupState.CompletingRebalance => isUnchanged,

            // The leader asks for a rebalance when partitions were added, for example, which its metadata does not show.
            ClassicGroupState.Stable => isUnchanged && group.LeaderId != memberId,
            _ => false,
        };
        if (answersAtOnce)
        {
            join.Turn.Answer(join.Reply, ForVersion(group.JoinedAnswer(member), join.Origin.ApiVersion));
            return;
        }

        // During a rebalance all members rejoin, and none of them is its cause.
        if (group.State != ClassicGroupState.PreparingRebalance)
        {
            group.Rebalances.Note(join.Turn.WallMs, Rebalance.Of(RebalanceCause.Rejoined, member, join.Request.Reason));
        }

        UpdateAndPark(group, join, member);
        RebalanceOrCompleteJoin(join.Turn, group);
    }

    private void AddAndRebalance(ClassicGroup group, Joining join, string memberId)
    {
        var request = join.Request;
        var member = new ClassicMember(new ClassicMemberData(
            memberId,
            request.GroupInstanceId,
            join.Origin.ClientId,
            join.Origin.ClientHost,
            request.RebalanceTimeoutMs,
            request.SessionTimeoutMs,
            join.Protocols,
            default))
        {
            IsNew = true,
            Join = join.ToWaiting(),
        };
        if (group.State == ClassicGroupState.PreparingRebalance && group.PreviousState == ClassicGroupState.Empty)
        {
            group.HasNewMember = true;
        }

        group.AddMember(request.ProtocolType, member);
        member.Session!.Set(join.Turn.NowMs + NewMemberJoinTimeoutMs);
        group.Rebalances.Note(join.Turn.WallMs, Rebalance.Of(RebalanceCause.Joined, member, request.Reason));
        RebalanceOrCompleteJoin(join.Turn, group);
    }

    private static void UpdateAndPark(ClassicGroup group, Joining join, ClassicMember member)
    {
        // A client that asks again, on a new connection for example, wants its latest request answered. The previous
        // request is answered too, so that it does not wait for ever.
        AnswerJoin(join.Turn, group, member, ErrorCode.RebalanceInProgress, member.Id);
        group.Update(member, join.Protocols, join.Request.RebalanceTimeoutMs, join.Request.SessionTimeoutMs);
        group.ParkJoin(member, join.ToWaiting());
    }

    /// <summary>
    /// While a rebalance is prepared, only members that have joined count. So a group that has become too large,
    /// because the configuration has changed, loses the members that join last.
    /// </summary>
    private bool HasRoomFor(ClassicGroup group, string memberId) => group.State switch
    {
        ClassicGroupState.PreparingRebalance =>
            group.FindMember(memberId) is { Join: not null }
            || group.JoinsWaitingCount < context.Options.ClassicMembersMax,
        ClassicGroupState.CompletingRebalance or ClassicGroupState.Stable =>
            group.FindMember(memberId) is not null || group.Members.Count < context.Options.ClassicMembersMax,
        _ => true,
    };

    private static void RemoveSurplus(ClassicGroup group, Turn turn, string memberId)
    {
        if (memberId.Length > 0)
        {
            group.Remove(memberId);
            CompleteJoinIfAllAreHere(turn, group);
        }
    }

    /// <summary>A JoinGroup that is being decided on.</summary>
    private sealed class Joining(
        Turn turn, RequestOrigin origin, JoinGroupRequest request, Action<JoinGroupResponse> reply)
    {
        public Turn Turn { get; } = turn;

        public RequestOrigin Origin { get; } = origin;

        public JoinGroupRequest Request { get; } = request;

        public Action<JoinGroupResponse> Reply { get; } = reply;

        public ClassicMemberProtocol[] Protocols { get; } = ClassicMemberProtocol.Distinct(
            request.Protocols.Select(static protocol => new ClassicMemberProtocol(protocol.Name, protocol.Metadata)));

        public void Refuse(ErrorCode error, string memberId) =>
            Turn.Answer(Reply, RefusedJoin(error, memberId, Origin.ApiVersion));

        public Waiting<JoinGroupResponse> ToWaiting() => new(Reply, Origin.ApiVersion);
    }
}
