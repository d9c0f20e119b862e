using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Assigned = System.Collections.Generic.List<(string GroupId, FastLog.Client.TopicAndPartition Partition)>;

namespace FastLog.Client;

/// <content>What the members of many groups hold.</content>
public sealed partial class AdminClient
{
    private const int GroupsPerDescriptionMax = 1_000;

    /// <summary>The partitions that members hold, of groups that one broker coordinates. It takes few requests,
    /// except for streams groups. Share groups are left out, and groups that the broker does not describe.</summary>
    /// <exception cref="KafkaException">The broker cannot be reached.</exception>
    internal Task<Assigned> ListAssignedPartitionsAsync(
        int brokerId, IEnumerable<GroupListing> groups, CancellationToken cancellationToken) => RetryAsync(
        AdminErrors.OfNamedBroker,
        async () =>
        {
            Assigned assigned = [];
            foreach (var ofType in groups.Where(one => one.State != "Empty").GroupBy(one => one.Type))
            {
                var broker = await _cluster.BrokerAsync(brokerId, ConnectionUse.Requests, cancellationToken)
                    .ConfigureAwait(false);
                foreach (var ids in ofType.Select(one => one.GroupId).Chunk(GroupsPerDescriptionMax))
                {
                    assigned.AddRange(await (ofType.Key switch
                    {
                        "share" => Task.FromResult<Assigned>([]),
                        "consumer" => ListAssignedByBrokerAsync(broker, ids, cancellationToken),
                        "streams" => ListAssignedAsTasksAsync(broker, ids, cancellationToken),
                        _ => ListAssignedByClientsAsync(broker, ids, cancellationToken),
                    }).ConfigureAwait(false));
                }
            }

            return assigned;
        },
        cancellationToken);

    private static async Task<Assigned> ListAssignedByBrokerAsync(
        BrokerConnection broker, string[] groupIds, CancellationToken cancellationToken)
    {
        var request = new ConsumerGroupDescribeRequest();
        request.GroupIds.AddRange(groupIds.AsSpan());
        return
        [
            .. from described in (await broker.RequestAsync(request, cancellationToken).ConfigureAwait(false)).Groups
               from member in described.Members
               from partition in PartitionsOf(member.Assignment)
               select (described.GroupId, partition),
        ];
    }

    private static Task<Assigned> ListAssignedByClientsAsync(
        BrokerConnection broker, string[] groupIds, CancellationToken cancellationToken)
    {
        var request = new DescribeGroupsRequest();
        request.Groups.AddRange(groupIds.AsSpan());
        // The assignments are slices of the response's buffer.
        return broker.RequestAsync(
            request,
            Assigned (DescribeGroupsResponse response) =>
            [
                .. from described in response.Groups
                   from member in described.Members
                   from partition in AssignmentOf(described.ProtocolType, member)
                   select (described.GroupId, partition),
            ],
            cancellationToken);
    }

    private static async Task<Assigned> ListAssignedAsTasksAsync(
        BrokerConnection broker, string[] groupIds, CancellationToken cancellationToken)
    {
        Assigned assigned = [];
        foreach (var id in groupIds)
        {
            try
            {
                var group = await DescribeStreamsGroupAsync(broker, id, cancellationToken).ConfigureAwait(false);
                assigned.AddRange((group?.Members ?? []).SelectMany(one => one.Assignment, (_, held) => (id, held)));
            }
            catch (KafkaException e) when (e.ErrorCode != ErrorCode.NetworkException)
            {
                // One group that has moved, or that the user may not describe, must not hide the others.
            }
        }

        return assigned;
    }
}
