using System.Collections.Concurrent;
using FastLog.Client;

namespace FastLog.Operations.Mirrors;

/// <summary>Compares where the logs start. A leader raises its start to the source's by itself, but nothing brings back
/// what was deleted only here.</summary>
internal sealed class StartComparison(MirrorLink link)
{
    // Records that have expired stay so, and a search by time may cost the source a read from its object store.
    private readonly HashSet<LateStart> _expired = [];

    public async Task<Comparison> CompareAsync(MirrorView view, CancellationToken cancellationToken)
    {
        // The copy is asked first, so that it never starts later by mere timing.
        var here = new OffsetSurvey(link.Here, view.Followed.SelectMany(one => one.Partitions, (_, p) => p.Partition));
        var starts = await here.AskAsync(StartPosition.Earliest, cancellationToken).ConfigureAwait(false);
        var source = new OffsetSurvey(link.Source, here.Available.Where(partition => starts[partition] > 0));
        var sourceStarts = await source.AskAsync(StartPosition.Earliest, cancellationToken).ConfigureAwait(false);
        var later = source.Available.Where(partition => starts[partition] > sourceStarts[partition]).ToList();
        var limits = await ReadLimitsAsync(later, cancellationToken).ConfigureAwait(false);
        var late = later.ConvertAll(one => new LateStart(one, starts[one], limits[one.Topic]));

        _expired.IntersectWith(late);
        var unanswered = await FindTooOldAsync(late, cancellationToken).ConfigureAwait(false);
        var unmeasured = await FindTooLargeAsync(late, cancellationToken).ConfigureAwait(false);
        late.RemoveAll(one => unmeasured.Count > 0 && MayBeTooLarge(one));
        var unknown = here.Missing.Select(one => one.Message).Concat(unmeasured).Select(cause => $"here, {cause}")
            .Concat(source.Missing.Concat(unanswered).Select(one => $"at the source, {one.Message}"));
        return Comparison.Of(
        [
            .. late.ExceptBy(unanswered.Select(one => one.Partition), one => one.Partition)
                .Select(one => one.ToDifference(_expired.Contains(one))),
            .. unknown.Select(cause => new Difference(cause, DifferenceKind.Pending)),
        ]);
    }

    private async Task<Dictionary<string, RetentionLimits>> ReadLimitsAsync(
        List<TopicAndPartition> partitions, CancellationToken cancellationToken)
    {
        var configs = await TopicSync
            .ConfigsAsync(link.Here, partitions.Select(one => one.Topic), SourceConfigs.Retention, cancellationToken)
            .ConfigureAwait(false);
        return configs.ToDictionary(topic => topic.Key, topic => RetentionLimits.Of(topic.Value));
    }

    /// <returns>The partitions for which the source has not answered.</returns>
    private async Task<IReadOnlyList<PartitionOutcome>> FindTooOldAsync(
        List<LateStart> late, CancellationToken cancellationToken)
    {
        var nowMs = link.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var wanted = late.Except(_expired).Where(one => one.Limits.Ms < nowMs)
            .ToDictionary(one => one.Partition, one => StartPosition.AtTimestamp(nowMs - one.Limits.Ms!.Value));
        var (found, missing) = await link.Source
            .ListAvailableOffsetsAsync(wanted, cancellationToken: cancellationToken).ConfigureAwait(false);
        _expired.UnionWith(
            late.Where(one => found.TryGetValue(one.Partition, out var kept) && one.IsDueToAge(kept.Offset)));
        return missing;
    }

    private bool MayBeTooLarge(LateStart start) => start.Limits.Bytes >= 0 && !_expired.Contains(start);

    /// <returns>Why brokers have not told their sizes, unless the others' answers were enough.</returns>
    private async Task<List<string>> FindTooLargeAsync(List<LateStart> late, CancellationToken cancellationToken)
    {
        var limited = late.Where(MayBeTooLarge).ToDictionary(one => one.Partition);
        if (limited.Count == 0)
        {
            return [];
        }

        var topics = limited.Keys.Select(partition => partition.Topic).ToHashSet();
        var cluster = await link.Here.DescribeClusterAsync(cancellationToken).ConfigureAwait(false);
        ConcurrentQueue<IEnumerable<StoredReplica>> answers = [];
        var problems = await MirrorLink
            .ForEachAsync(cluster.Brokers.Select(broker => broker.NodeId), AskAsync, cancellationToken)
            .ConfigureAwait(false);
        _expired.UnionWith(answers.SelectMany(replicas => replicas)
            .Where(replica => limited.GetValueOrDefault(replica.Partition)?.IsDueToSize(replica) == true)
            .Select(replica => limited[replica.Partition]));
        return late.Exists(MayBeTooLarge) ? problems : [];

        async Task AskAsync(int nodeId)
        {
            var found = await link.Here.DescribeLogDirsAsync(nodeId, topics, cancellationToken).ConfigureAwait(false);
            answers.Enqueue(found.SelectMany(directory => directory.Replicas));
        }
    }
}
