using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication;
using FastLog.Replication.Partitions;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Fetching;

/// <summary>OffsetForLeaderEpoch: where an epoch ends in our log, so that a reader notices a truncation (KIP-320).</summary>
internal sealed class OffsetForLeaderEpochHandler(ReplicaRegistry replicas, Func<Rivals> rivals)
    : RequestHandler<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse>
{
    protected override bool IsOfNode(OffsetForLeaderEpochRequest request) => request.ReplicaId >= 0;

    internal override ValueTask<OffsetForLeaderEpochResponse> HandleAsync(
        RequestContext context, OffsetForLeaderEpochRequest request)
    {
        var response = new OffsetForLeaderEpochResponse();
        foreach (var topic in request.Topics)
        {
            var topicEntry = response.Topics.Add();
            topicEntry.Topic = topic.Topic;
            var refusal = context.Check(AclResourceType.Topic, topic.Topic);
            foreach (var asked in topic.Partitions)
            {
                Answer(topicEntry.Partitions.Add(), topic.Topic, asked, refusal, IsOfNode(request), context);
            }
        }

        return ValueTask.FromResult(response);
    }

    private void Answer(
        OffsetForLeaderEpochResponse.EpochEndOffset entry,
        string topic,
        OffsetForLeaderEpochRequest.OffsetForLeaderPartition asked,
        ErrorCode refusal,
        bool isOfNode,
        in RequestContext context)
    {
        entry.Partition = asked.Partition;
        entry.LeaderEpoch = -1;
        entry.EndOffset = -1;
        var partition = replicas.Find(topic, asked.Partition);
        var error = refusal != ErrorCode.None ? refusal
            : partition is null ? replicas.WhyMissing(topic, asked.Partition)
            : partition.MayAdoptEpochs() ? ErrorCode.NotLeaderOrFollower
            : partition.CheckLeaderEpoch(asked.CurrentLeaderEpoch);
        if (error == ErrorCode.None && !isOfNode && partition!.MayBeReplaced(rivals()))
        {
            // A consumer would take the old end for a truncation, or for proof that there was none.
            error = ErrorCode.NotLeaderOrFollower;
            LeaderHints.CloseIfTurnedAway(partition, context);
        }

        entry.ErrorCode = error;
        if (error == ErrorCode.None)
        {
            var end = partition!.EndOffsetForConsumer(asked.LeaderEpoch);
            entry.LeaderEpoch = end.Epoch;
            entry.EndOffset = end.EndOffset;
        }
    }
}
