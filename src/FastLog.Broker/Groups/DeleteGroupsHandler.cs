using FastLog.Broker.Authorization;
using FastLog.Broker.Changes;
using FastLog.Broker.Requests;
using FastLog.Broker.Shares;
using FastLog.Coordination;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Groups;

/// <summary>DeleteGroups: groups without members, with their offsets.</summary>
internal sealed class DeleteGroupsHandler(GroupCoordinator groups, ShareGroups shareGroups, ChangeReporter changes)
    : RequestHandler<DeleteGroupsRequest, DeleteGroupsResponse>
{
    internal override async ValueTask<DeleteGroupsResponse> HandleAsync(RequestContext context, DeleteGroupsRequest request)
    {
        var response = new DeleteGroupsResponse();
        var deletions = request.GroupsNames.Distinct(StringComparer.Ordinal).Select(id => DeleteAsync(id, context)).ToList();
        foreach (var result in await Task.WhenAll(deletions).ConfigureAwait(false))
        {
            response.Results.Add(result);
        }

        var made = response.Results.Where(result => result.ErrorCode == ErrorCode.None)
            .Select(result => new Change(ChangeKinds.GroupDeleted, Change.GroupType, result.GroupId, []));
        await changes.ReportAsync(context, made).ConfigureAwait(false);
        return response;
    }

    private async Task<DeleteGroupsResponse.DeletableGroupResult> DeleteAsync(string id, RequestContext context)
    {
        var refusal = context.Check(AclResourceType.Group, id);
        if (refusal == ErrorCode.None)
        {
            // A share group's state goes first. Groups of other types are not found by this.
            refusal = (await shareGroups.DeleteStateAsync(id, _ => true).ConfigureAwait(false)).Error;
        }

        return refusal is not (ErrorCode.None or ErrorCode.GroupIdNotFound)
            ? new() { GroupId = id, ErrorCode = refusal }
            : await groups.Shards.AskAsync<DeleteGroupsResponse.DeletableGroupResult>(
                id,
                (shard, turn, reply) => shard.OffsetProtocol.DeleteGroup(turn, id, reply),
                error => new() { GroupId = id, ErrorCode = error }).ConfigureAwait(false);
    }
}
