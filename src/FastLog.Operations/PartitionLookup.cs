using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations;

/// <summary>Finds partitions with their metadata.</summary>
public static class PartitionLookup
{
    /// <summary>The partitions of topics, each once.</summary>
    /// <param name="admin">Whom to ask.</param>
    /// <param name="topics">Topics, with partitions or with none for all.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">UnknownTopicOrPartition, ...</exception>
    public static async Task<IReadOnlyList<(TopicAndPartition Partition, PartitionMetadata Metadata)>> FindAsync(
        AdminClient admin,
        IEnumerable<(string Topic, IReadOnlyList<int> Partitions)> topics,
        CancellationToken cancellationToken)
    {
        List<(TopicAndPartition Partition, PartitionMetadata Metadata)> found = [];
        foreach (var (topic, numbers) in topics)
        {
            var partitions = (await admin.DescribeTopicAsync(topic, cancellationToken)
                .ConfigureAwait(false)).Partitions;
            if (numbers.FirstOrDefault(number => number >= partitions.Count, -1) is >= 0 and var missing)
            {
                throw new KafkaException(
                    ErrorCode.UnknownTopicOrPartition,
                    $"topic {topic} has {Plural.Partitions(partitions.Count)}, so partition {missing} does not exist");
            }

            found.AddRange(partitions
                .Where(partition => numbers.Count == 0 || numbers.Contains(partition.Index))
                .Select(partition => (new TopicAndPartition(topic, partition.Index), partition)));
        }

        return [.. found.DistinctBy(item => item.Partition)];
    }

    /// <summary>The partitions of all topics, of the broker's own too.</summary>
    public static async Task<IReadOnlyList<(TopicAndPartition Partition, PartitionMetadata Metadata)>> FindAllAsync(
        AdminClient admin, CancellationToken cancellationToken) =>
        AllOf(await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false));

    internal static IReadOnlyList<(TopicAndPartition Partition, PartitionMetadata Metadata)> AllOf(
        IEnumerable<TopicMetadata> topics) =>
    [
        .. topics.SelectMany(topic =>
            topic.Partitions.Select(partition => (new TopicAndPartition(topic.Name, partition.Index), partition))),
    ];
}
