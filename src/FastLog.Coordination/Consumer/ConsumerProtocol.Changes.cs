using FastLog.Coordination.Assignors;
using FastLog.Coordination.Groups;
using FastLog.Coordination.Runtime;
using FastLog.Protocol;

namespace FastLog.Coordination.Consumer;

/// <summary>What changes a group: members that come, change and go, and topics that do.</summary>
public sealed partial class ConsumerProtocol
{
    /// <summary>Begins a draft for a group that is no consumer group yet; refuses if it may not become one.</summary>
    private Refusal? OpenDraft(Turn turn, string groupId, bool mayCreate, out GroupDraft? draft)
    {
        draft = null;
        var other = Context.Groups.Find(groupId);
        if (other is not null)
        {
            return mayCreate ? OpenDraftFromClassic(turn, other, out draft) : Refusal.NotConsumerGroup(groupId);
        }

        draft = mayCreate ? new GroupDraft(new GroupState(groupId)) : null;
        return mayCreate ? null : new Refusal(ErrorCode.GroupIdNotFound, $"Consumer group {groupId} not found.");
    }

    /// <summary>
    /// Whether the topics of this group have changed. If they have not, that is remembered, so that the next
    /// heartbeats need not find out again.
    /// </summary>
    private static bool TopicsChanged(Turn turn, ConsumerGroup group)
    {
        if (!group.MustResolveSubscriptions(turn))
        {
            return false;
        }

        group.State.Scans.GoOn(group.State, turn);
        if (SubscriptionResolver.IsOutdated(group.State, turn))
        {
            return true;
        }

        group.OnSubscriptionsResolved(turn, group.State.Scans);
        return false;
    }

    /// <summary>Writes a member's metadata, and a new target assignment if that or the topics call for one.</summary>
    private void UpdateMember(
        Turn turn, GroupDraft draft, string memberId, MemberMetadata metadata, bool needsEpoch = false)
    {
        var before = draft.State.Find(memberId);
        if (before is null || !before.Metadata.Equals(metadata))
        {
            draft.Write(ConsumerRecords.Member(draft.GroupId, memberId, metadata));
        }

        var isDue = needsEpoch || before is null || !before.Metadata.SubscribesLike(metadata)
            || before.Metadata.ServerAssignor != metadata.ServerAssignor
            || (before.Metadata.RackId ?? "") != (metadata.RackId ?? "");
        if (isDue)
        {
            draft.State.Scans.Outdate();
        }

        draft.State.Scans.GoOn(draft.State, turn);
        var epoch = draft.State.GroupEpoch;
        MoveEpoch(SubscriptionResolver.WriteNewMatches(draft) || isDue, turn, draft);
        if (draft.State.GroupEpoch > epoch)
        {
            var cause = before is null ? RebalanceCause.Joined
                : needsEpoch ? RebalanceCause.Rejoined
                : RebalanceCause.MemberChanged;
            var rebalance = isDue
                ? new Rebalance(cause, memberId, metadata.ClientId, metadata.ClientHost)
                : new Rebalance(RebalanceCause.TopicsChanged);
            draft.WriteFirst(committing => rebalance.NoteWhenAppended(committing, Context, draft.GroupId));
        }

        if (draft.State.GroupEpoch > draft.State.AssignmentEpoch)
        {
            TargetAssignment.Update(draft, _assignors, turn.Topics);
        }
    }

    /// <summary>
    /// Resolves the group's subscriptions, and moves its epoch by one if that is due or its topics have changed.
    /// </summary>
    private void MoveEpoch(bool isDue, Turn turn, GroupDraft draft)
    {
        var moves = SubscriptionResolver.Update(draft, turn) || isDue;

        // The hash also covers the racks of replicas, which matter only to members that have a rack.
        var hash = SubscriptionResolver.HashOf(draft.State, turn);
        moves |= hash != draft.State.TopicsHash
            && draft.State.TopicsHash != MetadataHash.None
            && draft.State.Members.Values.Any(member => !string.IsNullOrEmpty(member.Metadata.RackId));
        if (moves || hash != draft.State.TopicsHash)
        {
            draft.Write(ConsumerRecords.GroupEpoch(draft.GroupId, draft.State.GroupEpoch + (moves ? 1 : 0), hash));
        }

        turn.OnAppended(appended => FindGroup(draft.GroupId)?.OnSubscriptionsResolved(appended, draft.State.Scans));
    }

    /// <summary>A static member comes back, under another id as a rule, and gets all that it had.</summary>
    private static void TakeOver(GroupDraft draft, ConsumerMember old, string memberId)
    {
        var target = draft.State.TargetOf(old.Id);
        foreach (var record in GroupTombstones.Of(draft.GroupId, old.Id))
        {
            draft.Write(record);
        }

        draft.Write(ConsumerRecords.Member(draft.GroupId, memberId, old.Metadata));
        draft.Write(ConsumerRecords.Target(draft.GroupId, memberId, target ?? TopicPartitionSet.Empty));
        var none = CurrentAssignment<TopicPartitionSet>.None;
        draft.Write(ConsumerRecords.Current(
            draft.GroupId, memberId, none with { PreviousMemberEpoch = 0, Assigned = old.Current.Assigned }));
    }

    /// <summary>
    /// Removes members. The target assignment of those who stay is computed at the next heartbeat, since more may
    /// leave until then. If only classic members stay, the group may become a classic one.
    /// </summary>
    private void Remove(Turn turn, ConsumerGroup group, IReadOnlyCollection<string> memberIds, Rebalance why)
    {
        var draft = new GroupDraft(group.State.Clone());
        foreach (var memberId in memberIds)
        {
            var metadata = group.State.Find(memberId)?.Metadata;
            (why with { MemberId = memberId, ClientId = metadata?.ClientId, ClientHost = metadata?.ClientHost })
                .NoteWhenAppended(turn, Context, group.Id);
            foreach (var record in GroupTombstones.Of(draft.GroupId, memberId))
            {
                draft.Write(record);
            }
        }

        if (TryDowngrade(turn, group, draft.State, mustRebalance: true) is not null)
        {
            return;
        }

        // New matches wait for the next heartbeat. If the log refuses them as too large, members must still go.
        MoveEpoch(isDue: true, turn, draft);
        draft.Commit(turn);
    }
}
