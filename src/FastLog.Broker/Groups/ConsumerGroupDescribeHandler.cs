using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Coordination;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Groups;

/// <summary>ConsumerGroupDescribe: groups of the consumer protocol with their members and assignments (KIP-848).</summary>
internal sealed class ConsumerGroupDescribeHandler(GroupCoordinator groups)
    : RequestHandler<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>
{
    internal override async ValueTask<ConsumerGroupDescribeResponse> HandleAsync(
        RequestContext context, ConsumerGroupDescribeRequest request)
    {
        var response = new ConsumerGroupDescribeResponse();
        var descriptions = request.GroupIds.Select(id => DescribeAsync(id, context)).ToList();
        foreach (var described in await Task.WhenAll(descriptions).ConfigureAwait(false))
        {
            if (context.Access is not null && described.Members.Any(member => HasForbiddenTopic(member, context)))
            {
                response.Groups.Add(new()
                {
                    GroupId = described.GroupId,
                    ErrorCode = ErrorCode.TopicAuthorizationFailed,
                    ErrorMessage = "The group has partitions of topics that the client may not describe.",
                });
                continue;
            }

            if (request.IncludeAuthorizedOperations && described.ErrorCode == ErrorCode.None)
            {
                described.AuthorizedOperations = context.OperationsOn(AclResourceType.Group, described.GroupId);
            }

            response.Groups.Add(described);
        }

        return response;
    }

    private static bool HasForbiddenTopic(ConsumerGroupDescribeResponse.Member member, in RequestContext context)
    {
        foreach (var assignment in new[] { member.Assignment, member.TargetAssignment })
        {
            foreach (var topic in assignment.TopicPartitions)
            {
                if (!context.MaySee(AclResourceType.Topic, topic.TopicName))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private Task<ConsumerGroupDescribeResponse.DescribedGroup> DescribeAsync(string id, RequestContext context) =>
        context.CheckNamedGroup(id) is not ErrorCode.None and var refusal
            ? Task.FromResult(Failed(id, refusal))
            : groups.Shards.ReadAsync<ConsumerGroupDescribeResponse.DescribedGroup>(
                id, (shard, turn, reply) => shard.DescribeConsumerGroup(turn, id, reply), error => Failed(id, error));

    private static ConsumerGroupDescribeResponse.DescribedGroup Failed(string id, ErrorCode error) =>
        new() { GroupId = id, ErrorCode = error, ErrorMessage = error.Message() };
}
