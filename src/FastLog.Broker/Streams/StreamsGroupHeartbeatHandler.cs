using FastLog.Broker.Authorization;
using FastLog.Broker.Groups;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Coordination.Streams;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using NewTopic = FastLog.Protocol.Messages.CreateTopicsRequest.CreatableTopic;

namespace FastLog.Broker.Streams;

/// <summary>
/// StreamsGroupHeartbeat: joins, stays in and leaves a streams group (KIP-1071), and creates the application's internal
/// topics with the rights of the member.
/// </summary>
internal sealed class StreamsGroupHeartbeatHandler(
    GroupCoordinator groups, StreamsFeature feature, TopicCreation topics)
    : RequestHandler<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>
{
    private const int FailuresShownMax = 3;

    internal override async ValueTask<StreamsGroupHeartbeatResponse> HandleAsync(
        RequestContext context, StreamsGroupHeartbeatRequest request)
    {
        if (Refuse(context, request) is { } refusal)
        {
            return refusal;
        }

        var origin = GroupOrigins.Of(context);
        IReadOnlyList<NewTopic> missing = [];
        var response = await groups.Shards.AskAsync<StreamsGroupHeartbeatResponse>(
            request.GroupId,
            (shard, turn, reply) =>
                missing = shard.StreamsProtocol.Heartbeat(turn.Within(context.Room), origin, request, reply),
            ShardAnswer.Failed<StreamsGroupHeartbeatResponse>).ConfigureAwait(false);
        if (missing.Count > 0 && response.ErrorCode == ErrorCode.None
            && await CreateAsync(context, [.. missing]).ConfigureAwait(false) is { } failure)
        {
            response.EnsureStatus().Single(status => status.StatusCode == (sbyte)StreamsStatus.MissingInternalTopics)
                .StatusDetail += $"; {failure}.";
        }

        return response;
    }

    private static IEnumerable<string> TopicsOf(StreamsGroupHeartbeatRequest.Subtopology part) =>
    [
        .. part.SourceTopics,
        .. part.RepartitionSinkTopics,
        .. part.RepartitionSourceTopics.Concat(part.StateChangelogTopics).Select(topic => topic.Name),
    ];

    private static StreamsGroupHeartbeatResponse? RefuseTopics(RequestContext context, List<string> names)
    {
        var reason = names.FindAll(InternalTopics.IsInternal) is { Count: > 0 } own
            ? $"Use of Kafka internal topics {string.Join(',', own)} in a Kafka Streams topology is prohibited."
            : names.FindAll(name => TopicNames.Check(name) is not null) is { Count: > 0 } invalid
                ? $"Topic names {string.Join(',', invalid.Take(FailuresShownMax).Select(Shortened))} are not valid "
                    + "topic names."
                : null;
        return reason is not null ? new() { ErrorCode = ErrorCode.StreamsInvalidTopology, ErrorMessage = reason }
            : names.Exists(name => context.Check(AclResourceType.Topic, name) != ErrorCode.None)
                ? ShardAnswer.Failed<StreamsGroupHeartbeatResponse>(ErrorCode.TopicAuthorizationFailed)
                : null;

        static string Shortened(string name) => name[..Math.Min(name.Length, TopicNames.LengthCharsMax)];
    }

    private StreamsGroupHeartbeatResponse? Refuse(RequestContext context, StreamsGroupHeartbeatRequest request) =>
        context.Check(AclResourceType.Group, request.GroupId) is not ErrorCode.None and var error
            ? ShardAnswer.Failed<StreamsGroupHeartbeatResponse>(error)
            : RefuseTopics(context, [.. request.Topology?.Subtopologies.SelectMany(TopicsOf).Distinct() ?? []])
                ?? (feature.WhyOff() is { } reason
                    ? new() { ErrorCode = ErrorCode.UnsupportedVersion, ErrorMessage = reason }
                    : null);

    /// <returns>Why they cannot be created, or null. The next heartbeat tries again.</returns>
    private async Task<string?> CreateAsync(RequestContext context, List<NewTopic> missing)
    {
        // The controller would refuse these too, but would create the others, which are of no use alone.
        var forbidden = missing.Select(topic => topic.Name)
            .Where(name => !context.Allows(AclOperation.Create, AclResourceType.Topic, name)).ToList();
        if (forbidden.Count > 0
            && !context.Allows(AclOperation.Create, AclResourceType.Cluster, AclBinding.ClusterName))
        {
            return $"Unauthorized to CREATE on topics {Summary(forbidden)}";
        }

        var failures = await topics.CreateAsync(context, missing).ConfigureAwait(false);
        return failures.Count == 0
            ? null
            : $"Creation failed: {Summary(failures.ConvertAll(topic => $"{topic.Name} ({topic.ErrorMessage})"))}";

        static string Summary(List<string> items) => string.Join(", ", items.Take(FailuresShownMax))
            + (items.Count > FailuresShownMax ? $" and {items.Count - FailuresShownMax} more" : "");
    }
}
