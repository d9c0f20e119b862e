using FastLog.Broker.Authorization;
using FastLog.Broker.Groups;
using FastLog.Broker.Requests;
using FastLog.Coordination;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using DescribedGroup = FastLog.Protocol.Messages.StreamsGroupDescribeResponse.DescribedGroup;

namespace FastLog.Broker.Streams;

/// <summary>StreamsGroupDescribe: streams groups with their topologies, members and tasks (KIP-1071).</summary>
internal sealed class StreamsGroupDescribeHandler(GroupCoordinator groups, StreamsFeature feature)
    : RequestHandler<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>
{
    private const sbyte DescriptionNotStored = 1;

    internal override async ValueTask<StreamsGroupDescribeResponse> HandleAsync(
        RequestContext context, StreamsGroupDescribeRequest request)
    {
        var response = new StreamsGroupDescribeResponse();
        var descriptions = request.GroupIds.Select(id => DescribeAsync(context, id)).ToList();
        foreach (var described in await Task.WhenAll(descriptions).ConfigureAwait(false))
        {
            if (request.IncludeAuthorizedOperations && described.ErrorCode == ErrorCode.None)
            {
                described.AuthorizedOperations = context.OperationsOn(AclResourceType.Group, described.GroupId);
            }

            if (described.ErrorCode == ErrorCode.None)
            {
                described.AssignorName = "sticky";
                described.TopologyDescriptionStatus =
                    request.IncludeTopologyDescription ? DescriptionNotStored : default;
            }

            response.Groups.Add(described);
        }

        return response;
    }

    private static DescribedGroup Failed(string id, ErrorCode error, string? message = null) =>
        new() { GroupId = id, ErrorCode = error, ErrorMessage = message ?? error.Message() };

    private static IEnumerable<string> TopicsOf(StreamsGroupDescribeResponse.Subtopology part) =>
    [
        .. part.SourceTopics,
        .. part.RepartitionSinkTopics,
        .. part.RepartitionSourceTopics.Concat(part.StateChangelogTopics).Select(topic => topic.Name),
    ];

    private async Task<DescribedGroup> DescribeAsync(RequestContext context, string id)
    {
        if (context.CheckNamedGroup(id) is not ErrorCode.None and var refusal)
        {
            return Failed(id, refusal);
        }

        if (feature.WhyOff() is { } reason)
        {
            return Failed(id, ErrorCode.UnsupportedVersion, reason);
        }

        var described = await groups.Shards.ReadAsync<DescribedGroup>(
            id, (shard, turn, reply) => shard.StreamsProtocol.Describe(turn, id, reply), error => Failed(id, error))
            .ConfigureAwait(false);
        var names = described.Topology?.Subtopologies?.SelectMany(TopicsOf) ?? [];
        return names.All(name => context.MaySee(AclResourceType.Topic, name))
            ? described
            : Failed(id, ErrorCode.TopicAuthorizationFailed, "The group has topics that the client may not describe.");
    }
}
