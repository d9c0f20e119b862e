using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Moves;

/// <summary>Gives topics that exist the copies that a new topic would get.</summary>
public static class MoreCopies
{
    public const int UsualReplicasCount = 3;
    public const int UsualInSyncMin = 2;
    public const string InSyncKey = "min.insync.replicas";

    /// <summary>Three, or fewer in a smaller cluster. A broker that is down counts, and a cordoned one does not.
    /// </summary>
    public static int ReplicasCountFor(IEnumerable<bool> areCordoned) =>
        Math.Clamp(areCordoned.Count(isCordoned => !isCordoned), 1, UsualReplicasCount);

    /// <summary>The partitions of these topics that get further replicas, or are still copying some.</summary>
    /// <exception cref="KafkaException">The cluster has fewer brokers than that.</exception>
    public static Reassignment Plan(ClusterLayout layout, IReadOnlySet<string> topics, int replicasCount)
    {
        if (replicasCount > layout.Brokers.Count)
        {
            throw new KafkaException(
                ErrorCode.InvalidReplicationFactor,
                $"a partition cannot have {replicasCount} replicas on {layout.Brokers.Count} broker(s)");
        }

        var wanted = CopyPlanner.Plan(layout.Brokers, layout.Placed(), topics, replicasCount)
            .ToDictionary(placed => placed.Partition, placed => placed.Replicas);
        var moving = layout.Ongoing.Select(move => move.Partition).ToHashSet();
        var registered = layout.Brokers.Select(broker => broker.Id).ToHashSet();
        var down = layout.Brokers.Where(broker => !broker.IsRunning).Select(broker => broker.Id).ToList();
        return new(
            false,
            [
                .. from item in layout.Partitions
                   let replicas = wanted.GetValueOrDefault(item.Partition)
                   where replicas is not null
                       && (item.Metadata.Replicas.Count(registered.Contains) < replicasCount
                           || moving.Contains(item.Partition))
                   select new PartitionMove(
                       item.Partition.Topic,
                       item.Partition.Partition,
                       item.Metadata.Replicas,
                       replicas,
                       WhyNot(item.Metadata, replicas)).With(item.Metadata, layout.Sizes),
            ]);

        string? WhyNot(PartitionMetadata metadata, IReadOnlyList<int> replicas) =>
            metadata.LeaderId < 0 ? "has no leader to copy from"
            : replicas.Count < replicasCount ? $"needs {replicasCount} brokers that run and are not cordoned"
            : replicas.Intersect(down).ToList() is [var id, ..] ? $"cannot be completed while broker {id} is down"
            : null;
    }
}
