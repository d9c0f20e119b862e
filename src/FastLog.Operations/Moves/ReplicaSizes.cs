using FastLog.Client;

namespace FastLog.Operations.Moves;

/// <summary>How large the replicas are that brokers hold.</summary>
public sealed class ReplicaSizes
{
    private const long Unknown = -1;

    private readonly Dictionary<(int BrokerId, TopicAndPartition Partition), long> _bytes;

    /// <summary>Knows what is given.</summary>
    public ReplicaSizes(IEnumerable<LogDirectoryDescription> directories) => _bytes = directories
        .SelectMany(directory => directory.Replicas
            .Where(replica => !replica.IsFuture)
            .Select(replica => ((directory.BrokerId, replica.Partition), replica.SizeInBytes)))
        .DistinctBy(replica => replica.Item1)
        .ToDictionary();

    /// <summary>Asks every broker that runs. Who does not answer holds nothing, as far as is known.</summary>
    public static async Task<ReplicaSizes> ReadAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        var cluster = await admin.DescribeClusterAsync(cancellationToken).ConfigureAwait(false);
        return new(
            (await Task.WhenAll(cluster.Brokers.Select(AskAsync)).ConfigureAwait(false)).SelectMany(found => found));

        async Task<IReadOnlyList<LogDirectoryDescription>> AskAsync(BrokerMetadata broker)
        {
            try
            {
                return await admin.DescribeLogDirsAsync(broker.NodeId, null, cancellationToken).ConfigureAwait(false);
            }
            catch (KafkaException)
            {
                return [];
            }
        }
    }

    /// <summary>The size of a partition: that of its leader's replica, or the largest known one; -1 when none
    /// is.</summary>
    public long Of(TopicAndPartition partition, PartitionMetadata metadata) =>
        _bytes.TryGetValue((metadata.LeaderId, partition), out var size)
            ? size
            : metadata.Replicas.Max(id => _bytes.GetValueOrDefault((id, partition), Unknown));

    /// <summary>What must still be copied until all of the wanted replicas are in sync; -1 when the size is not
    /// known.</summary>
    public long BytesToCopy(TopicAndPartition partition, PartitionMetadata metadata, IEnumerable<int> wanted)
    {
        var size = Of(partition, metadata);
        return size == Unknown
            ? Unknown
            : wanted.Except(metadata.Isr)
                .Sum(id => Math.Max(0, size - _bytes.GetValueOrDefault((id, partition))));
    }
}
