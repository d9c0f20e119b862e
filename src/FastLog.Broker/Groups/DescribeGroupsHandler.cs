using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Coordination;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Groups;

/// <summary>DescribeGroups: classic groups with their members.</summary>
internal sealed class DescribeGroupsHandler(GroupCoordinator groups)
    : RequestHandler<DescribeGroupsRequest, DescribeGroupsResponse>
{
    internal override async ValueTask<DescribeGroupsResponse> HandleAsync(
        RequestContext context, DescribeGroupsRequest request)
    {
        var response = new DescribeGroupsResponse();
        var descriptions = request.Groups.Select(id => DescribeAsync(id, context)).ToList();
        foreach (var described in await Task.WhenAll(descriptions).ConfigureAwait(false))
        {
            if (request.IncludeAuthorizedOperations && described.ErrorCode == ErrorCode.None)
            {
                described.AuthorizedOperations = context.OperationsOn(AclResourceType.Group, described.GroupId);
            }

            response.Groups.Add(described);
        }

        return response;
    }

    private Task<DescribeGroupsResponse.DescribedGroup> DescribeAsync(string id, RequestContext context) =>
        context.Check(AclResourceType.Group, id) is not ErrorCode.None and var refusal
            ? Task.FromResult(new DescribeGroupsResponse.DescribedGroup { GroupId = id, ErrorCode = refusal })
            : groups.Shards.ReadAsync<DescribeGroupsResponse.DescribedGroup>(
                id,
                (shard, turn, reply) => shard.DescribeGroup(turn, context.Version, id, reply),
                error => new() { GroupId = id, ErrorCode = error });
}
