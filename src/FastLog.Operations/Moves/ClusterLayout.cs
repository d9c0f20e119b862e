using FastLog.Client;
using FastLog.Operations.Zones;
using FastLog.Protocol;

namespace FastLog.Operations.Moves;

/// <summary>Which broker holds which partition, and how large they are.</summary>
/// <param name="Brokers">All registered brokers.</param>
/// <param name="Partitions">All partitions, those of the brokers' own topics too.</param>
/// <param name="Ongoing">Moves that have begun and are not done.</param>
/// <param name="Sizes">How large the replicas are.</param>
public sealed record ClusterLayout(
    IReadOnlyList<PlacedBroker> Brokers,
    IReadOnlyList<(TopicAndPartition Partition, PartitionMetadata Metadata)> Partitions,
    IReadOnlyList<PartitionReassignment> Ongoing,
    ReplicaSizes Sizes)
{
    /// <summary>The ids of the topics, by their names.</summary>
    public IReadOnlyDictionary<string, Guid> TopicIds { get; private init; } = new Dictionary<string, Guid>();

    /// <summary>The racks that should lead, for the topics that name some.</summary>
    internal Dictionary<string, LeaderPreference> Preferences { get; init; } = [];

    /// <summary>Looks.</summary>
    public static async Task<ClusterLayout> ReadAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        var layout = await ReadPlacesAsync(admin, cancellationToken).ConfigureAwait(false);
        var topics = layout.Partitions.Select(item => item.Partition.Topic);
        return layout with
        {
            Ongoing = await admin.ListPartitionReassignmentsAsync(cancellationToken).ConfigureAwait(false),
            Sizes = await ReplicaSizes.ReadAsync(admin, cancellationToken).ConfigureAwait(false),
            Preferences = await TopicPreferences.ReadAsync(admin, topics, cancellationToken).ConfigureAwait(false),
        };
    }

    /// <summary>Looks only at the brokers and at where the partitions lie, for which no silent broker is awaited.
    /// </summary>
    public static async Task<ClusterLayout> ReadPlacesAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        var brokers =
            from broker in await admin.DescribeBrokersAsync(cancellationToken).ConfigureAwait(false)
            select new PlacedBroker(broker.NodeId, broker.Rack, !broker.IsFenced) { IsCordoned = broker.IsCordoned };
        var listed = await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
        return new([.. brokers], PartitionLookup.AllOf(listed), [], new([]))
        {
            TopicIds = listed.ToDictionary(topic => topic.Name, topic => topic.Id),
        };
    }

    /// <summary>All partitions as they lie when the ongoing moves are done.</summary>
    public IReadOnlyList<PlacedPartition> Placed()
    {
        var leaving = Ongoing.ToDictionary(move => move.Partition, move => move.RemovingReplicas);
        return
        [
            .. Partitions.Select(item => new PlacedPartition(
                item.Partition,
                [.. item.Metadata.Replicas.Except(leaving.GetValueOrDefault(item.Partition, []))],
                Math.Max(0, Sizes.Of(item.Partition, item.Metadata)))
            {
                Preference = Preferences.GetValueOrDefault(item.Partition.Topic),
            }),
        ];
    }

    /// <summary>What each broker holds and leads now, and will when partitions have moved.</summary>
    public IReadOnlyList<BrokerShare> SharesAfter(IReadOnlyList<PartitionMove> moves)
    {
        var moving = moves.Where(move => move.Error is null)
            .ToDictionary(move => new TopicAndPartition(move.Topic, move.Partition));
        var all = Partitions.Select(item =>
        {
            var size = Sizes.Of(item.Partition, item.Metadata);
            var (replicas, leader) = (item.Metadata.Replicas, item.Metadata.LeaderId);
            return moving.TryGetValue(item.Partition, out var move)
                ? (size, replicas, leader, After: move.NewReplicas, NewLeader: move.NewLeader)
                : (size, replicas, leader, After: replicas, NewLeader: leader);
        }).ToList();
        return
        [
            .. Brokers.Select(broker => new BrokerShare(
                broker.Id,
                broker.Rack,
                all.Count(item => item.replicas.Contains(broker.Id)),
                all.Count(item => item.After.Contains(broker.Id)),
                all.Count(item => item.leader == broker.Id),
                all.Count(item => item.NewLeader == broker.Id),
                ReplicaSizes.Sum(all.Where(item => item.replicas.Contains(broker.Id)).Select(item => item.size)),
                ReplicaSizes.Sum(all.Where(item => item.After.Contains(broker.Id)).Select(item => item.size)))),
        ];
    }
}

/// <summary>What a broker has of the cluster's partitions, now and when they have moved.</summary>
/// <param name="Broker">Its id.</param>
/// <param name="Rack">Its rack, or null.</param>
/// <param name="Replicas">Partitions that it holds.</param>
/// <param name="NewReplicas">Those that it will hold.</param>
/// <param name="Leaders">Partitions that it leads.</param>
/// <param name="NewLeaders">Those that it will lead.</param>
/// <param name="SizeBytes">Size of what it holds; -1 when that of a partition is not known.</param>
/// <param name="NewSizeBytes">The same for what it will hold.</param>
public sealed record BrokerShare(
    int Broker,
    string? Rack,
    int Replicas,
    int NewReplicas,
    int Leaders,
    int NewLeaders,
    long SizeBytes,
    long NewSizeBytes);
