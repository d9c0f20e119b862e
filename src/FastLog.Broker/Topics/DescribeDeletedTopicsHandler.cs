using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Cluster;
using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Topics;

/// <summary>DescribeDeletedTopics: a client gets the topics whose names it may describe, and a broker this one's
/// copies.</summary>
internal sealed class DescribeDeletedTopicsHandler(ClusterNode node, KeptCopies copies)
    : RequestHandler<DescribeDeletedTopicsRequest, DescribeDeletedTopicsResponse>
{
    protected override bool IsDoneElsewhere => true;

    internal override async ValueTask<DescribeDeletedTopicsResponse> HandleAsync(
        RequestContext context, DescribeDeletedTopicsRequest request)
    {
        if (request.MetadataOffset >= 0)
        {
            return context.CheckCluster() is not ErrorCode.None and var refusal
                ? request.ErrorResponse(refusal)
                : await copies.ReportAsync(request).ConfigureAwait(false);
        }

        var (image, response) = (node.Image, new DescribeDeletedTopicsResponse());
        var shown = image.Deletions.Restorable.Where(one => context.MaySee(AclResourceType.Topic, one.Name)).ToList();
        var found = shown.Count > 0 ? await copies.FindAsync(image, Guid.Empty).ConfigureAwait(false) : null;
        var leaving = new LeavingBrokers(image, request.LeavingBrokers.ToHashSet());
        foreach (var deletion in shown)
        {
            var (topic, ofTopic) = (deletion.Topic!, found![deletion.Id]);
            response.Topics.Add(new()
            {
                TopicId = topic.Id,
                Name = topic.Name,
                DeletedMs = deletion.DeletedMs,
                ExpiresMs = deletion.ExpiresMs,
                PartitionsCount = topic.PartitionsCount,
                ReplicationFactor = (short)topic.Partitions[0].ReplicationFactor,
                SizeInBytes = ofTopic.Sum(copy => copy.Log.SizeInBytes),
                Problem = new CompleteCopies(image, topic, ofTopic).Problem,
                NeedsLeaving = request.LeavingBrokers.Count > 0 && leaving.AreNeededBy(topic, ofTopic),
            });
        }

        return response;
    }
}
