using FastLog.Coordination.Assignors;
using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Coordination.Consumer;

/// <summary>Groups that go from one protocol to the other while their members consume.</summary>
public sealed partial class ConsumerProtocol
{
    /// <summary>Begins a draft for the consumer group that takes a classic group's place.</summary>
    private Refusal? OpenDraftFromClassic(Turn turn, Group other, out GroupDraft? draft)
    {
        draft = null;
        if (other is not ClassicGroup classic)
        {
            return Refusal.NotConsumerGroup(other.Id);
        }

        if (!classic.IsEmpty && WhyNoUpgrade(classic) is { } reason)
        {
            return new Refusal(
                ErrorCode.GroupIdNotFound,
                $"The classic group {classic.Id} cannot become a consumer group while it has members: {reason}.");
        }

        draft = new GroupDraft(new GroupState(classic.Id));
        draft.WriteFirst(written =>
        {
            classic.WriteTombstones(written);
            written.OnAppended(appended => OnUpgraded(appended, classic));
        });
        if (!classic.IsEmpty)
        {
            Convert(turn, draft, classic);
        }

        return null;
    }

    private string? WhyNoUpgrade(ClassicGroup classic) =>
        !Context.Options.MayUpgrade ? "group.consumer.migration.policy allows no upgrade"
        : classic.Members.Count > Context.Options.ConsumerMembersMax
            ? $"it has more than {Context.Options.ConsumerMembersMax} (group.consumer.max.size)"
        : classic.WhyNotConvertible;

    /// <summary>
    /// Writes a classic group's members as members of the consumer group: the generation becomes their epoch, and they
    /// hold what their leader assigned to them. A rebalance that was under way ends; their next request tells them of
    /// the next.
    /// </summary>
    private static void Convert(Turn turn, GroupDraft draft, ClassicGroup classic)
    {
        var groupId = draft.GroupId;
        foreach (var member in classic.Members)
        {
            draft.Write(ConsumerRecords.Member(groupId, member.Id, MetadataOf(member, classic.ProtocolName)));
        }

        draft.Write(ConsumerRecords.GroupEpoch(groupId, classic.Generation));
        var assigned = classic.Members.ToDictionary(
            static member => member.Id,
            member => EmbeddedProtocol.ReadAssignment(member.Assignment, turn.Topics),
            StringComparer.Ordinal);
        foreach (var (memberId, partitions) in assigned)
        {
            draft.Write(ConsumerRecords.Target(groupId, memberId, partitions));
        }

        draft.Write(ConsumerRecords.TargetEpoch(groupId, classic.Generation));
        foreach (var (memberId, partitions) in assigned)
        {
            draft.Write(ConsumerRecords.Current(groupId, memberId, new CurrentAssignment<TopicPartitionSet>(
                classic.Generation,
                classic.Generation,
                MemberState.Stable,
                partitions,
                Assignors.TopicPartitionSet.Empty)));
        }
    }

    private static MemberMetadata MetadataOf(ClassicMember member, string? protocolName)
    {
        var subscription = EmbeddedProtocol.ReadSubscription(member.SubscriptionFor(protocolName));
        Invariant.Check(subscription is not null, "a convertible group's subscriptions can be read");
        return new MemberMetadata
        {
            InstanceId = member.InstanceId,
            RackId = subscription.RackId,
            ClientId = member.ClientId,
            ClientHost = member.ClientHost,
            TopicNames = MemberMetadata.Sort(subscription.Topics),
            RebalanceTimeoutMs = member.RebalanceTimeoutMs,
            Classic = new ClassicMembership(member.SessionTimeoutMs, member.Protocols),
        };
    }

    private void OnUpgraded(Turn turn, ClassicGroup classic)
    {
        ClassicProtocol.AnswerWaiting(turn, classic, ErrorCode.RebalanceInProgress);
        if (FindGroup(classic.Id) is { } group)
        {
            foreach (var member in group.State.Members.Values)
            {
                group.RestartSession(member, turn.NowMs);
            }
        }
    }

    /// <summary>
    /// Makes a consumer group a classic group if all members that are left follow the classic protocol. Its epoch
    /// becomes the generation.
    /// </summary>
    /// <param name="turn">The turn.</param>
    /// <param name="group">The group as it is.</param>
    /// <param name="rest">The group without those who leave or are replaced.</param>
    /// <param name="mustRebalance">Whether the members have to rejoin; else they keep what they hold.</param>
    /// <returns>The protocol of the classic group; null if the group stays a consumer group.</returns>
    private string? TryDowngrade(Turn turn, ConsumerGroup group, GroupState rest, bool mustRebalance)
    {
        var options = Context.Options;
        if (rest.Members.Count == 0 || rest.ClassicCount < rest.Members.Count
            || !options.MayDowngrade || !options.IsClassicEnabled || rest.Members.Count > options.ClassicMembersMax)
        {
            return null;
        }

        var members = rest.Members.Values.Select(member => ClassicDataOf(member, turn.Topics)).ToList();
        if (ClassicMemberProtocol.Vote([.. members.Select(static member => member.Protocols)]) is not { } protocolName)
        {
            return null;
        }

        group.WriteTombstones(turn);
        turn.Write(ClassicProtocol.DowngradeRecord(group.Id, group.GroupEpoch, turn.WallMs, members));
        turn.OnAppended(appended =>
        {
            if (Context.Groups.Find(group.Id) is not ClassicGroup classic)
            {
                return;
            }

            if (mustRebalance)
            {
                _classic.OnDowngraded(appended, classic, members);
            }
            else
            {
                ClassicProtocol.Resume(appended, classic, members);
            }
        });
        return protocolName;
    }

    private static ClassicMemberData ClassicDataOf(ConsumerMember member, IGroupTopics topics)
    {
        var classic = member.Metadata.Classic!;
        return new ClassicMemberData(
            member.Id,
            member.Metadata.InstanceId,
            member.Metadata.ClientId,
            member.Metadata.ClientHost,
            member.Metadata.RebalanceTimeoutMs,
            classic.SessionTimeoutMs,
            classic.Protocols,
            EmbeddedProtocol.WriteAssignment(member.Current.Assigned, classic, topics));
    }
}
