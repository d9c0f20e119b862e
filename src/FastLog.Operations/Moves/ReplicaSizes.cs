using FastLog.Client;

namespace FastLog.Operations.Moves;

/// <summary>How large the replicas are that brokers hold.</summary>
public sealed class ReplicaSizes
{
    private const long Unknown = -1;

    private readonly Dictionary<(int BrokerId, TopicAndPartition Partition), StoredReplica> _replicas;

    /// <summary>Knows what is given.</summary>
    public ReplicaSizes(IEnumerable<LogDirectoryDescription> directories) => _replicas = directories
        .SelectMany(directory => directory.Replicas
            .Where(replica => !replica.IsFuture)
            .Select(replica => ((directory.BrokerId, replica.Partition), replica)))
        .DistinctBy(replica => replica.Item1)
        .ToDictionary();

    /// <summary>Asks every broker that runs. Who does not answer holds nothing, as far as is known.</summary>
    public static async Task<ReplicaSizes> ReadAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        var cluster = await admin.DescribeClusterAsync(cancellationToken).ConfigureAwait(false);
        return await ReadAsync(admin, cluster.Brokers.Select(broker => broker.NodeId), null, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Asks some brokers for some topics, or with null for all.</summary>
    public static async Task<ReplicaSizes> ReadAsync(
        AdminClient admin, IEnumerable<int> brokerIds, string[]? topics, CancellationToken cancellationToken)
    {
        return new((await Task.WhenAll(brokerIds.Select(AskAsync)).ConfigureAwait(false)).SelectMany(found => found));

        async Task<IReadOnlyList<LogDirectoryDescription>> AskAsync(int brokerId)
        {
            try
            {
                return await admin.DescribeLogDirsAsync(brokerId, topics, cancellationToken).ConfigureAwait(false);
            }
            catch (KafkaException)
            {
                return [];
            }
        }
    }

    /// <summary>The size of a partition on a disk: that of its leader's replica, or the largest known one; -1 when
    /// none is.</summary>
    public long Of(TopicAndPartition partition, PartitionMetadata metadata) =>
        Find(partition, metadata)?.SizeInBytes ?? Unknown;

    /// <summary>What that same replica has in the object store; null unless it is known to be tiered.</summary>
    public ReplicaTiers? TiersOf(TopicAndPartition partition, PartitionMetadata metadata) =>
        Find(partition, metadata)?.Tiers;

    /// <summary>What must still be copied until all of the wanted replicas are in sync; -1 when the size is not
    /// known.</summary>
    public long BytesToCopy(TopicAndPartition partition, PartitionMetadata metadata, IEnumerable<int> wanted)
    {
        return Find(partition, metadata) is { } source
            ? wanted.Except(metadata.Isr)
                .Sum(id => Math.Max(0, Copied(source) - Copied(_replicas.GetValueOrDefault((id, partition)))))
            : Unknown;

        // What is in the object store is not copied.
        static long Copied(StoredReplica? replica) => replica?.Tiers?.LocalOnlyBytes ?? replica?.SizeInBytes ?? 0;
    }

    /// <summary>Adds sizes up; -1 when one of them is not known, since too low a sum would look nearly done.</summary>
    internal static long Sum(IEnumerable<long> sizes) =>
        sizes.Aggregate(0L, (sum, size) => sum < 0 || size < 0 ? Unknown : sum + size);

    private StoredReplica? Find(TopicAndPartition partition, PartitionMetadata metadata) =>
        _replicas.GetValueOrDefault((metadata.LeaderId, partition))
        ?? metadata.Replicas.Select(id => _replicas.GetValueOrDefault((id, partition)))
            .MaxBy(replica => replica?.SizeInBytes);
}
