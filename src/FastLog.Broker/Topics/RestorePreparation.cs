using FastLog.Broker.Forwarding;
using FastLog.Broker.Requests;
using FastLog.Cluster;
using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Topics;

/// <summary>AlterDeletedTopic on a broker: finds the complete replicas before the controller restores the topic on
/// them. A dedicated controller may have no way to ask brokers.</summary>
internal sealed class RestorePreparation(ClusterNode node, KeptCopies copies, ActiveController controller)
{
    public async ValueTask<IResponse> AskAsync(RequestContext context, IRequest asked)
    {
        // The client may have heard of the deletion from a broker that is ahead of this one.
        var request = (AlterDeletedTopicRequest)asked;
        await controller.WhenKnownAsync(known => known.Deletions.Find(request.TopicId) is not null)
            .ConfigureAwait(false);
        var image = node.Image;
        if (AlterDeletedTopicHandler.Refuse(context, image, request) is { } refusal)
        {
            return refusal;
        }

        request.Partitions.Clear();
        if (!request.Purges && image.Deletions.Find(request.TopicId)!.Topic is { } topic)
        {
            var found = await copies.FindAsync(image, topic.Id).ConfigureAwait(false);
            var complete = new CompleteCopies(image, topic, found[topic.Id]);
            if (complete.Problem is { } problem)
            {
                return new AlterDeletedTopicResponse
                {
                    ErrorCode = ErrorCode.InvalidReplicaAssignment,
                    ErrorMessage = $"The topic cannot be restored: {problem}.",
                };
            }

            request.Partitions.AddRange(complete.ByPartition.Select(ToData));
        }

        var response = (AlterDeletedTopicResponse)await controller.AskAsync(context, request).ConfigureAwait(false);
        if (response.ErrorCode == ErrorCode.None)
        {
            await controller.WhenKnownAsync(known => known.Deletions.Find(request.TopicId)?.Topic is null)
                .ConfigureAwait(false);
        }

        return response;
    }

    private static AlterDeletedTopicRequest.PartitionData ToData(ReportedCopy[] complete) => new()
    {
        Replicas =
        {
            complete.Select(copy => new AlterDeletedTopicRequest.ReplicaData
            {
                BrokerId = copy.BrokerId,
                BrokerEpoch = copy.BrokerEpoch,
                DirectoryId = copy.Log.DirectoryId,
            }),
        },
    };
}
