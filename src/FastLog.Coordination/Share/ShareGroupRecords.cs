using FastLog.Coordination.Groups;
using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Share;

/// <summary>Kinds of records of a share group in <c>__consumer_offsets</c>.</summary>
[Flags]
internal enum ShareRecordKinds
{
    None = 0,

    /// <summary>FastLog's own, which Kafka 4.0 skips.</summary>
    Own = 1,

    /// <summary>Kafka's.</summary>
    Kafka = 2,

    /// <summary>Kafka's record of the topics. Kafka 4.0 wrote none, and cannot read its tombstone.</summary>
    KafkaTopics = 4,
}

/// <summary>Writes one share group's records: those of Kafka 4.2, or FastLog's own below share.version 1.</summary>
/// <param name="Turn">Takes them.</param>
/// <param name="GroupId">The group.</param>
/// <param name="IsKafkas">Whether they are Kafka's.</param>
internal readonly record struct ShareGroupRecords(Turn Turn, string GroupId, bool IsKafkas)
{
    public static (IMessage Key, IMessage Value)? NewMessages(short keyVersion) => keyVersion switch
    {
        10 => (new ShareGroupMemberMetadataKey(), new ShareGroupMemberMetadataValue()),
        11 => (new ShareGroupMetadataKey(), new ShareGroupEpochValue()),
        12 => (new ShareGroupTargetAssignmentMetadataKey(), new ShareGroupTargetAssignmentMetadataValue()),
        13 => (new ShareGroupTargetAssignmentMemberKey(), new ShareGroupTargetAssignmentMemberValue()),
        14 => (new ShareGroupCurrentMemberAssignmentKey(), new ShareGroupCurrentMemberAssignmentValue()),
        15 => (new ShareGroupStatePartitionMetadataKey(), new ShareGroupStatePartitionMetadataValue()),
        20000 => (new StoredShareGroupKey(), new StoredShareGroupValue()),
        20001 => (new StoredShareMemberKey(), new ShareGroupMemberMetadataValue()),
        _ => null,
    };

    public static bool IsKey(IMessage key) => key.Versions.Highest is (>= 10 and <= 15) or 20000 or 20001;

    public static ShareTopic[] TopicsOf(StoredShareGroupValue value) =>
    [
        .. value.Topics.Select(
            t => new ShareTopic(t.TopicId, t.StateEpoch, t.PartitionsCount, t.InitializedCount, t.IsDeleting)),
    ];

    /// <summary>Kafka may have state for any partitions of a topic. Those behind a gap count as pending.</summary>
    public static ShareTopic[] TopicsOf(ShareGroupStatePartitionMetadataValue value, int groupEpoch)
    {
        var topics = value.DeletingTopics.ToDictionary(
            topic => topic.TopicId, topic => new ShareTopic(topic.TopicId, groupEpoch, 0, 0, IsDeleting: true));
        var initialized = value.InitializedTopics.ToDictionary(t => t.TopicId, t => t.Partitions.ToHashSet());
        foreach (var topic in value.InitializedTopics.Concat(value.InitializingTopics).GroupBy(t => t.TopicId))
        {
            var count = topic.SelectMany(part => part.Partitions).DefaultIfEmpty(-1).Max() + 1;
            var ready = Enumerable.Range(0, count).TakeWhile(initialized.GetValueOrDefault(topic.Key, []).Contains);
            topics[topic.Key] = new ShareTopic(topic.Key, groupEpoch, count, ready.Count(), IsDeleting: false);
        }

        return [.. topics.Values];
    }

    /// <summary>Deletes all records of a group, in the order that Kafka insists on when it loads them.</summary>
    public static void WriteTombstones(Turn turn, ShareGroup group)
    {
        if (group.Stored.HasFlag(ShareRecordKinds.Own))
        {
            var own = new ShareGroupRecords(turn, group.Id, IsKafkas: false);
            own.RemoveMembers(group);
            own.Write(new StoredShareGroupKey { GroupId = group.Id }, null);
        }

        if (group.IsInKafkaRecords)
        {
            var kafkas = new ShareGroupRecords(turn, group.Id, IsKafkas: true);
            kafkas.RemoveMembers(group);
            kafkas.Write(new ShareGroupTargetAssignmentMetadataKey { GroupId = group.Id }, null);
            if (group.Stored.HasFlag(ShareRecordKinds.KafkaTopics))
            {
                kafkas.Write(new ShareGroupStatePartitionMetadataKey { GroupId = group.Id }, null);
            }

            kafkas.Write(new ShareGroupMetadataKey { GroupId = group.Id }, null);
        }
    }

    /// <returns>The epoch that was written.</returns>
    public int WriteGroup(
        int epoch, int stateEpoch, IReadOnlyList<ShareTopic> topics, bool areTopicsNew, IEnumerable<string> subscribed)
    {
        if (!IsKafkas)
        {
            Write(new StoredShareGroupKey { GroupId = GroupId }, OwnValue(epoch, stateEpoch, topics));
            return epoch;
        }

        // Kafka resets offsets with the group's epoch as the state epoch, and a lower one would be fenced.
        epoch = Math.Max(epoch, stateEpoch);
        var hash = MetadataHash.OfGroup(subscribed, Turn.Topics);
        Write(
            new ShareGroupMetadataKey { GroupId = GroupId },
            new ShareGroupMetadataValue { Epoch = epoch, MetadataHash = hash });
        if (areTopicsNew)
        {
            Write(new ShareGroupStatePartitionMetadataKey { GroupId = GroupId }, KafkasValue(topics));
        }

        return epoch;
    }

    public void WriteMember(string memberId, ShareGroupMemberMetadataValue? metadata) => Write(
        IsKafkas
            ? new ShareGroupMemberMetadataKey { GroupId = GroupId, MemberId = memberId }
            : new StoredShareMemberKey { GroupId = GroupId, MemberId = memberId },
        metadata);

    /// <summary>Notes what a member is told: Kafka fences a member whose epoch it does not know.</summary>
    public void WriteAssignment(ShareGroupHeartbeatResponse told, int previousEpoch)
    {
        if (!IsKafkas)
        {
            return;
        }

        var value = new ShareGroupCurrentMemberAssignmentValue
        {
            MemberEpoch = told.MemberEpoch,
            PreviousMemberEpoch = previousEpoch,
        };
        foreach (var topic in told.Assignment!.TopicPartitions)
        {
            var entry = value.AssignedPartitions.Add();
            entry.TopicId = topic.TopicId;
            entry.Partitions.AddRange(topic.Partitions.AsSpan());
        }

        Write(new ShareGroupCurrentMemberAssignmentKey { GroupId = GroupId, MemberId = told.MemberId! }, value);
    }

    public void RemoveMember(string memberId)
    {
        if (IsKafkas)
        {
            Write(new ShareGroupCurrentMemberAssignmentKey { GroupId = GroupId, MemberId = memberId }, null);
            Write(new ShareGroupTargetAssignmentMemberKey { GroupId = GroupId, MemberId = memberId }, null);
        }

        WriteMember(memberId, null);
    }

    private static StoredShareGroupValue OwnValue(int epoch, int stateEpoch, IReadOnlyList<ShareTopic> topics)
    {
        var value = new StoredShareGroupValue { Epoch = epoch, StateEpoch = stateEpoch };
        foreach (var topic in topics)
        {
            var entry = value.Topics.Add();
            (entry.TopicId, entry.StateEpoch, entry.PartitionsCount, entry.InitializedCount, entry.IsDeleting) = topic;
        }

        return value;
    }

    private ShareGroupStatePartitionMetadataValue KafkasValue(IReadOnlyList<ShareTopic> topics)
    {
        var value = new ShareGroupStatePartitionMetadataValue();
        foreach (var topic in topics)
        {
            var name = Turn.Topics.Find(topic.Id)?.Name ?? "";
            if (topic.IsDeleting)
            {
                value.DeletingTopics.Add(new() { TopicId = topic.Id, TopicName = name });
            }
            else
            {
                Add(value.InitializedTopics, 0, topic.InitializedCount);
                Add(value.InitializingTopics, topic.InitializedCount, topic.PartitionsCount);
            }

            void Add(MessageList<ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo> list, int from, int to)
            {
                if (from < to)
                {
                    var entry = list.Add();
                    (entry.TopicId, entry.TopicName) = (topic.Id, name);
                    entry.Partitions.AddRange(Enumerable.Range(from, to - from));
                }
            }
        }

        return value;
    }

    private void RemoveMembers(ShareGroup group)
    {
        foreach (var memberId in group.Members.Keys)
        {
            RemoveMember(memberId);
        }
    }

    private void Write(IMessage key, IMessage? value) => Turn.Write(CoordinatorRecord.Of(key, value));
}
