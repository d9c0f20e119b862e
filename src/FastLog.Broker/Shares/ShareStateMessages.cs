using FastLog.Coordination.Share;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Shares;

/// <summary>What a broker asks the share coordinator of another broker, and what the answers mean.</summary>
internal static class ShareStateMessages
{
    public static InitializeShareGroupStateRequest Initialize(SharePartitionKey key, int stateEpoch, long startOffset)
    {
        var request = new InitializeShareGroupStateRequest { GroupId = key.GroupId };
        var topic = request.Topics.Add();
        var partition = topic.Partitions.Add();
        (topic.TopicId, partition.Partition) = (key.TopicId, key.Partition);
        (partition.StateEpoch, partition.StartOffset) = (stateEpoch, startOffset);
        return request;
    }

    public static ReadShareGroupStateRequest Read(SharePartitionKey key, int leaderEpoch)
    {
        var request = new ReadShareGroupStateRequest { GroupId = key.GroupId };
        var topic = request.Topics.Add();
        var partition = topic.Partitions.Add();
        (topic.TopicId, partition.Partition) = (key.TopicId, key.Partition);
        partition.LeaderEpoch = leaderEpoch;
        return request;
    }

    public static WriteShareGroupStateRequest Write(SharePartitionKey key, ShareState change)
    {
        var request = new WriteShareGroupStateRequest { GroupId = key.GroupId };
        var topic = request.Topics.Add();
        var partition = topic.Partitions.Add();
        (topic.TopicId, partition.Partition) = (key.TopicId, key.Partition);
        (partition.StateEpoch, partition.LeaderEpoch, partition.StartOffset, _) = change;
        partition.DeliveryCompleteCount = change.FinishedCount;
        foreach (var batch in change.Batches)
        {
            var entry = partition.StateBatches.Add();
            (entry.FirstOffset, entry.LastOffset) = (batch.FirstOffset, batch.LastOffset);
            (entry.DeliveryState, entry.DeliveryCount) = ((sbyte)batch.State, batch.DeliveryCount);
        }

        return request;
    }

    public static ReadShareGroupStateSummaryRequest Summarize(SharePartitionKey key)
    {
        var request = new ReadShareGroupStateSummaryRequest { GroupId = key.GroupId };
        var topic = request.Topics.Add();
        var partition = topic.Partitions.Add();
        (topic.TopicId, partition.Partition) = (key.TopicId, key.Partition);
        return request;
    }

    public static DeleteShareGroupStateRequest Delete(SharePartitionKey key)
    {
        var request = new DeleteShareGroupStateRequest { GroupId = key.GroupId };
        var topic = request.Topics.Add();
        var partition = topic.Partitions.Add();
        (topic.TopicId, partition.Partition) = (key.TopicId, key.Partition);
        return request;
    }

    public static ShareStateAnswer AnswerOf(ReadShareGroupStateResponse.PartitionResult result, int leaderEpoch)
    {
        var batches = result.StateBatches.Select(
            b => StateBatch.Read(b.FirstOffset, b.LastOffset, b.DeliveryState, b.DeliveryCount));
        return new()
        {
            Error = result.ErrorCode,
            State = new(result.StateEpoch, leaderEpoch, result.StartOffset, [.. batches]),
        };
    }

    public static ShareStateAnswer AnswerOf(ReadShareGroupStateSummaryResponse.PartitionResult result) => new()
    {
        Error = result.ErrorCode,
        State = new(result.StateEpoch, result.LeaderEpoch, result.StartOffset, []),
        FinishedCount = result.DeliveryCompleteCount,
    };
}
