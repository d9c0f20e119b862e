using FastLog.Client;

namespace FastLog.Operations.Groups;

/// <summary>A group with its lag in each topic that it reads.</summary>
/// <param name="Group">The group.</param>
/// <param name="Topics">The lag by topic; null where that of no partition is known.</param>
public sealed record SurveyedGroup(GroupListing Group, IReadOnlyDictionary<string, long?> Topics)
{
    /// <summary>The sum of the lags that are known; null when none is.</summary>
    public long? Lag => GroupSurvey.Sum(Topics.Values);

    /// <summary>Whether the lag leaves out a partition, because its leader did not tell its end offset.</summary>
    public bool IsPartial => PartialTopics.Count > 0;

    /// <summary>The topics of such partitions.</summary>
    public IReadOnlyList<string> PartialTopics { get; init; } = [];

    /// <summary>Its lag in time, without a trend.</summary>
    internal GroupStanding Standing { get; init; } = GroupStanding.Of([], Group.State);
}

/// <summary>Reads the lag of all groups with a few requests to each broker.</summary>
public static class GroupSurvey
{
    private const int SingleReadsMax = 8;

    /// <summary>The groups that the user may describe, sorted by id.</summary>
    /// <exception cref="KafkaException">A broker that is not fenced does not answer.</exception>
    public static async Task<IReadOnlyList<SurveyedGroup>> ReadAsync(
        AdminClient admin, CancellationToken cancellationToken)
    {
        var cluster = await admin.DescribeClusterAsync(cancellationToken).ConfigureAwait(false);
        var listed = await Task.WhenAll(cluster.Brokers.Select(broker =>
            ReadBrokerAsync(admin, broker.NodeId, cancellationToken))).ConfigureAwait(false);
        var groups = listed.SelectMany(ofBroker => ofBroker).DistinctBy(item => item.Group.GroupId)
            .OrderBy(item => item.Group.GroupId, StringComparer.Ordinal).ToList();
        var positions = groups.SelectMany(item => item.Positions ?? []);
        var ends = await new OffsetSurvey(admin, positions.Select(one => one.Partition).Distinct())
            .AskAsync(StartPosition.Latest, cancellationToken).ConfigureAwait(false);
        var withUnread = await PartitionLag.FindUnreadAsync(admin, positions.Select(WithEnd), cancellationToken)
            .ConfigureAwait(false);
        var surveyed = new SurveyedGroup[groups.Count];
        var limits = new ParallelOptions
        {
            MaxDegreeOfParallelism = SingleReadsMax,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForAsync(0, groups.Count, limits, async (index, token) =>
        {
            var (group, known) = groups[index];
            // Share groups commit nothing.
            var partitions = known is null
                ? await ReadSingleAsync(admin, group.GroupId, token).ConfigureAwait(false)
                : [.. known.Select(WithEnd).Select(withUnread)];
            surveyed[index] = new(group, partitions.GroupBy(item => item.Partition.Topic, item => item.Lag)
                .ToDictionary(topic => topic.Key, Sum))
            {
                PartialTopics =
                    [.. partitions.Where(one => one.IsMissing).Select(one => one.Partition.Topic).Distinct()],
                Standing = GroupStanding.Of(partitions, group.State),
            };
        }).ConfigureAwait(false);
        return surveyed;

        PartitionLag WithEnd(PartitionLag one) =>
            one with { End = ends.TryGetValue(one.Partition, out var end) ? end : null };
    }

    internal static long? Sum(IEnumerable<long?> lags) => lags.Any(lag => lag is not null) ? lags.Sum() : null;

    /// <summary>A broker's groups, each with the partitions that it has committed for or that a member owns.</summary>
    private static async Task<List<(GroupListing Group, List<PartitionLag>? Positions)>> ReadBrokerAsync(
        AdminClient admin, int brokerId, CancellationToken cancellationToken)
    {
        var groups = await admin.ListCoordinatedGroupsAsync(brokerId, cancellationToken).ConfigureAwait(false);
        var assigned = (await admin
            .ListAssignedPartitionsAsync(brokerId, groups.Select(one => one.Group), cancellationToken)
            .ConfigureAwait(false)).ToLookup(one => one.GroupId, one => one.Partition);
        return
        [
            .. groups.Select(one => (one.Group, one.Offsets?.Keys.Union(assigned[one.Group.GroupId])
                .Select(partition => new PartitionLag(
                    partition, one.Offsets.TryGetValue(partition, out var at) ? at.Offset : null, null, null))
                .ToList())),
        ];
    }

    private static async Task<IReadOnlyList<PartitionLag>> ReadSingleAsync(
        AdminClient admin, string groupId, CancellationToken cancellationToken)
    {
        try
        {
            return (await GroupLag.ReadAsync(admin, groupId, cancellationToken).ConfigureAwait(false)).Partitions;
        }
        catch (KafkaException)
        {
            return [];
        }
    }
}
