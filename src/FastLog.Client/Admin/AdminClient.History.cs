using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>What one broker knows of the last hour, and of all its groups.</content>
public sealed partial class AdminClient
{
    /// <summary>The traffic and disks of a broker. It takes Describe on the cluster. The answer is empty from Kafka,
    /// from an older FastLog, and from a broker that serves no console.</summary>
    /// <param name="brokerId">The broker that is described.</param>
    /// <param name="askedId">The broker that is asked: the same one, or one that may have a copy.</param>
    /// <param name="afterMs">Only samples after this time.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">The broker cannot be reached, or refuses.</exception>
    public async Task<BrokerHistoryDescription> DescribeBrokerHistoryAsync(
        int brokerId, int askedId, long afterMs = 0, CancellationToken cancellationToken = default)
    {
        var request = new DescribeClusterRequest { HistoryOfBroker = brokerId, HistoryAfterMs = afterMs };
        var response = await AskForDetailsAsync(askedId, request, cancellationToken).ConfigureAwait(false);
        return new(
            [.. response.Traffic.Select(point => TrafficSample.FromFigures(point.AtMs, point.Figures))],
            [.. response.Disks.Select(disk => new DiskUse(disk.Path, disk.LogBytes, disk.TotalBytes, disk.FreeBytes))]);
    }

    /// <summary>A group's past lag and a share group's records in flight, as one broker knows them. It takes Describe
    /// on the group and on its topics. The answer is empty from Kafka and from an older FastLog.</summary>
    /// <exception cref="KafkaException">The broker cannot be reached, or refuses.</exception>
    public async Task<GroupActivity> DescribeGroupActivityAsync(
        string groupId, int brokerId, CancellationToken cancellationToken = default)
    {
        var response = await AskForDetailsAsync(brokerId, new() { ActivityOfGroup = groupId }, cancellationToken)
            .ConfigureAwait(false);
        return new(
            [
                .. response.Lags.Select(point =>
                    new PastLag(point.AtMs, point.Lag, point.PartitionsCount) { BehindMs = IfKnown(point.BehindMs) }),
            ],
            [
                .. response.Queues.Select(queue => new QueueFigures(
                    new(queue.Topic, queue.PartitionIndex),
                    queue.InFlight,
                    queue.DeadLettersWaiting,
                    queue.Accepted,
                    queue.Redelivered,
                    queue.Archived)),
            ]);
    }

    /// <summary>The groups that a broker coordinates, each with what it has committed, in two requests however many
    /// there are. The offsets are null where the broker refuses them, and for share groups, which commit none.
    /// </summary>
    /// <exception cref="KafkaException">The broker cannot be reached.</exception>
    public Task<IReadOnlyList<(GroupListing Group, IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata>? Offsets)>>
        ListCoordinatedGroupsAsync(int brokerId, CancellationToken cancellationToken = default) =>
        RetryAsync<IReadOnlyList<(GroupListing, IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata>?)>>(
            AdminErrors.OfNamedBroker,
            async () =>
            {
                var groups = await ListGroupsAsync(brokerId, new(), cancellationToken).ConfigureAwait(false);
                var request = new OffsetFetchRequest();
                foreach (var group in groups.Where(group => group.Type != "share"))
                {
                    request.Groups.Add(new() { GroupId = group.GroupId, Topics = null });
                }

                var response = request.Groups.Count == 0
                    ? new OffsetFetchResponse()
                    : await AskBrokerAsync(brokerId, request, cancellationToken).ConfigureAwait(false);
                var offsets = response.Groups.Where(group => group.ErrorCode == ErrorCode.None)
                    .ToDictionary(group => group.GroupId, group => GroupOffsets.Read(group, group.GroupId));
                return [.. groups.Select(group => (group, offsets.GetValueOrDefault(group.GroupId)))];
            },
            cancellationToken);
}
