using FastLog.Coordination.Runtime;
using FastLog.Coordination.Share;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination;

/// <content>
/// Records of <c>__consumer_offsets</c>, and what they do to the state.
/// </content>
public sealed partial class GroupShard
{
    /// <inheritdoc/>
    public static (IMessage Key, IMessage Value)? NewMessages(short keyVersion) => keyVersion switch
    {
        0 or 1 => (new OffsetCommitKey(), new OffsetCommitValue()),
        2 => (new GroupMetadataKey(), new GroupMetadataValue()),
        3 => (new ConsumerGroupMetadataKey(), new ConsumerGroupMetadataValue()),
        4 => (new ConsumerGroupPartitionMetadataKey(), new ConsumerGroupPartitionMetadataValue()),
        5 => (new ConsumerGroupMemberMetadataKey(), new ConsumerGroupMemberMetadataValue()),
        6 => (new ConsumerGroupTargetAssignmentMetadataKey(), new ConsumerGroupTargetAssignmentMetadataValue()),
        7 => (new ConsumerGroupTargetAssignmentMemberKey(), new ConsumerGroupTargetAssignmentMemberValue()),
        8 => (new ConsumerGroupCurrentMemberAssignmentKey(), new ConsumerGroupCurrentMemberAssignmentValue()),
        16 => (new ConsumerGroupRegularExpressionKey(), new ConsumerGroupRegularExpressionValue()),
        17 => (new StreamsGroupMetadataKey(), new StreamsGroupMetadataValue()),
        19 => (new StreamsGroupMemberMetadataKey(), new StreamsGroupMemberMetadataValue()),
        20 => (new StreamsGroupTargetAssignmentMetadataKey(), new StreamsGroupTargetAssignmentMetadataValue()),
        21 => (new StreamsGroupTargetAssignmentMemberKey(), new StreamsGroupTargetAssignmentMemberValue()),
        22 => (new StreamsGroupCurrentMemberAssignmentKey(), new StreamsGroupCurrentMemberAssignmentValue()),
        23 => (new StreamsGroupTopologyKey(), new StreamsGroupTopologyValue()),
        (>= 10 and <= 15) or 20000 or 20001 => ShareGroupRecords.NewMessages(keyVersion),
        _ => null,
    };

    /// <inheritdoc/>
    public void OnRecord(in CoordinatorRecord record, long producerId)
    {
        if (record.Key is OffsetCommitKey key)
        {
            if (producerId >= 0)
            {
                _undecided.Add(producerId, record);
                if (record.Value is OffsetCommitValue value)
                {
                    // Not only with the marker, which comes some time after the producer has heard of its commit.
                    _classic.FindOrCreate(key.Group, value.CommitTimestamp);
                }

                return;
            }

            _undecided.Overtake(record);
        }

        Replay(record);
    }

    /// <inheritdoc/>
    public void OnTransactionEnd(long producerId, bool isCommitted)
    {
        foreach (var record in _undecided.Take(producerId, isCommitted))
        {
            Replay(record);
        }
    }

    private void Replay(in CoordinatorRecord record)
    {
        switch (record.Key)
        {
            case OffsetCommitKey key:
                Replay(key, (OffsetCommitValue?)record.Value);
                break;
            case GroupMetadataKey key:
                _classic.Replay(key, (GroupMetadataValue?)record.Value);
                break;
            case var key when ShareGroupRecords.IsKey(key):
                ShareProtocol.Replay(record);
                break;
            default:
                _ = ConsumerProtocol.Replay(record) || StreamsProtocol.Replay(record);
                break;
        }
    }

    private void Replay(OffsetCommitKey key, OffsetCommitValue? value)
    {
        if (value is null)
        {
            _offsets.Remove(key.Group, key.Topic, key.Partition);
            return;
        }

        _offsets.Put(key.Group, key.Topic, key.Partition, OffsetRecords.Read(value));
        // Consumers that assign partitions to themselves commit without a group; their offsets make one.
        _classic.FindOrCreate(key.Group, value.CommitTimestamp);
    }
}
