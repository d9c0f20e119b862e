using FastLog.Coordination.Runtime;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Share;

/// <content>Writes and replays a group's records, and moves it between FastLog's own records and Kafka's.</content>
public sealed partial class ShareProtocol
{
    /// <summary>Has a group migrated if its records are not those that <c>share.version</c> asks for now.</summary>
    public void FollowShareVersion(Turn turn, string groupId)
    {
        // A deadline, because that is repeated until the log takes its records.
        if (Find(groupId) is { } group && IsToMigrate(group, context.Options.UsesKafkaShareRecords()))
        {
            group.Migration.Set(turn.NowMs);
        }
    }

    /// <summary>Deletes a group's records and writes them anew. That is one batch, so no crash cuts it.</summary>
    internal void Migrate(Turn turn, string groupId)
    {
        var isKafkas = context.Options.UsesKafkaShareRecords();
        if (Find(groupId) is not { } group || !IsToMigrate(group, isKafkas))
        {
            return;
        }

        ShareGroupRecords.WriteTombstones(turn, group);
        var records = new ShareGroupRecords(turn, groupId, isKafkas);
        records.WriteGroup(group.Epoch + 1, _stateEpoch, group.Topics, areTopicsNew: true, Subscribed(group));
        foreach (var (memberId, member) in group.Members)
        {
            records.WriteMember(memberId, member.Metadata);
        }

        turn.OnAppended(_ => Find(groupId)!.OnLoaded(turn));
    }

    internal void Replay(in CoordinatorRecord record)
    {
        switch (record.Key, record.Value)
        {
            case (StoredShareGroupKey key, StoredShareGroupValue value):
                var stored = Keep(key.GroupId, ShareRecordKinds.Own);
                (stored.Epoch, stored.Topics) = (value.Epoch, ShareGroupRecords.TopicsOf(value));
                _stateEpoch = Math.Max(_stateEpoch, value.StateEpoch);
                break;
            case (ShareGroupMetadataKey key, ShareGroupMetadataValue value):
                ReplayEpoch(key.GroupId, value.Epoch);
                break;
            case (ShareGroupMetadataKey key, ShareGroupEpochValue value):
                ReplayEpoch(key.GroupId, value.Epoch);
                break;
            case (ShareGroupStatePartitionMetadataKey key, ShareGroupStatePartitionMetadataValue value):
                var group = Keep(key.GroupId, ShareRecordKinds.Kafka | ShareRecordKinds.KafkaTopics);
                group.Topics = ShareGroupRecords.TopicsOf(value, group.Epoch);
                break;
            case (StoredShareMemberKey key, var value):
                ReplayMember(key.GroupId, key.MemberId, (ShareGroupMemberMetadataValue?)value, ShareRecordKinds.Own);
                break;
            case (ShareGroupMemberMetadataKey key, var value):
                ReplayMember(key.GroupId, key.MemberId, (ShareGroupMemberMetadataValue?)value, ShareRecordKinds.Kafka);
                break;
            case (StoredShareGroupKey key, null):
                Forget(key.GroupId);
                break;
            case (ShareGroupMetadataKey key, null):
                Forget(key.GroupId);
                break;
            default:
                // Assignments follow from members and topics here. Their records are kept for Kafka's coordinators.
                break;
        }
    }

    private static bool IsToMigrate(ShareGroup group, bool isKafkas) =>
        group.Stored.HasFlag(isKafkas ? ShareRecordKinds.Own : ShareRecordKinds.Kafka);

    private ShareGroupRecords RecordsOf(Turn turn, string groupId) =>
        new(turn, groupId, Find(groupId)?.IsInKafkaRecords ?? context.Options.UsesKafkaShareRecords());

    private static IEnumerable<string> Subscribed(ShareGroup? group, string? exceptId = null) =>
        group?.Members.Where(member => member.Key != exceptId)
            .SelectMany(member => member.Value.Metadata.SubscribedTopicNames) ?? [];

    /// <param name="records">Where to write.</param>
    /// <param name="topics">The topics that the group has state for.</param>
    /// <param name="subscribed">Those that its members subscribe to after this change; null when they stay.</param>
    /// <returns>The group's new epoch.</returns>
    private int WriteGroup(
        ShareGroupRecords records, IReadOnlyList<ShareTopic> topics, IEnumerable<string>? subscribed = null)
    {
        var group = Find(records.GroupId);
        var areTopicsNew = group is null || !topics.SequenceEqual(group.Topics);
        var epoch = (group?.Epoch ?? 0) + 1;
        return records.WriteGroup(epoch, _stateEpoch, topics, areTopicsNew, subscribed ?? Subscribed(group));
    }

    // In Kafka's records, the group's epoch is its state epoch too.
    private void ReplayEpoch(string groupId, int epoch)
    {
        Keep(groupId, ShareRecordKinds.Kafka).Epoch = epoch;
        _stateEpoch = Math.Max(_stateEpoch, epoch);
    }

    private void ReplayMember(
        string groupId, string memberId, ShareGroupMemberMetadataValue? value, ShareRecordKinds kinds) =>
        (value is null ? Find(groupId) : Keep(groupId, kinds))?.Apply(memberId, value);

    private ShareGroup Keep(string groupId, ShareRecordKinds kinds)
    {
        var group = Find(groupId) ?? new ShareGroup(groupId, this, context);
        group.Stored |= kinds;
        context.Groups.Put(group);
        return group;
    }

    private void Forget(string groupId)
    {
        if (Find(groupId) is { } group)
        {
            group.ClearDeadlines();
            context.Groups.Remove(group);
        }
    }
}
