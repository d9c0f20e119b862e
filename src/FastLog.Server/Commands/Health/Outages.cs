using FastLog.Client;

namespace FastLog.Server.Commands.Health;

/// <summary>Asks a cluster for what explains partitions without a leader.</summary>
internal static class Outages
{
    // A broker that has died and is not fenced yet must not hold up the command that shows it.
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The outages among some partitions. Where all have a leader, nobody is asked.</summary>
    public static async Task<IReadOnlyDictionary<TopicAndPartition, Outage>> ReadAsync(
        AdminClient admin,
        IEnumerable<(TopicAndPartition Partition, PartitionMetadata Metadata)> partitions,
        CancellationToken cancellationToken)
    {
        var offline = partitions.Where(item => item.Metadata.LeaderId < 0).DistinctBy(item => item.Partition).ToList();
        if (offline.Count == 0)
        {
            return new Dictionary<TopicAndPartition, Outage>();
        }

        var candidates = await admin
            .ListLeaderCandidatesAsync([.. offline.Select(item => item.Partition.Topic).Distinct()], cancellationToken)
            .ConfigureAwait(false);
        var cluster = await admin.DescribeClusterAsync(cancellationToken).ConfigureAwait(false);
        int[] running =
        [
            .. offline.SelectMany(item => item.Metadata.Replicas).Intersect(cluster.Brokers.Select(one => one.NodeId)),
        ];
        var answers = await Task.WhenAll(running.Select(id => AskAsync(admin, id, cancellationToken)))
            .ConfigureAwait(false);
        var logs = answers.SelectMany(answer => answer ?? []).ToLookup(log => log.Partition);
        int[] silent = [.. running.Where((_, index) => answers[index] is null)];
        return offline.ToDictionary(
            item => item.Partition,
            item => new Outage(
                item.Metadata,
                candidates.GetValueOrDefault(item.Partition) ?? new([], []),
                running,
                [.. logs[item.Partition]])
            {
                Silent = silent,
            });
    }

    private static async Task<IReadOnlyList<ReplicaTrouble>?> AskAsync(
        AdminClient admin, int brokerId, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerTimeout);
        try
        {
            return await admin.ListReplicaTroublesAsync(brokerId, limit.Token).ConfigureAwait(false);
        }
        catch (Exception e)
            when (e is KafkaException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            // Who may see a topic need not see the brokers' disks.
            return null;
        }
    }
}
