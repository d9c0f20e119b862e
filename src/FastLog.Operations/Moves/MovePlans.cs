using FastLog.Client;
using FastLog.Operations.Zones;
using FastLog.Protocol;

namespace FastLog.Operations.Moves;

/// <summary>Turns what an operator wants into the moves that it takes.</summary>
public static class MovePlans
{
    /// <summary>What has to move, or to be led by another replica.</summary>
    /// <exception cref="KafkaException">A broker does not run.</exception>
    public static Reassignment Balance(ClusterLayout layout)
    {
        if (layout.Brokers.FirstOrDefault(broker => !broker.IsRunning) is { } missing)
        {
            throw new KafkaException(
                ErrorCode.BrokerNotAvailable,
                $"broker {missing.Id} is down, so its replicas cannot be relied on: start it, or move its partitions "
                + $"with fastlog cluster drain {missing.Id}");
        }

        var wanted = BalancePlanner.Plan(layout.Brokers, layout.Placed());
        return To(layout, wanted.ToDictionary(placed => placed.Partition, placed => placed.Replicas));
    }

    /// <summary>Where the broker's partitions go, and why some cannot.</summary>
    /// <exception cref="KafkaException">There is no such broker.</exception>
    public static Reassignment Drain(ClusterLayout layout, int brokerId)
    {
        if (layout.Brokers.All(broker => broker.Id != brokerId))
        {
            throw new KafkaException(
                ErrorCode.BrokerIdNotRegistered,
                $"there is no broker {brokerId}; the brokers are: "
                + $"{string.Join(", ", layout.Brokers.Select(broker => broker.Id))}");
        }

        var running = layout.Brokers.Where(broker => broker.IsRunning).Select(broker => broker.Id).ToHashSet();
        var othersCount = running.Count(id => id != brokerId);
        var cordoned = layout.Brokers.FirstOrDefault(one => one.IsRunning && one.IsCordoned && one.Id != brokerId);
        var wanted = DrainPlanner.Plan(brokerId, layout.Brokers, layout.Placed());
        return new(false, [.. layout.Partitions
            .Zip(wanted, (item, placed) => (item.Partition, item.Metadata, placed.Replicas))
            .Where(item => item.Metadata.Replicas.Contains(brokerId))
            .Select(item => new PartitionMove(
                item.Partition.Topic,
                item.Partition.Partition,
                item.Metadata.Replicas,
                item.Replicas,
                WhyNot(item.Metadata, item.Replicas)).With(item.Metadata, layout.Sizes))]);

        string? WhyNot(PartitionMetadata metadata, IReadOnlyList<int> replicas) =>
            replicas.Contains(brokerId)
                ? cordoned is not null && othersCount >= replicas.Count
                    ? $"has no broker to go to while broker {cordoned.Id} is cordoned"
                    : $"needs {replicas.Count} brokers, but only {othersCount} others are running: start another, or "
                        + "give it fewer replicas with 'fastlog cluster reassign --replicas'"
                : metadata.LeaderId < 0
                    ? "has no leader to copy from"
                    : replicas.FirstOrDefault(id => !running.Contains(id), -1) is >= 0 and var missing
                        ? $"cannot be completed while broker {missing} is down"
                        : null;
    }

    /// <summary>Has every partition led by its first replica.</summary>
    public static Reassignment PreferredLeaders(ClusterLayout layout) =>
        To(layout, layout.Placed().ToDictionary(placed => placed.Partition, placed => placed.Replicas));

    /// <summary>Puts partitions back where they were before they moved. Only those count that lie where the move was to
    /// take them: any other has not arrived, or somebody else has moved it on. One that lies where it was is left
    /// alone, whoever leads it.</summary>
    public static Reassignment Undo(ClusterLayout layout, IEnumerable<PartitionMove> moved)
    {
        var undone = (
            from move in moved
            join now in layout.Partitions on new TopicAndPartition(move.Topic, move.Partition) equals now.Partition
            where !now.Metadata.Replicas.SequenceEqual(move.Replicas)
            where now.Metadata.Replicas.ToHashSet().SetEquals(move.NewReplicas)
            select (now.Partition, move)).ToDictionary();
        var plan = To(layout, undone.ToDictionary(pair => pair.Key, pair => pair.Value.Replicas));
        return new(false, [.. plan.Partitions.Select(back =>
            WasLedByAnother(undone[new(back.Topic, back.Partition)]) && back.NewReplicas.Contains(back.Leader)
                ? back with { NewLeader = back.Leader }
                : back)]);

        // Electing the preferred leader would then be a change of its own, and no part of the way back.
        static bool WasLedByAnother(PartitionMove move) => move.Leader >= 0 && move.Leader != move.Replicas[0];
    }

