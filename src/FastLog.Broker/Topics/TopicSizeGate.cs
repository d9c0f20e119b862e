using FastLog.Broker.Authorization;
using FastLog.Broker.Forwarding;
using FastLog.Broker.Requests;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Topics;

/// <summary>Stands before the controller for CreateTopics, and refuses topics whose largest batches this broker could
/// not take. The controller cannot tell, since it may have far less memory than a broker needs.</summary>
internal sealed class TopicSizeGate(ActiveController controller, IBrokerView broker, BrokerConfig config)
{
    public async ValueTask<IResponse> AskAsync(RequestContext context, IRequest request)
    {
        var topics = ((CreateTopicsRequest)request).Topics;
        var refused = topics.Select(topic => (topic.Name, Reason: WhyRefused(context, topic)))
            .Where(one => one.Reason is not null).ToList();
        var names = refused.Select(one => one.Name).ToHashSet();
        topics.RemoveAll(topic => names.Contains(topic.Name));
        var response = refused.Count > 0 && topics.Count == 0
            ? new CreateTopicsResponse()
            : (CreateTopicsResponse)await controller.AskAsync(context, request).ConfigureAwait(false);
        foreach (var (name, reason) in refused)
        {
            var entry = response.Topics.Add();
            (entry.Name, entry.ErrorCode, entry.ErrorMessage) = (name, ErrorCode.InvalidConfig, reason);
            entry.Configs = null;
        }

        return response;
    }

    // The controller tells those who lack the right, and those whose topic exists: programs create theirs at each
    // start.
    private string? WhyRefused(RequestContext context, CreateTopicsRequest.CreatableTopic topic) =>
        topic.Configs.Select(one => MemoryDefaults.WhyBatchesDoNotFit(config, one.Name, one.Value))
            .FirstOrDefault(why => why is not null) is { } reason
        && !MemoryDefaults.CopiesLimits(context.Header.ClientId)
        && broker.Image.FindTopic(topic.Name) is null
        && context.Check(AclResourceType.Topic, topic.Name) == ErrorCode.None
            ? reason
            : null;
}
