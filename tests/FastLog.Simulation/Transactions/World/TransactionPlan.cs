using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Transactions.World;

/// <summary>What a history's brokers and clients are like, as far as its seed says so at the beginning.</summary>
internal sealed record TransactionPlan
{
    public required int BrokersCount { get; init; }

    /// <summary>The feature <c>transaction.version</c>; with 2, some clients are still older.</summary>
    public required short TransactionVersion { get; init; }

    /// <summary>Transactional ids of writers; each is used by two machines that take it from each other.</summary>
    public required int WritersCount { get; init; }

    /// <summary>Whether writers write to the same partitions, which lets their records interleave.</summary>
    public required bool SharesPartitions { get; init; }

    /// <summary>How long things go wrong.</summary>
    public required int NoiseMs { get; init; }

    /// <summary>The longest time between two misfortunes.</summary>
    public required int CalmMsMax { get; init; }

    /// <summary>How long a transaction may be open.</summary>
    public required int TransactionTimeoutMs { get; init; }

    /// <summary>The longest time until a producer whose id was taken over takes it back.</summary>
    public required int ComebackMsMax { get; init; }

    /// <summary>After how long an id that nobody uses is forgotten.</summary>
    public required int IdExpirationMs { get; init; }

    public required int SegmentBytes { get; init; }

    public required int CommitJournalBytes { get; init; }

    /// <summary>The longest time a disk takes to sync.</summary>
    public required int SyncMsMax { get; init; }

    /// <summary>The longest time until a coordinator begins to read its log after a start.</summary>
    public required int LoadMsMax { get; init; }

    /// <summary>How many epochs of its first producer id a transactional id has left; null for all.</summary>
    public required int? EpochsLeft { get; init; }

    public static TransactionPlan Draw(SimulatedWorld world) => new()
    {
        BrokersCount = world.Pick([1, 2, 3, 3]),
        TransactionVersion = world.Pick<short>([0, 1, 2, 2, 2]),
        WritersCount = world.Random.Next(1, 4),
        SharesPartitions = world.Happens(0.5),
        NoiseMs = world.Pick([3_000, 6_000, 12_000]),
        CalmMsMax = world.Pick([200, 700, 2_000]),
        TransactionTimeoutMs = world.Pick([300, 2_000, 10_000]),
        ComebackMsMax = world.Pick([100, 1_000, 3_000]),
        IdExpirationMs = world.Pick([5_000, int.MaxValue, int.MaxValue]),
        SegmentBytes = world.Pick([2_000, 20_000, 1024 * 1024]),
        CommitJournalBytes = world.Pick([0, 0, 64 * 1024]),
        SyncMsMax = world.Pick([1, 5, 50]),
        LoadMsMax = world.Pick([1, 50, 500]),
        EpochsLeft = world.Happens(0.3) ? world.Random.Next(1, 8) : null,
    };
}
