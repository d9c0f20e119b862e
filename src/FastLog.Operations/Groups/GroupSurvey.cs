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
    internal bool IsPartial { get; init; }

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
            admin.ListCoordinatedGroupsAsync(broker.NodeId, cancellationToken))).ConfigureAwait(false);
        var groups = listed.SelectMany(ofBroker => ofBroker).DistinctBy(item => item.Group.GroupId)
            .OrderBy(item => item.Group.GroupId, StringComparer.Ordinal).ToList();
        var ends = await new OffsetSurvey(admin, groups.SelectMany(item => item.Offsets?.Keys ?? []).Distinct())
            .AskAsync(StartPosition.Latest, cancellationToken).ConfigureAwait(false);
        var withUnread = await PartitionLag
            .FindUnreadAsync(admin, groups.SelectMany(item => item.Offsets?.Select(LagOf) ?? []), cancellationToken)
            .ConfigureAwait(false);
        var surveyed = new SurveyedGroup[groups.Count];
        var limits = new ParallelOptions
        {
            MaxDegreeOfParallelism = SingleReadsMax,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForAsync(0, groups.Count, limits, async (index, token) =>
        {
            var (group, offsets) = groups[index];
            // Share groups commit nothing, and members may read without having committed yet.
            var partitions = offsets is null || (offsets.Count == 0 && group.State != "Empty")
                ? await ReadSingleAsync(admin, group.GroupId, token).ConfigureAwait(false)
                : [.. offsets.Select(LagOf).Select(withUnread)];
            surveyed[index] = new(group, partitions.GroupBy(item => item.Partition.Topic, item => item.Lag)
                .ToDictionary(topic => topic.Key, Sum))
            {
                IsPartial = offsets?.Keys.All(ends.ContainsKey) == false,
                Standing = GroupStanding.Of(partitions, group.State),
            };
        }).ConfigureAwait(false);
        return surveyed;

        PartitionLag LagOf(KeyValuePair<TopicAndPartition, OffsetAndMetadata> at) =>
            new(at.Key, at.Value.Offset, ends.TryGetValue(at.Key, out var end) ? end : null, null);
    }

    internal static long? Sum(IEnumerable<long?> lags) => lags.Any(lag => lag is not null) ? lags.Sum() : null;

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
