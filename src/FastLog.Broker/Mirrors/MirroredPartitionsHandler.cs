using FastLog.Broker.Authorization;
using FastLog.Broker.Listeners;
using FastLog.Broker.Requests;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Mirrors;

/// <summary>CreatePartitions on a broker: a mirrored topic gets no more partitions than its source has. Only brokers
/// can ask the source, and the controller decides all the rest.</summary>
internal sealed class MirroredPartitionsHandler(ClientService broker)
    : RequestHandler<CreatePartitionsRequest, CreatePartitionsResponse>
{
    protected override bool IsDoneElsewhere => true;

    internal override async ValueTask<CreatePartitionsResponse> HandleAsync(
        RequestContext context, CreatePartitionsRequest request)
    {
        // The controller refuses those without the right, and they learn nothing about the mirror here.
        var wanted = request.Topics
            .Where(topic => context.Allows(AclOperation.Alter, AclResourceType.Topic, topic.Name))
            .Select(topic => (topic.Name, topic.Count));
        var refusals = await broker.Node.Mirrors!.CheckPartitionsAsync(wanted).ConfigureAwait(false);
        request.Topics.RemoveAll(topic => refusals.ContainsKey(topic.Name));
        var response = refusals.Count > 0 && request.Topics.Count == 0
            ? new()
            : (CreatePartitionsResponse)await broker.Controller.AskAsync(context, request).ConfigureAwait(false);
        foreach (var (topic, reason) in refusals)
        {
            response.Results.Add(new() { Name = topic, ErrorCode = ErrorCode.PolicyViolation, ErrorMessage = reason });
        }

        return response;
    }
}
