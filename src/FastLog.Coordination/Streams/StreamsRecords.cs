using System.Collections.Immutable;
using System.Globalization;
using FastLog.Coordination.Consumer;
using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using CurrentTasks = FastLog.Protocol.Messages.StreamsGroupCurrentMemberAssignmentValue.TaskIds;

namespace FastLog.Coordination.Streams;

/// <summary>The records of a streams group as Kafka writes them: key types 17 and 19 to 23.</summary>
internal static class StreamsRecords
{
    private const string StandbyReplicasKey = "num.standby.replicas";

    // Kafka numbers the states of these members from 1, and those of consumers from 0.
    private const int FirstState = 1;

    /// <summary>The group a record belongs to; null when it is not one of a streams group.</summary>
    public static string? GroupIdOf(IMessage key) => key switch
    {
        StreamsGroupMetadataKey typed => typed.GroupId,
        StreamsGroupMemberMetadataKey typed => typed.GroupId,
        StreamsGroupTargetAssignmentMetadataKey typed => typed.GroupId,
        StreamsGroupTargetAssignmentMemberKey typed => typed.GroupId,
        StreamsGroupCurrentMemberAssignmentKey typed => typed.GroupId,
        StreamsGroupTopologyKey typed => typed.GroupId,
        _ => null,
    };

    public static CoordinatorRecord GroupEpoch(string groupId, int epoch, EpochBasis basis)
    {
        var standbys = basis.StandbyReplicas.ToString(CultureInfo.InvariantCulture);
        return CoordinatorRecord.Of(
            new StreamsGroupMetadataKey { GroupId = groupId },
            new StreamsGroupMetadataValue
            {
                Epoch = epoch,
                MetadataHash = basis.TopicsHash,
                ValidatedTopologyEpoch = basis.ReadyTopologyEpoch,
                LastAssignmentConfigs =
                    basis.StandbyReplicas < 0 ? null : [new() { Key = StandbyReplicasKey, Value = standbys }],
            });
    }

    public static EpochBasis Read(StreamsGroupMetadataValue value)
    {
        var text = value.LastAssignmentConfigs?.FirstOrDefault(config => config.Key == StandbyReplicasKey)?.Value;
        var standbys = int.TryParse(text, CultureInfo.InvariantCulture, out var count) ? count : -1;
        return new EpochBasis(value.MetadataHash, value.ValidatedTopologyEpoch, standbys);
    }

    public static CoordinatorRecord Topology(string groupId, StreamsTopology? topology) =>
        CoordinatorRecord.Of(new StreamsGroupTopologyKey { GroupId = groupId }, topology?.Value);

    public static CoordinatorRecord Member(string groupId, string memberId, StreamsMemberMetadata metadata)
    {
        var value = new StreamsGroupMemberMetadataValue
        {
            InstanceId = null,
            RackId = metadata.RackId,
            ClientId = metadata.ClientId,
            ClientHost = metadata.ClientHost,
            RebalanceTimeoutMs = metadata.RebalanceTimeoutMs,
            TopologyEpoch = metadata.TopologyEpoch,
            ProcessId = metadata.ProcessId,
            UserEndpoint = metadata.Endpoint is var (host, port) ? new() { Host = host, Port = port } : null,
        };
        foreach (var (key, tag) in metadata.Tags.Pairs)
        {
            value.ClientTags.Add(new() { Key = key, Value = tag });
        }

        return CoordinatorRecord.Of(
            new StreamsGroupMemberMetadataKey { GroupId = groupId, MemberId = memberId }, value);
    }

    public static StreamsMemberMetadata Read(StreamsGroupMemberMetadataValue value) => new()
    {
        RackId = value.RackId,
        ClientId = value.ClientId,
        ClientHost = value.ClientHost,
        RebalanceTimeoutMs = value.RebalanceTimeoutMs,
        TopologyEpoch = value.TopologyEpoch,
        ProcessId = value.ProcessId,
        Endpoint = value.UserEndpoint is { } endpoint ? (endpoint.Host, endpoint.Port) : null,
        Tags = ClientTags.Of(value.ClientTags.Select(tag => (tag.Key, tag.Value))),
    };

    public static CoordinatorRecord TargetEpoch(string groupId, int? epoch) => CoordinatorRecord.Of(
        new StreamsGroupTargetAssignmentMetadataKey { GroupId = groupId },
        epoch is { } value ? new StreamsGroupTargetAssignmentMetadataValue { AssignmentEpoch = value } : null);

