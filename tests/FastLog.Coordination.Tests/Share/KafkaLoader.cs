using FastLog.Coordination.Runtime;
using FastLog.Coordination.Tests.Simulation;
using FastLog.Protocol.Messages;
using static FastLog.Coordination.Tests.Simulation.SimulationFailure;

namespace FastLog.Coordination.Tests.Share;

/// <summary>Reads the log of one share group, and fails where Kafka 4.2 refuses to load it.</summary>
internal sealed class KafkaLoader : ICoordinatorReplay
{
    private readonly HashSet<string> _own = [];

    /// <summary>How many of Kafka's records the log has, tombstones among them.</summary>
    public int KafkaRecordsCount { get; private set; }

    /// <summary>Whether a record of FastLog's own is not deleted.</summary>
    public bool HasOwnRecords => _own.Count > 0;

    public int? Epoch { get; private set; }

    /// <summary>The members, with the epochs that Kafka expects of them.</summary>
    public Dictionary<string, int> Members { get; } = [];

    public Dictionary<string, int> InitializedCounts { get; private set; } = [];

    public static KafkaLoader Of(SimulatedLog log)
    {
        var loader = new KafkaLoader();
        using var reader = new CoordinatorBatchReader(GroupShard.NewMessages);
        byte[] buffer = [];
        for (var offset = 0L; offset < log.EndOffset;)
        {
            var sizeInBytes = log.Read(offset, ref buffer, out offset);
            reader.Read(buffer.AsSpan(0, sizeInBytes), loader);
        }

        return loader;
    }

    public void OnRecord(in CoordinatorRecord record, long producerId)
    {
        KafkaRecordsCount += record.KeyVersion is >= 10 and <= 15 ? 1 : 0;
        switch (record.Key, record.Value)
        {
            case (StoredShareGroupKey or StoredShareMemberKey, var value):
                var id = (record.Key as StoredShareMemberKey)?.MemberId ?? "";
                _ = value is null ? _own.Remove(id) : _own.Add(id);
                break;
            case (ShareGroupMetadataKey, var value):
                Unless(value is not null || Members.Count == 0, () => "a group with members is deleted");
                Epoch = (value as ShareGroupEpochValue)?.Epoch;
                break;
            case (ShareGroupMemberMetadataKey key, null):
                Unless(!Members.Remove(key.MemberId, out var epoch) || epoch == -1, () => "an assigned member goes");
                break;
            case (ShareGroupMemberMetadataKey key, _):
                Members.TryAdd(key.MemberId, 0);
                break;
            case (ShareGroupCurrentMemberAssignmentKey key, ShareGroupCurrentMemberAssignmentValue value):
                Members[key.MemberId] = value.MemberEpoch;
                break;
            case (ShareGroupCurrentMemberAssignmentKey key, null) when Members.ContainsKey(key.MemberId):
                Members[key.MemberId] = -1;
                break;
            case (ShareGroupStatePartitionMetadataKey, var value):
                InitializedCounts = ((value as ShareGroupStatePartitionMetadataValue)?.InitializedTopics ?? [])
                    .ToDictionary(topic => topic.TopicName, topic => topic.Partitions.Count);
                break;
        }
    }

    public void OnTransactionEnd(long producerId, bool isCommitted)
    {
    }
}
