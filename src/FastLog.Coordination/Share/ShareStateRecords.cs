using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Share;

/// <summary>The records of <c>__share_group_state</c>, with the keys and values of Kafka 4.2.</summary>
internal static class ShareStateRecords
{
    public static ShareSnapshotKey SnapshotKey(SharePartitionKey key) =>
        new() { GroupId = key.GroupId, TopicId = key.TopicId, Partition = key.Partition };

    public static ShareUpdateKey UpdateKey(SharePartitionKey key) =>
        new() { GroupId = key.GroupId, TopicId = key.TopicId, Partition = key.Partition };

    public static SharePartitionKey KeyOf(IMessage message) => message switch
    {
        ShareSnapshotKey key => new(key.GroupId, key.TopicId, key.Partition),
        ShareUpdateKey key => new(key.GroupId, key.TopicId, key.Partition),
        _ => throw new ArgumentException($"{message.GetType().Name} is no key of share state", nameof(message)),
    };

    public static CoordinatorRecord Snapshot(
        SharePartitionKey key, int snapshotEpoch, ShareState state, long createdMs, long nowMs)
    {
        var value = new ShareSnapshotValue
        {
            SnapshotEpoch = snapshotEpoch,
            StateEpoch = state.StateEpoch,
            LeaderEpoch = state.LeaderEpoch,
            StartOffset = state.StartOffset,
            DeliveryCompleteCount = state.StartOffset == ShareState.NoOffset ? -1 : state.CountFinished(),
            CreateTimestamp = createdMs,
            WriteTimestamp = nowMs,
            IsUnread = state.IsUnread,
            IsOfFirstLeader = state.LeaderEpoch == 0,
        };
        foreach (var batch in state.Batches)
        {
            var entry = value.StateBatches.Add();
            (entry.FirstOffset, entry.LastOffset) = (batch.FirstOffset, batch.LastOffset);
            (entry.DeliveryState, entry.DeliveryCount) = ((sbyte)batch.State, batch.DeliveryCount);
        }

        return CoordinatorRecord.Of(SnapshotKey(key), value);
    }

    public static CoordinatorRecord Update(
        SharePartitionKey key, int snapshotEpoch, ShareState state, IEnumerable<StateBatch> changed)
    {
        var value = new ShareUpdateValue
        {
            SnapshotEpoch = snapshotEpoch,
            LeaderEpoch = state.LeaderEpoch,
            StartOffset = state.StartOffset,
            DeliveryCompleteCount = state.CountFinished(),
        };
        foreach (var batch in changed)
        {
            var entry = value.StateBatches.Add();
            (entry.FirstOffset, entry.LastOffset) = (batch.FirstOffset, batch.LastOffset);
            (entry.DeliveryState, entry.DeliveryCount) = ((sbyte)batch.State, batch.DeliveryCount);
        }

        return CoordinatorRecord.Of(UpdateKey(key), value);
    }

    public static ShareState Read(ShareSnapshotValue value)
    {
        var batches = value.StateBatches.Select(
            b => StateBatch.Read(b.FirstOffset, b.LastOffset, b.DeliveryState, b.DeliveryCount));
        // What may be Kafka's initial state gets no leader epoch, like FastLog's.
        var leaderEpoch = value is { LeaderEpoch: 0, IsOfFirstLeader: false, StateBatches.Count: 0 }
            ? -1
            : value.LeaderEpoch;
        return new(value.StateEpoch, leaderEpoch, value.StartOffset, [.. batches]) { IsUnread = value.IsUnread };
    }

    public static ShareState Read(ShareUpdateValue value, int stateEpoch)
    {
        var batches = value.StateBatches.Select(
            b => StateBatch.Read(b.FirstOffset, b.LastOffset, b.DeliveryState, b.DeliveryCount));
        return new(stateEpoch, value.LeaderEpoch, value.StartOffset, [.. batches]);
    }
}
