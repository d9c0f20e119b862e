using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>How members come and go.</content>
public sealed partial class AdminClient
{
    private const short FirstVersionWithLeavingMembers = 3;
    private const int LeavingEpoch = -1;

    /// <summary>A group's coordinator, and the last rebalances that it saw, the newest first. Kafka and older FastLog
    /// brokers report no rebalances. It takes Describe on the group.</summary>
    /// <exception cref="KafkaException">GroupAuthorizationFailed, CoordinatorNotAvailable, ...</exception>
    public Task<(int? CoordinatorId, IReadOnlyList<GroupRebalance> Rebalances)> DescribeGroupCoordinationAsync(
        string groupId, CancellationToken cancellationToken = default) =>
        AskCoordinatorAsync<(int?, IReadOnlyList<GroupRebalance>)>(
            AdminErrors.Read,
            groupId,
            async connection =>
            {
                var request = new DescribeClusterRequest { RebalancesOfGroup = groupId };
                var response = connection.Supports(ApiKey.DescribeCluster, 0)
                    ? await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false)
                    : new();
                ThrowOnError(response.ErrorCode, $"group {groupId}", response.ErrorMessage);
                return (
                    response.Brokers.FirstOrDefault(at => connection.Endpoint == new BrokerEndpoint(at.Host, at.Port))
                        ?.BrokerId,
                    [.. response.Rebalances.Select(RebalanceOf)]);
            },
            cancellationToken);

    /// <summary>Removes a member from a group of any type, so that the others get its partitions without waiting for
    /// its session to end. A consumer that still runs joins again. It takes Read on the group.</summary>
    /// <param name="groupId">The group.</param>
    /// <param name="member">A member id, or the instance id of a static member.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">UnknownMemberId, GroupIdNotFound, GroupAuthorizationFailed, ...</exception>
    public async Task RemoveGroupMemberAsync(
        string groupId, string member, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(member);
        var group = await DescribeGroupAsync(groupId, cancellationToken).ConfigureAwait(false);
        var found = group.Members.FirstOrDefault(one => one.MemberId == member)
            ?? group.Members.FirstOrDefault(one => one.InstanceId == member)
            ?? throw new KafkaException(
                ErrorCode.UnknownMemberId, $"group {groupId} has no member with the id or instance id '{member}'");
        await AskCoordinatorAsync(
            AdminErrors.Change,
            groupId,
            async connection =>
            {
                var error = await LeaveAsync(connection, group, found, cancellationToken).ConfigureAwait(false);
                ThrowOnError(error, $"member {member} of group {groupId}", null);
                return true;
            },
            cancellationToken).ConfigureAwait(false);
    }

    private static GroupRebalance RebalanceOf(DescribeClusterResponse.DescribedRebalance told) => new(
        told.AtMs,
        Enum.TryParse<RebalanceCause>(told.Cause, out var cause) ? cause : RebalanceCause.Unknown,
        told.MembersCount,
        told.MemberId,
        told.ClientId,
        told.ClientHost,
        told.ClientReason);

    // Share and streams groups do not answer LeaveGroup, so this sends the member's last heartbeat for it.
    private static async Task<ErrorCode> LeaveAsync(
        BrokerConnection connection, GroupDescription group, GroupMemberDescription member, CancellationToken token)
    {
        var (groupId, id) = (group.GroupId, member.MemberId);
        if (group.Type == "share")
        {
            ShareGroupHeartbeatRequest last = new() { GroupId = groupId, MemberId = id, MemberEpoch = LeavingEpoch };
            return (await connection.RequestAsync(last, token).ConfigureAwait(false)).ErrorCode;
        }

        if (group.Type == "streams")
        {
            StreamsGroupHeartbeatRequest last = new() { GroupId = groupId, MemberId = id, MemberEpoch = LeavingEpoch };
            return (await connection.RequestAsync(last, token).ConfigureAwait(false)).ErrorCode;
        }

        var request = new LeaveGroupRequest { GroupId = groupId };
        if (connection.Supports(ApiKey.LeaveGroup, FirstVersionWithLeavingMembers))
        {
            request.Members.Add(
                new() { MemberId = id, GroupInstanceId = member.InstanceId, Reason = "removed by an operator" });
        }
        else
        {
            request.MemberId = id;
        }

        var response = await connection.RequestAsync(request, token).ConfigureAwait(false);
        return response is { ErrorCode: ErrorCode.None, Members: [var only] } ? only.ErrorCode : response.ErrorCode;
    }
}
