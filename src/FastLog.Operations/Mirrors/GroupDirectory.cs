using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Operations.Groups;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>The groups of one cluster, and their coordinators. A broker's list lacks the groups of a coordinator that
/// is down without saying so. This one says what is unknown, and does not let it hold up the other groups.</summary>
internal sealed class GroupDirectory
{
    private const int StableLooksMax = 4;

    private static readonly TimeSpan StableLookPause = TimeSpan.FromMilliseconds(200);

    private readonly AdminClient _admin;
    private readonly SortedDictionary<string, (GroupListing Group, int BrokerId)> _listed = new(StringComparer.Ordinal);
    private readonly HashSet<int> _answeringBrokers = [];

    // Empty where the user may not see the topic, or where the cluster does not place groups as Kafka does.
    private IReadOnlyList<PartitionMetadata> _offsetsTopic = [];

    private GroupDirectory(AdminClient admin) => _admin = admin;

    /// <summary>The groups that were listed, sorted.</summary>
    public IEnumerable<GroupListing> Groups => _listed.Values.Select(one => one.Group);

    /// <summary>Why the cluster may have other groups too.</summary>
    public List<string> Gaps { get; } = [];

    /// <summary>Whether the user may not see the offsets topic, which alone shows a coordinator that is down.</summary>
    public bool MayHideGaps { get; private init; }

    /// <exception cref="KafkaException">No broker answers, or one refuses for good.</exception>
    public static async Task<GroupDirectory> ListAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        var before = await PartitionsAsync().ConfigureAwait(false);
        var directory = new GroupDirectory(admin) { MayHideGaps = before is null };
        foreach (var (brokerId, groups, failure) in
            await admin.ListGroupsByBrokerAsync(cancellationToken).ConfigureAwait(false))
        {
            groups.ForEach(group => directory._listed[group.GroupId] = (group, brokerId));
            if (failure is null)
            {
                directory._answeringBrokers.Add(brokerId);
            }
            else
            {
                directory.Gaps.Add($"the groups of broker {brokerId} are unknown: {failure.Message}");
            }
        }

        directory.Place(before ?? [], await PartitionsAsync().ConfigureAwait(false) ?? []);
        return directory;

        Task<IReadOnlyList<PartitionMetadata>?> PartitionsAsync() =>
            InternalTopics.PartitionsAsync(admin, InternalTopics.ConsumerOffsets, cancellationToken);
    }

    public GroupListing? Find(string id) => _listed.TryGetValue(id, out var one) ? one.Group : null;

    /// <summary>The offsets that groups have in some topics, sorted by group, and why others are unknown.</summary>
    public async Task<(List<GroupPositions> Groups, List<string> Problems)> ReadAsync(
        IEnumerable<GroupListing> groups, HashSet<string> topics, CancellationToken cancellationToken)
    {
        ConcurrentQueue<GroupPositions> found = [];
        var problems =
            await ForEachAsync(groups, group => group.GroupId, ReadOneAsync, cancellationToken).ConfigureAwait(false);
        return ([.. found.OrderBy(group => group.Id, StringComparer.Ordinal)], [.. Gaps, .. problems]);

        async Task ReadOneAsync(GroupListing group)
        {
            var all = await GroupPositions.ReadAsync(_admin, group, cancellationToken).ConfigureAwait(false);
            found.Enqueue(all.In(topics.Contains));
        }
    }

    /// <summary>Does the same for many groups. It skips those in the <see cref="Gaps"/>, and the rest of those whose
    /// coordinator fails, so an outage costs at most one timeout.</summary>
    /// <returns>Why some failed, sorted.</returns>
    public async Task<List<string>> ForEachAsync<T>(
        IEnumerable<T> items, Func<T, string> groupOf, Func<T, Task> work, CancellationToken cancellationToken)
    {
        var lanes = items.GroupBy(item => CoordinatorOf(groupOf(item)))
            .Where(lane => lane.Key is not { } brokerId || _answeringBrokers.Contains(brokerId));
        var problems = await Task.WhenAll(lanes.Select(RunAsync)).ConfigureAwait(false);
        return [.. problems.SelectMany(some => some).Distinct().Order(StringComparer.Ordinal)];

        Task<List<string>> RunAsync(IEnumerable<T> lane) =>
            MirrorLink.ForEachAsync(lane, work, stopsAll: IsOutage, cancellationToken);
    }

    /// <summary>Finds out of which groups an open transaction may hold offsets: of those whose partition of the offsets
    /// topic is not known to be free of open transactions.</summary>
    public async Task<Func<string, bool>> FindUndecidedAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        // In this order, a stable offset that has reached the end shows that all earlier transactions are decided.
        var partitions = _offsetsTopic.Select(one => new TopicAndPartition(InternalTopics.ConsumerOffsets, one.Index));
        var ends = await new OffsetSurvey(_admin, partitions)
            .AskAsync(StartPosition.Latest, cancellationToken).ConfigureAwait(false);

        // A stream processor on other topics always has an open transaction, but each one ends soon.
        HashSet<int> decided = [];
        for (var look = 0; look < StableLooksMax && decided.Count < ends.Count; look++)
        {
            await Task.Delay(look * StableLookPause, time, cancellationToken).ConfigureAwait(false);
            var stable = await new OffsetSurvey(_admin, ends.Keys, IsolationLevel.ReadCommitted)
                .AskAsync(StartPosition.Latest, cancellationToken).ConfigureAwait(false);
            decided.UnionWith(stable.Where(one => one.Value >= ends[one.Key]).Select(one => one.Key.Partition));
        }

        return id => PartitionOf(id) is not { } partition || !decided.Contains(partition.Index);
    }

    private static bool IsOutage(ErrorCode error) => error is ErrorCode.CoordinatorNotAvailable
        or ErrorCode.NotCoordinator or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NetworkException
        or ErrorCode.RequestTimedOut;

    private void Place(IReadOnlyList<PartitionMetadata> before, IReadOnlyList<PartitionMetadata> after)
    {
        // While a partition moves, its old and its new leader may both leave its groups out.
        Gaps.AddRange(
            from partition in after
            let cause = partition.LeaderId < 0 ? "has no leader"
                : !_answeringBrokers.Contains(partition.LeaderId) ? "has a leader that did not answer"
                : (before.ElementAtOrDefault(partition.Index) ?? partition).LeaderId != partition.LeaderId
                    ? "has just changed its leader"
                : null
            where cause is not null
            select $"{InternalTopics.ConsumerOffsets}-{partition.Index} {cause}, so its groups are unknown");
        _offsetsTopic = after;
        if (_listed.Any(one => PartitionOf(one.Key)?.LeaderId != one.Value.BrokerId))
        {
            _offsetsTopic = [];
        }
    }

    private int? CoordinatorOf(string id) =>
        _listed.TryGetValue(id, out var one) ? one.BrokerId : PartitionOf(id)?.LeaderId;

    private PartitionMetadata? PartitionOf(string id) =>
        _offsetsTopic.Count > 0 ? _offsetsTopic[OffsetsTopic.PartitionOf(id, _offsetsTopic.Count)] : null;
}
