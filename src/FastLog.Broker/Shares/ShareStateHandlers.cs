using FastLog.Broker.Requests;
using FastLog.Coordination.Share;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Shares;

/// <summary>The five APIs of a share coordinator. Their messages have the same shape, but no common type.</summary>
internal static class ShareStateHandlers
{
    /// <summary>InitializeShareGroupState: a group coordinator sets the state of share partitions anew.</summary>
    public static RequestHandler Initialize(ShareStateStore store) =>
        new ShareStateHandler<InitializeShareGroupStateRequest, InitializeShareGroupStateResponse>(
            store,
            (request, response) =>
            from topic in request.Topics
            let result = Added(response.Results, new() { TopicId = topic.TopicId })
            from asked in topic.Partitions
            let entry = Added(result.Partitions, new() { Partition = asked.Partition })
            let key = new SharePartitionKey(request.GroupId, topic.TopicId, asked.Partition)
            select new ShareStatePart(
                key,
                (shard, turn) => shard.Initialize(turn, key, asked.StateEpoch, asked.StartOffset),
                answer => entry.ErrorCode = answer.Error));

    /// <summary>ReadShareGroupState: a leader takes share partitions over.</summary>
    public static RequestHandler Read(ShareStateStore store) =>
        new ShareStateHandler<ReadShareGroupStateRequest, ReadShareGroupStateResponse>(
            store,
            (request, response) =>
            from topic in request.Topics
            let result = Added(response.Results, new() { TopicId = topic.TopicId })
            from asked in topic.Partitions
            let entry = Added(result.Partitions, new() { Partition = asked.Partition })
            let key = new SharePartitionKey(request.GroupId, topic.TopicId, asked.Partition)
            select new ShareStatePart(
                key,
                (shard, turn) => shard.Read(turn, key, asked.LeaderEpoch),
                answer => Fill(entry, answer.Error, store.ForOthers(answer.State))));

    /// <summary>WriteShareGroupState: a leader stores what became of records.</summary>
    public static RequestHandler Write(ShareStateStore store) =>
        new ShareStateHandler<WriteShareGroupStateRequest, WriteShareGroupStateResponse>(
            store,
            (request, response) =>
            from topic in request.Topics
            let result = Added(response.Results, new() { TopicId = topic.TopicId })
            from asked in topic.Partitions
            let entry = Added(result.Partitions, new() { Partition = asked.Partition })
            let key = new SharePartitionKey(request.GroupId, topic.TopicId, asked.Partition)
            select new ShareStatePart(
                key,
                (shard, turn) => shard.Write(turn, key, ChangeOf(asked)),
                answer => entry.ErrorCode = answer.Error));

    /// <summary>DeleteShareGroupState: a group coordinator deletes the state of share partitions.</summary>
    public static RequestHandler Delete(ShareStateStore store) =>
        new ShareStateHandler<DeleteShareGroupStateRequest, DeleteShareGroupStateResponse>(
            store,
            (request, response) =>
            from topic in request.Topics
            let result = Added(response.Results, new() { TopicId = topic.TopicId })
            from asked in topic.Partitions
            let entry = Added(result.Partitions, new() { Partition = asked.Partition })
            let key = new SharePartitionKey(request.GroupId, topic.TopicId, asked.Partition)
            select new ShareStatePart(
                key,
                (shard, turn) => shard.Delete(turn, key),
                answer => entry.ErrorCode = answer.Error));

    /// <summary>ReadShareGroupStateSummary: a group coordinator asks how far share partitions are.</summary>
    public static RequestHandler Summarize(ShareStateStore store) =>
        new ShareStateHandler<ReadShareGroupStateSummaryRequest, ReadShareGroupStateSummaryResponse>(
            store,
            (request, response) =>
            from topic in request.Topics
            let result = Added(response.Results, new() { TopicId = topic.TopicId })
            from asked in topic.Partitions
            let entry = Added(result.Partitions, new() { Partition = asked.Partition })
            let key = new SharePartitionKey(request.GroupId, topic.TopicId, asked.Partition)
            select new ShareStatePart(key, (shard, _) => shard.Summarize(key), answer => Fill(entry, answer)));

    private static T Added<T>(MessageList<T> list, T entry)
    {
        list.Add(entry);
        return entry;
    }

    private static ShareState ChangeOf(WriteShareGroupStateRequest.PartitionData asked)
    {
        var batches = asked.StateBatches.Select(
            b => StateBatch.Read(b.FirstOffset, b.LastOffset, b.DeliveryState, b.DeliveryCount));
        return new(asked.StateEpoch, asked.LeaderEpoch, asked.StartOffset, [.. batches]);
    }

    private static void Fill(ReadShareGroupStateResponse.PartitionResult result, ErrorCode error, ShareState state)
    {
        (result.ErrorCode, result.StateEpoch, result.StartOffset) = (error, state.StateEpoch, state.StartOffset);
        foreach (var batch in state.Batches)
        {
            var entry = result.StateBatches.Add();
            (entry.FirstOffset, entry.LastOffset) = (batch.FirstOffset, batch.LastOffset);
            (entry.DeliveryState, entry.DeliveryCount) = ((sbyte)batch.State, batch.DeliveryCount);
        }
    }

    private static void Fill(ReadShareGroupStateSummaryResponse.PartitionResult result, ShareStateAnswer answer)
    {
        (result.ErrorCode, result.DeliveryCompleteCount) = (answer.Error, answer.FinishedCount);
        (result.StateEpoch, result.LeaderEpoch, result.StartOffset, _) = answer.State;
    }
}
