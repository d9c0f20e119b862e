using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Cluster.Health;

/// <summary>A replica of this broker that is damaged, refuses its leader, or has none.</summary>
/// <param name="Partition">Topic and number.</param>
/// <param name="Floor">What the metadata says that a whole replica has at least.</param>
public sealed record TroubledReplica(TopicPartition Partition, LogEnd Floor)
{
    /// <summary>Whether it has less than it promised, and is not served for that.</summary>
    public bool IsDamaged { get; init; }

    /// <summary>Whether its leader lacks records that are committed here.</summary>
    public bool RefusesLeader { get; init; }

    /// <summary>Where its log ends for an election; <see cref="LogEnd.None"/> when it cannot be read.</summary>
    public LogEnd End { get; init; } = LogEnd.None;

    /// <summary>What it knows to be committed; -1 when its log cannot be read.</summary>
    public long HighWatermark { get; init; } = -1;

    /// <summary>Finds all of a running node. No other node is asked.</summary>
    public static IReadOnlyList<TroubledReplica> FindAll(ClusterNode node) =>
        FindAll(node.NodeId, node.Image, node.Replicas);

    /// <summary>The same from a broker's parts.</summary>
    internal static IReadOnlyList<TroubledReplica> FindAll(int nodeId, MetadataImage image, ReplicaRegistry replicas) =>
    [
        .. from topic in image.Topics
           from index in Enumerable.Range(0, topic.PartitionsCount)
           where topic.Partitions[index].HasReplica(nodeId)
           let found = Find(nodeId, replicas, new TopicPartition(topic.Name, index), topic.Partitions[index])
           where found is not null
           select found,
    ];

    /// <summary>Judges the damaged replicas of a broker or a cluster, given by their names.</summary>
    public static HealthCheck CheckDamaged(IReadOnlyCollection<string> names) => names.Count == 0
        ? HealthCheck.Ok("damaged-replicas", "no replica is damaged")
        : HealthCheck.Warning(
            "damaged-replicas",
            $"these replicas are damaged or gone: {HealthCheck.Some(names)}",
            "Check the disk; the broker's log names the damage. A damaged replica is fetched again once another "
            + "replica is the leader.");

    /// <summary>Judges the replicas that refuse their leader, given by their names.</summary>
    public static HealthCheck CheckRefusing(IReadOnlyCollection<string> names) => names.Count == 0
        ? HealthCheck.Ok("refusing-replicas", "no replica refuses its leader")
        : HealthCheck.Warning(
            "refusing-replicas",
            $"these replicas refuse a leader that lacks committed records: {HealthCheck.Some(names)}",
            "These replicas may have the only copy of the records that the leader lacks. If this persists, see the "
            + "broker's log, which names the offsets and says how to discard them.");

    private static TroubledReplica? Find(
        int nodeId, ReplicaRegistry replicas, TopicPartition partition, PartitionImage image)
    {
        if (replicas.DirectoryOf(partition) == DirectoryIds.Lost)
        {
            var damaged = new TroubledReplica(partition, image.Succession.Floor) { IsDamaged = true };
            return replicas.ConditionOf(partition) is { IsLost: true } remains
                ? damaged with { End = remains.TrustedEnd, HighWatermark = remains.CommittedEnd }
                : damaged;
        }

        if (replicas.FindReplica(partition) is not { Following: { Partition.Failure: ErrorCode.None } follower } replica
            || (image.Leader != PartitionImage.NoLeader && !follower.RefusesLeader))
        {
            return null;
        }

        var condition = replica.Condition;
        return new(partition, image.Succession.Floor)
        {
            RefusesLeader = follower.RefusesLeader,
            End = condition.EndInElection(image, nodeId),
            HighWatermark = condition.CommittedEnd,
        };
    }
}
