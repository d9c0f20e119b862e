using FastLog.Broker.Authorization;
using FastLog.Broker.Groups;
using FastLog.Broker.Requests;
using FastLog.Coordination;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Shares;

/// <summary>ShareGroupDescribe: share groups with their members and assignments.</summary>
internal sealed class ShareGroupDescribeHandler(GroupCoordinator groups)
    : RequestHandler<ShareGroupDescribeRequest, ShareGroupDescribeResponse>
{
    internal override async ValueTask<ShareGroupDescribeResponse> HandleAsync(
        RequestContext context, ShareGroupDescribeRequest request)
    {
        var response = new ShareGroupDescribeResponse();
        foreach (var id in request.GroupIds.Distinct())
        {
            var described = await DescribeAsync(context, id).ConfigureAwait(false);
            if (request.IncludeAuthorizedOperations && described.ErrorCode == ErrorCode.None)
            {
                described.AuthorizedOperations = context.OperationsOn(AclResourceType.Group, id);
            }

            response.Groups.Add(described);
        }

        return response;
    }

    private static ShareGroupDescribeResponse.DescribedGroup Failed(string id, ErrorCode error) =>
        new() { GroupId = id, ErrorCode = error, ErrorMessage = error.Message() };

    private async Task<ShareGroupDescribeResponse.DescribedGroup> DescribeAsync(RequestContext context, string id)
    {
        if (context.CheckNamedGroup(id) is not ErrorCode.None and var refusal)
        {
            return Failed(id, refusal);
        }

        var described = await groups.Shards.ReadAsync<ShareGroupDescribeResponse.DescribedGroup>(
            id,
            (shard, turn, reply) => turn.Answer(reply, shard.ShareProtocol.Describe(turn, id)),
            error => Failed(id, error)).ConfigureAwait(false);
        var topics = described.Members.SelectMany(member => member.SubscribedTopicNames).Distinct();
        return topics.All(topic => context.MaySee(AclResourceType.Topic, topic))
            ? described
            : Failed(id, ErrorCode.TopicAuthorizationFailed);
    }
}
