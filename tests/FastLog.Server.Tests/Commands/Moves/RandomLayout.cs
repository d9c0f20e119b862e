using FastLog.Operations.Moves;

namespace FastLog.Server.Tests.Commands.Moves;

/// <summary>Clusters to plan for: partitions that lie anywhere, with as many replicas each.</summary>
internal sealed class RandomLayout
{
    /// <summary>The cluster of a seed.</summary>
    /// <param name="seed">Any number.</param>
    /// <param name="racksMax">Among how many racks the brokers are shared; 0 for none.</param>
    /// <param name="sizeMax">Partitions are smaller.</param>
    public RandomLayout(int seed, int racksMax = 0, int sizeMax = 1)
    {
        var random = new Random(seed);
        var brokersCount = random.Next(2, 9);
        ReplicasCount = random.Next(1, Math.Min(4, brokersCount));
        Brokers =
        [
            .. Enumerable.Range(1, brokersCount)
                .Select(id => new PlacedBroker(id, racksMax == 0 ? null : $"r{random.Next(racksMax)}")),
        ];
        // Some brokers have just come, and hold nothing.
        int[] old = [.. Enumerable.Range(1, random.Next(ReplicasCount, brokersCount + 1))];
        Partitions =
        [
            .. Enumerable.Range(0, random.Next(60)).Select(index =>
            {
                random.Shuffle(old);
                return new PlacedPartition(new("t", index), old[..ReplicasCount], random.Next(sizeMax));
            }),
        ];
    }

    public IReadOnlyList<PlacedBroker> Brokers { get; }

    public IReadOnlyList<PlacedPartition> Partitions { get; }

    public int ReplicasCount { get; }

    /// <summary>Over how many racks a partition is spread.</summary>
    public int RacksCount(PlacedPartition partition) =>
        partition.Replicas.Select(id => Brokers.Single(broker => broker.Id == id).Rack).Distinct().Count();

    /// <summary>How many replicas each broker holds, or leads.</summary>
    public IReadOnlyList<int> Counts(IReadOnlyList<PlacedPartition> partitions, bool areLeaders = false) =>
    [
        .. Brokers.Select(broker => partitions.Count(partition =>
            areLeaders ? partition.Replicas[0] == broker.Id : partition.Replicas.Contains(broker.Id))),
    ];

    /// <summary>How many replicas would have to be copied.</summary>
    public int CopiesCount(IReadOnlyList<PlacedPartition> planned) =>
        Partitions.Zip(planned, (before, after) => after.Replicas.Except(before.Replicas).Count()).Sum();

    /// <summary>What must hold whatever is planned.</summary>
    public bool IsSound(IReadOnlyList<PlacedPartition> planned) =>
        planned.Zip(Partitions).All(pair => pair.First.Partition == pair.Second.Partition)
        && planned.All(partition => partition.Replicas.Count == ReplicasCount
            && partition.Replicas.Distinct().Count() == ReplicasCount
            && partition.Replicas.All(id => Brokers.Any(broker => broker.Id == id)));
}
