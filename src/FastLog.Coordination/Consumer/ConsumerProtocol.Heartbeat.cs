using FastLog.Coordination.Assignors;
using FastLog.Coordination.Regexes;
using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Coordination.Consumer;

/// <summary>A heartbeat of a member that joins or stays.</summary>
public sealed partial class ConsumerProtocol
{
    private Refusal? JoinOrStay(
        Turn turn,
        RequestOrigin origin,
        ConsumerGroupHeartbeatRequest request,
        Action<ConsumerGroupHeartbeatResponse> reply)
    {
        var group = FindGroup(request.GroupId);
        GroupDraft? draft = null;
        if (group is null && OpenDraft(turn, request.GroupId, request.MemberEpoch == 0, out draft) is { } closed)
        {
            return closed;
        }

        var state = draft?.State ?? group!.State;
        state.MayDescribe = origin.MayDescribe;
        var memberId = request.MemberId.Length == 0 ? UuidText.Format(Context.NewId()) : request.MemberId;
        var owned = StoredPartitions.Read(request.TopicPartitions);
        if (Identify(state, request, memberId, owned, out var identity) is { } unidentified)
        {
            return unidentified;
        }

        var known = identity.Known;
        var metadata = MergeMetadata(known?.Metadata ?? MemberMetadata.None, origin, request);
        var refused = known is null && state.Members.Count >= Context.Options.ConsumerMembersMax
            ? Refusal.Full(Context.Options.ConsumerMembersMax)
            : CheckRegex(metadata, known?.Metadata);
        if (refused is not null)
        {
            return refused;
        }

        // Most heartbeats say nothing new. For them the group is not copied, and only the member's next step is looked
        // for.
        var needsEpoch = identity.Standing == Standing.Rejoining
            && Reconciliation<TopicPartitionSet>.NeedsEpochToRejoin(known!.Current, state.GroupEpoch);
        if (draft is not null || known is null || identity.Standing == Standing.Returning || needsEpoch
            || !metadata.Equals(known.Metadata) || state.GroupEpoch > state.AssignmentEpoch || TopicsChanged(turn, group!))
        {
            draft ??= new GroupDraft(state.Clone());
            if (identity.Standing == Standing.Returning)
            {
                TakeOver(draft, known!, memberId);
            }

            UpdateMember(turn, draft, memberId, metadata, needsEpoch);
            state = draft.State;
        }

        var member = state.Find(memberId)!;
        var step = identity.Standing == Standing.Previous
            ? new ReconciledMember(member, IsTold: true)
            : Reconcile(turn, state, member, group, ref draft, owned, identity.Standing);
        WriteAndAnswer(turn, request, group, draft, member, step, identity, reply);
        return null;
    }

    private void WriteAndAnswer(
        Turn turn,
        ConsumerGroupHeartbeatRequest request,
        ConsumerGroup? group,
        GroupDraft? draft,
        ConsumerMember before,
        ReconciledMember step,
        Identity identity,
        Action<ConsumerGroupHeartbeatResponse> reply)
    {
        draft?.Commit(turn);
        if (draft is not null)
        {
            RestartSessionWhenAppended(turn, request.GroupId, before.Id);
        }
        else if (ReferenceEquals(before.Current, step.Member.Current))
        {
            group!.RestartSession(before, turn.NowMs);
        }

        var isToldAll = step.IsTold || HeartbeatRules.IsFull(request)
            || !step.Member.Current.Assigned.Equals(before.Current.Assigned);
        turn.Answer(reply, new ConsumerGroupHeartbeatResponse
        {
            MemberId = before.Id,
            MemberEpoch = step.Member.Epoch,
            HeartbeatIntervalMs = LimitsOf(request.GroupId).HeartbeatIntervalMs,
            Assignment = isToldAll ? StoredPartitions.ToAnswer(step.Member.Current.Assigned) : null,
        });
    }

