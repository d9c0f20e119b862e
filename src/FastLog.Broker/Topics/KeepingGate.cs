using FastLog.Broker.Forwarding;
using FastLog.Broker.Requests;
using FastLog.Cluster;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Topics;

/// <summary>Stands before the controller for DeleteTopics. A request without topics asks for how long a deleted topic
/// is kept. While a node runs Kafka it is not kept at all, and a controller that runs Kafka could not say so.</summary>
internal sealed class KeepingGate(ActiveController controller, ClusterNode node)
{
    public ValueTask<IResponse> AskAsync(RequestContext context, IRequest request) =>
        request is DeleteTopicsRequest { Topics.Count: 0, TopicNames.Count: 0 }
        && !Deletions.AreKeptIn(node.Image, id => node.Quorum.Voters.Voters.Any(voter => voter.Id == id))
            ? new(new DeleteTopicsResponse { KeptMs = 0 })
            : controller.AskAsync(context, request);
}