    public static CoordinatorRecord Target(string groupId, string memberId, TaskSet target)
    {
        var value = new StreamsGroupTargetAssignmentMemberValue();
        Fill(value.ActiveTasks, TaskRole.Active);
        Fill(value.StandbyTasks, TaskRole.Standby);
        return CoordinatorRecord.Of(
            new StreamsGroupTargetAssignmentMemberKey { GroupId = groupId, MemberId = memberId }, value);

        void Fill(MessageList<StreamsGroupTargetAssignmentMemberValue.TaskIds> into, TaskRole role)
        {
            foreach (var partitions in target.BySubtopology(role))
            {
                var entry = into.Add();
                entry.SubtopologyId = partitions.Key;
                entry.Partitions.AddRange(partitions);
            }
        }
    }

    public static TaskSet Read(StreamsGroupTargetAssignmentMemberValue value) =>
        TaskSet.Read(value.ActiveTasks, value.StandbyTasks, entry => (entry.SubtopologyId, entry.Partitions));

    public static CoordinatorRecord Current(string groupId, StreamsMember member)
    {
        var current = member.Current;
        var value = new StreamsGroupCurrentMemberAssignmentValue
        {
            MemberEpoch = current.MemberEpoch,
            PreviousMemberEpoch = current.PreviousMemberEpoch,
            State = (sbyte)(current.State + FirstState),
        };
        Fill(value.ActiveTasks, current.Assigned, TaskRole.Active);
        Fill(value.StandbyTasks, current.Assigned, TaskRole.Standby);
        Fill(value.ActiveTasksPendingRevocation, current.PendingRevocation, TaskRole.Active);
        Fill(value.StandbyTasksPendingRevocation, current.PendingRevocation, TaskRole.Standby);
        return CoordinatorRecord.Of(
            new StreamsGroupCurrentMemberAssignmentKey { GroupId = groupId, MemberId = member.Id }, value);

        void Fill(MessageList<CurrentTasks> into, TaskSet tasks, TaskRole role)
        {
            foreach (var partitions in tasks.BySubtopology(role))
            {
                var entry = into.Add();
                entry.SubtopologyId = partitions.Key;
                entry.Partitions.AddRange(partitions);
                entry.AssignmentEpochs = role == TaskRole.Active
                    ? [.. partitions.Select(partition => member.AssignmentEpochs[new(partitions.Key, partition)])]
                    : null;
            }
        }
    }

    /// <summary>The member with the tasks of the record.</summary>
    public static StreamsMember Read(StreamsGroupCurrentMemberAssignmentValue value, StreamsMember member)
    {
        var epochs = ImmutableDictionary.CreateBuilder<StreamsTask, int>();
        foreach (var entry in value.ActiveTasks.Concat(value.ActiveTasksPendingRevocation))
        {
            for (var i = 0; i < entry.Partitions.Count; i++)
            {
                // Kafka 4.1 wrote no epochs.
                epochs[new(entry.SubtopologyId, entry.Partitions[i])] =
                    entry.AssignmentEpochs is { } written && i < written.Count ? written[i] : value.MemberEpoch;
            }
        }

        var pending = Tasks(value.ActiveTasksPendingRevocation, value.StandbyTasksPendingRevocation);
        return member with
        {
            Current = new(
                value.MemberEpoch,
                value.PreviousMemberEpoch,
                MemberStates.Read(value.State - FirstState, !pending.IsEmpty),
                Tasks(value.ActiveTasks, value.StandbyTasks),
                pending),
            AssignmentEpochs = epochs.ToImmutable(),
        };

        static TaskSet Tasks(MessageList<CurrentTasks> active, MessageList<CurrentTasks> standby) =>
            TaskSet.Read(active, standby, entry => (entry.SubtopologyId, entry.Partitions));
    }

    /// <summary>What takes a member out of the log. Kafka loads them in this order only.</summary>
    public static IEnumerable<CoordinatorRecord> Tombstones(string groupId, string memberId) =>
    [
        Tombstone(new StreamsGroupCurrentMemberAssignmentKey { GroupId = groupId, MemberId = memberId }),
        Tombstone(new StreamsGroupTargetAssignmentMemberKey { GroupId = groupId, MemberId = memberId }),
        Tombstone(new StreamsGroupMemberMetadataKey { GroupId = groupId, MemberId = memberId }),
    ];

    /// <summary>The same for a group without members.</summary>
    public static IEnumerable<CoordinatorRecord> Tombstones(string groupId) =>
    [
        TargetEpoch(groupId, null),
        Tombstone(new StreamsGroupMetadataKey { GroupId = groupId }),
        Topology(groupId, null),
    ];

    private static CoordinatorRecord Tombstone(IMessage key) => CoordinatorRecord.Of(key, null);
}
