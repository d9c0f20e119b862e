using FastLog.Broker.Authorization;
using FastLog.Broker.Coordinators;
using FastLog.Broker.Requests;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Groups;

/// <summary>ListGroups: all groups coordinated here, or those in given states and of given types (KIP-518, KIP-848).</summary>
internal sealed class ListGroupsHandler(CoordinatorHost coordinators)
    : RequestHandler<ListGroupsRequest, ListGroupsResponse>
{
    internal override async ValueTask<ListGroupsResponse> HandleAsync(RequestContext context, ListGroupsRequest request)
    {
        var response = new ListGroupsResponse();

        // A partition that is led here since a moment may have no shard yet.
        await coordinators.Followed.ConfigureAwait(false);
        if (coordinators.Groups.Shards.MayAnyBeReplaced)
        {
            response.ErrorCode = ErrorCode.CoordinatorNotAvailable;
            return response;
        }

        var listings = await coordinators.Groups.Shards
            .AskAllAsync((shard, turn, reply) => shard.ListGroups(turn, reply), ShardAnswer.Failed<GroupListing>)
            .ConfigureAwait(false);
        // Kafka trims the states, but not the types.
        MessageList<string> states = [.. request.StatesFilter.Select(state => state.Trim())];
        foreach (var listing in listings)
        {
            // A shard that has just moved has its groups elsewhere; one that loads makes the list incomplete.
            if (listing.Error == ErrorCode.NotCoordinator)
            {
                continue;
            }

            if (listing.Error != ErrorCode.None)
            {
                response.ErrorCode = listing.Error;
                response.Groups.Clear();
                return response;
            }

            foreach (var group in listing.Groups)
            {
                var type = group.Type.ToString().ToLowerInvariant();
                if (IsWanted(states, group.State) && IsWanted(request.TypesFilter, type)
                    && context.MaySee(AclResourceType.Group, group.Id))
                {
                    var entry = response.Groups.Add();
                    (entry.GroupId, entry.ProtocolType) = (group.Id, group.ProtocolType);
                    (entry.GroupState, entry.GroupType) = (group.State, type);
                }
            }
        }

        return response;
    }

    // Kafka's brokers know the state NotReady as not_ready, and its clients send either.
    private static bool IsWanted(MessageList<string> filter, string value) =>
        filter.Count == 0 || filter.Contains(value, StringComparer.OrdinalIgnoreCase)
        || (value == "NotReady" && filter.Contains("not_ready", StringComparer.OrdinalIgnoreCase));
}