    /// <summary>Puts one partition on these brokers, and has the first one lead it if its preference allows.</summary>
    /// <exception cref="KafkaException">There is no such partition, or it cannot lie there.</exception>
    public static Reassignment Place(ClusterLayout layout, TopicAndPartition partition, IReadOnlyList<int> replicas)
    {
        var brokers = layout.Brokers.Select(broker => broker.Id).ToList();
        if (replicas.Count == 0 || replicas.Intersect(brokers).Count() != replicas.Count)
        {
            throw new KafkaException(
                ErrorCode.InvalidReplicaAssignment,
                $"replicas must be different brokers out of {string.Join(", ", brokers)}");
        }

        var preferred = new PreferredReplicas(
            layout.Brokers.ToDictionary(broker => broker.Id, broker => broker.Rack), layout.Preferences);
        return layout.Placed().FirstOrDefault(placed => placed.Partition == partition) is { } present
            ? To(layout, new() { [partition] = preferred.Arrange(partition.Topic, present.Replicas, replicas) })
            : throw new KafkaException(ErrorCode.UnknownTopicOrPartition, $"there is no partition {partition}");
    }

    /// <summary>Spreads a whole topic evenly over some brokers.</summary>
    /// <param name="layout">The cluster.</param>
    /// <param name="topic">The topic.</param>
    /// <param name="brokerIds">The brokers; none for all that run and are not cordoned.</param>
    /// <param name="replicasCount">Replicas of each partition; null for as many as it has.</param>
    /// <exception cref="KafkaException">There is no such topic, or it cannot lie there.</exception>
    public static Reassignment Spread(
        ClusterLayout layout, string topic, IReadOnlyCollection<int> brokerIds, int? replicasCount)
    {
        var partitions = layout.Placed().Where(placed => placed.Partition.Topic == topic).ToList();
        if (partitions.Count == 0)
        {
            throw new KafkaException(ErrorCode.UnknownTopicOrPartition, $"there is no topic {topic}");
        }

        var open = layout.Brokers.Where(broker => broker.IsOpen).ToList();
        if (brokerIds.Except(open.Select(broker => broker.Id)).ToList() is [var refused, ..])
        {
            throw new KafkaException(
                ErrorCode.InvalidReplicaAssignment,
                $"broker {refused} is unknown, down or cordoned: choose from "
                + string.Join(", ", open.Select(broker => broker.Id)));
        }

        var brokers = open.Where(broker => brokerIds.Count == 0 || brokerIds.Contains(broker.Id)).ToList();
        var needed = replicasCount ?? partitions.Max(placed => placed.Replicas.Count);
        if (needed < 1 || needed > brokers.Count)
        {
            throw new KafkaException(
                ErrorCode.InvalidReplicationFactor,
                $"a partition cannot have {needed} replicas on {brokers.Count} broker(s)");
        }

        var wanted = TopicPlanner.Plan(brokers, partitions, replicasCount);
        return To(layout, wanted.ToDictionary(placed => placed.Partition, placed => placed.Replicas));
    }

    private static Reassignment To(ClusterLayout layout, Dictionary<TopicAndPartition, IReadOnlyList<int>> wanted) =>
        new(false, [.. layout.Partitions
            .Where(item => wanted.ContainsKey(item.Partition))
            .Select(item => (item.Partition, item.Metadata, Replicas: wanted[item.Partition]))
            .Where(item => !item.Metadata.Replicas.SequenceEqual(item.Replicas)
                || item.Metadata.LeaderId != item.Replicas[0])
            .Select(item => new PartitionMove(
                item.Partition.Topic,
                item.Partition.Partition,
                item.Metadata.Replicas,
                item.Replicas,
                item.Metadata.LeaderId < 0 ? "has no leader to copy from" : null)
                .With(item.Metadata, layout.Sizes) with
            {
                // The preferred leader is elected when all is copied.
                NewLeader = item.Replicas[0],
            })]);
}
