using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Transactions.World;

/// <summary>What a history's clients are like, as far as its seed says so at the beginning.</summary>
internal sealed record TransactionPlan
{
    /// <summary>Transactional ids of writers; each is used by two machines that take it from each other.</summary>
    public required int WritersCount { get; init; }

    /// <summary>Whether writers write to the same partitions, which lets their records interleave.</summary>
    public required bool SharesPartitions { get; init; }

    /// <summary>How long a transaction may be open.</summary>
    public required int TransactionTimeoutMs { get; init; }

    /// <summary>The longest time until a producer whose id was taken over takes it back.</summary>
    public required int ComebackMsMax { get; init; }

    /// <summary>The longest usual time between two batches of a writer.</summary>
    public int SendMsMax { get; init; } = 10;

    /// <summary>How many epochs of its first producer id a transactional id has left; null for all.</summary>
    public required int? EpochsLeft { get; init; }

    public static TransactionPlan Draw(SimulatedWorld world) => new()
    {
        WritersCount = world.Random.Next(1, 4),
        SharesPartitions = world.Happens(0.5),
        TransactionTimeoutMs = world.Pick([300, 2_000, 10_000]),
        ComebackMsMax = world.Pick([100, 1_000, 3_000]),
        EpochsLeft = world.Happens(0.3) ? world.Random.Next(1, 8) : null,
    };

    /// <summary>The cluster that they use.</summary>
    public static BrokerPlan DrawCluster(SimulatedWorld world)
    {
        var (brokersCount, replicasCount) = world.Pick([(1, 1), (2, 2), (3, 1), (3, 2), (3, 3), (3, 3)]);
        var isCombined = brokersCount != 2 && world.Happens(0.3);
        return BrokerPlan.Draw(world) with
        {
            BrokersCount = brokersCount,
            ControllersCount = isCombined ? brokersCount : 1,
            IsCombined = isCombined,
            ReplicasCount = replicasCount,
            InsyncReplicasMin = Math.Min(replicasCount, world.Pick([1, 2])),
            PartitionsCount = TransactionWorld.DataPartitionsCount,
            TransactionVersion = world.Pick<short>([0, 1, 2, 2, 2]),
            NoiseMs = world.Pick([6_000, 12_000, 20_000]),
            CalmMsMax = world.Pick([400, 1_000, 3_000]),
            SegmentBytes = world.Pick([2_000, 20_000, 1024 * 1024]),
            SyncMsMax = world.Pick([1, 5, 50]),
            Properties = $"""
                transactional.id.expiration.ms={world.Pick([5_000, int.MaxValue, int.MaxValue])}
                transaction.state.log.load.buffer.size=4096
                offsets.load.buffer.size=4096
                log.retention.ms=-1
                log.cleaner.backoff.ms=1000
                """,
        };
    }
}
