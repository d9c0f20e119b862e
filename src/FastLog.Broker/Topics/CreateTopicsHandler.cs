using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Topics;

/// <summary>CreateTopics: answered when the topics are in the metadata log and their partitions can be written to.</summary>
internal sealed class CreateTopicsHandler(Controller controller, LiveBrokerConfig config, TimeProvider time)
    : RequestHandler<CreateTopicsRequest, CreateTopicsResponse>
{
    private static readonly TimeSpan FormingLookPeriod = TimeSpan.FromMilliseconds(100);

    internal override async ValueTask<CreateTopicsResponse> HandleAsync(
        RequestContext context, CreateTopicsRequest request)
    {
        var response = new CreateTopicsResponse();
        var wanted = request.Topics.Select(topic => Admit(context, topic, response)).OfType<NewTopic>().ToList();
        foreach (var result in await CreateAsync(context, request, wanted).ConfigureAwait(false))
        {
            Describe(
                response.Topics.Add(),
                result,
                context.Allows(AclOperation.DescribeConfigs, AclResourceType.Topic, result.Name));
        }

        return response;
    }

    // A script may create its topics as soon as the first broker of a new cluster answers, and admin clients do not
    // retry. So the request waits for the other brokers, for half of its timeout. Nodes ask again by themselves.
    private async Task<List<CreateTopicResult>> CreateAsync(
        RequestContext context, CreateTopicsRequest request, List<NewTopic> topics)
    {
        var startedAt = time.GetTimestamp();
        List<CreateTopicResult> results = [];
        while (true)
        {
            results.AddRange(await controller
                .CreateTopicsAsync(topics, request.ValidateOnly, context.MayChangePartitions, CancellationToken.None)
                .ConfigureAwait(false));
            var early = results.Where(result => result.Error == ErrorCode.LeaderNotAvailable)
                .Select(result => result.Name).Where(name => !IsOfNodes(name)).ToHashSet();
            if (early.Count == 0 || time.GetElapsedTime(startedAt).TotalMilliseconds >= request.TimeoutMs / 2)
            {
                return results;
            }

            results.RemoveAll(result => early.Contains(result.Name));
            topics = topics.FindAll(topic => early.Contains(topic.Name));
            await Task.Delay(FormingLookPeriod, time).ConfigureAwait(false);
        }
    }

    private static bool IsOfNodes(string topic) => InternalTopics.IsInternal(topic) || topic == InternalTopics.Schemas;

    // Null for a topic that is refused here, without the controller.
    private static NewTopic? Admit(
        in RequestContext context, CreateTopicsRequest.CreatableTopic topic, CreateTopicsResponse response)
    {
        var refusal = Authorize(context, topic);
        var message = refusal.Message();
        try
        {
            if (refusal == ErrorCode.None)
            {
                return topic.Restored.IsEmpty ? ToNewTopic(topic) : ToRestoredTopic(topic);
            }
        }
        catch (ProtocolException fault)
        {
            (refusal, message) = (ErrorCode.InvalidRequest, $"The topic cannot be restored: {fault.Message}");
        }

        var entry = response.Topics.Add();
        (entry.Name, entry.ErrorCode, entry.ErrorMessage) = (topic.Name, refusal, message);
        entry.Configs = null;
        return null;
    }

    private static ErrorCode Authorize(in RequestContext context, CreateTopicsRequest.CreatableTopic topic) =>
        // Who restores can read any folder of the object store, and have it deleted.
        !topic.Restored.IsEmpty && !context.Allows(AclOperation.Alter, AclResourceType.Cluster, AclBinding.ClusterName)
            ? ErrorCode.ClusterAuthorizationFailed
        // Nodes make the topics of the coordinators and of the schema registry, and need no right but to be nodes.
        : IsOfNodes(topic.Name) && context.MayBeNode() ? ErrorCode.None
        : context.Check(AclResourceType.Topic, topic.Name);

    private static NewTopic ToRestoredTopic(CreateTopicsRequest.CreatableTopic topic)
    {
        var restored = RestoredTopic.Decode(topic.Name, topic.Restored);
        return ToNewTopic(topic) with { PartitionsCount = restored.Logs.Count, Restored = restored };
    }

    private static NewTopic ToNewTopic(CreateTopicsRequest.CreatableTopic topic) => new()
    {
        Name = topic.Name,
        PartitionsCount = topic.NumPartitions,
        ReplicationFactor = topic.ReplicationFactor,
        Assignments =
        [
            .. topic.Assignments.Select(
                assignment => new NewPartition(assignment.PartitionIndex, [.. assignment.BrokerIds])),
        ],
        Configs = [.. topic.Configs.Select(given => KeyValuePair.Create(given.Name, given.Value))],
    };

    private void Describe(
        CreateTopicsResponse.CreatableTopicResult entry, CreateTopicResult result, bool mayDescribeConfigs)
    {
        entry.Name = result.Name;
        entry.TopicId = result.TopicId;
        entry.ErrorCode = result.Error;
        entry.ErrorMessage = result.Error.MessageOrNull(result.Message);
        if (result.Error != ErrorCode.None)
        {
            entry.Configs = null;
            return;
        }

        if (!mayDescribeConfigs)
        {
            entry.TopicConfigErrorCode = ErrorCode.TopicAuthorizationFailed;
            entry.Configs = null;
            return;
        }

        entry.NumPartitions = result.PartitionsCount;
        entry.ReplicationFactor = (short)result.ReplicationFactor;
        entry.Configs = [];
        var inForce = config.TopicIn(controller.Current, result.Overrides);
        foreach (var effective in DescribedTopic.Of(inForce, result.HasDefaultMinimum, null))
        {
            var described = entry.Configs.Add();
            described.Name = effective.Name;
            described.Value = effective.Value;
            described.ReadOnly = effective.IsReadOnly;
            described.ConfigSource = (sbyte)effective.Source;
            described.IsSensitive = effective.IsSensitive;
        }
    }
}