    private ReconciledMember Reconcile(
        Turn turn,
        GroupState state,
        ConsumerMember member,
        ConsumerGroup? group,
        ref GroupDraft? draft,
        TopicPartitionSet? owned,
        Standing standing)
    {
        var reconciliation = new Reconciliation<TopicPartitionSet>(
            state.AssignmentEpoch,
            state.TargetOf(member.Id) ?? TopicPartitionSet.Empty,
            owned,
            IsOwnedFinal: standing == Standing.Returning);
        if (group is not null && standing == Standing.Current && reconciliation.RevokesUnknown(member.Current)
            && group.SessionOf(member.Id).TryRetell(state.AssignmentEpoch))
        {
            return new ReconciledMember(member, IsTold: true);
        }

        var next = standing == Standing.Rejoining
            ? reconciliation.Rejoin(member.Current, state.Holders)
            : reconciliation.Next(member.Current, state.Holders);
        if (ReferenceEquals(next, member.Current))
        {
            return new ReconciledMember(member, IsTold: false);
        }

        // A member that rejoins has dropped its partitions, and reads on from the offsets that are committed now.
        var heldSince = standing == Standing.Rejoining ? AssignmentEpochs.None : member.HeldSince;
        var record = ConsumerRecords.Current(state.GroupId, member.Id, next, heldSince);
        if (draft is not null)
        {
            draft.Write(record);
        }
        else
        {
            turn.Write(record);
            RestartSessionWhenAppended(turn, state.GroupId, member.Id);
        }

        return new ReconciledMember(member with { Current = next }, IsTold: false);
    }

    /// <summary>The member's session starts anew when what was decided for the member is in the log.</summary>
    private void RestartSessionWhenAppended(Turn turn, string groupId, string memberId) => turn.OnAppended(appended =>
    {
        if (FindGroup(groupId) is { } group && group.State.Find(memberId) is { } member)
        {
            group.RestartSession(member, appended.NowMs);
        }
    });

    private static Refusal? CheckRegex(MemberMetadata metadata, MemberMetadata? before)
    {
        if (!metadata.HasRegex || metadata.TopicRegex == before?.TopicRegex)
        {
            return null;
        }

        var regex = metadata.TopicRegex!;
        return TopicPattern.TryParse(regex, out _, out var reason)
            ? null
            : new Refusal(
                ErrorCode.InvalidRegularExpression,
                $"SubscribedTopicRegex `{RegexScans.Shown(regex)}` is not a valid regular expression: {reason}.");
    }

    /// <summary>
    /// The known metadata with what the request changes of it; the very same object if that is nothing.
    /// </summary>
    private static MemberMetadata MergeMetadata(
        MemberMetadata before, RequestOrigin origin, ConsumerGroupHeartbeatRequest request)
    {
        var names = before.TopicNames;
        if (request.SubscribedTopicNames is { } told && !told.AsSpan().SequenceEqual(names.AsSpan()))
        {
            names = MemberMetadata.Sort(told);
        }

        return request is
        {
            InstanceId: null, RackId: null, RebalanceTimeoutMs: -1, SubscribedTopicRegex: null, ServerAssignor: null,
        }
            && names == before.TopicNames && before.Classic is null
            && before.ClientId == origin.ClientId && before.ClientHost == origin.ClientHost
            ? before
            : before with
            {
                InstanceId = request.InstanceId ?? before.InstanceId,
                RackId = request.RackId ?? before.RackId,
                ClientId = origin.ClientId,
                ClientHost = origin.ClientHost,
                TopicNames = names,
                TopicRegex = request.SubscribedTopicRegex ?? before.TopicRegex,
                RebalanceTimeoutMs = request.RebalanceTimeoutMs == -1 ? before.RebalanceTimeoutMs : request.RebalanceTimeoutMs,
                ServerAssignor = request.ServerAssignor ?? before.ServerAssignor,
                Classic = null,
            };
    }

    /// <summary>A member after a step of its reconciliation.</summary>
    /// <param name="Member">The member.</param>
    /// <param name="IsTold">Whether the answer tells it its assignment even though that has not changed.</param>
    private readonly record struct ReconciledMember(ConsumerMember Member, bool IsTold);
}
