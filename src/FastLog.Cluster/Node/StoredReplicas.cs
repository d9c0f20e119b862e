using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster;

/// <summary>Holds what a start finds in the log directories against what the metadata says lies where.</summary>
internal static class StoredReplicas
{
    /// <summary>One line for each directory that the metadata knows and nobody found, with what is offline for it.</summary>
    public static void TellOffline(MetadataImage image, int nodeId, ReplicaRegistry replicas, ILogger logger)
    {
        var missing = new Dictionary<Guid, int>();
        var broker = image.FindBroker(nodeId);
        foreach (var (topic, index, partition) in image.AllPartitions())
        {
            var directory = partition.DirectoryOf(nodeId);
            if (partition.HasReplica(nodeId)
                && broker?.HasOnlineDirectory(directory) == false
                && replicas.FindReplica(new TopicPartition(topic.Name, index)) is null)
            {
                missing[directory] = missing.GetValueOrDefault(directory) + 1;
            }
        }
        foreach (var (directory, count) in missing)
        {
            logger.LogError(
                "{Count} partition(s) are offline because {Reason}. If they stay so, 'fastlog cluster health' says "
                + "what to do",
                count,
                directory == DirectoryIds.Lost
                    ? "their logs were damaged or gone at an earlier start"
                    : $"their log directory, id {UuidText.Format(directory)}, is offline or gone");
        }
    }
}
