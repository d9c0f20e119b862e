using FastLog.Protocol;

namespace FastLog.Client;

/// <summary>Offsets that are wrong in one replica, and stay so for now.</summary>
/// <param name="BrokerId">The broker that holds it.</param>
/// <param name="Partition">Topic and number.</param>
/// <param name="FirstOffset">The first of them.</param>
/// <param name="EndOffset">The one behind the last.</param>
/// <param name="State">Why they stay so.</param>
/// <param name="Brokers">Who may have a whole copy and does not give it now, or whose records differ.</param>
public sealed record DamagedRecords(
    int BrokerId,
    TopicAndPartition Partition,
    long FirstOffset,
    long EndOffset,
    DamageState State,
    IReadOnlyList<int> Brokers);

/// <summary>What a broker knows of damaged records, and how far its last verification is.</summary>
/// <param name="Ranges">What is wrong now.</param>
public sealed record BrokerDamage(IReadOnlyList<DamagedRecords> Ranges)
{
    /// <summary>The id of its last verification; 0 when there was none since its start.</summary>
    public long VerificationId { get; init; }

    /// <summary>A sentence for each partition that a coordinator or the schema registry cannot load.</summary>
    public IReadOnlyList<string> CoordinatorProblems { get; init; } = [];

    /// <summary>Whether that still runs.</summary>
    public bool IsVerifying { get; init; }

    /// <summary>What it has read.</summary>
    public long ReadBytes { get; init; }

    /// <summary>The size of its logs when it began.</summary>
    public long TotalBytes { get; init; }

    /// <summary>Damaged ranges and replicas that the broker has found since then.</summary>
    public long FoundCount { get; init; }

    /// <summary>Ranges that the broker has replaced since then.</summary>
    public long RepairedCount { get; init; }

    /// <summary>Replicas that it could not read, since they are offline.</summary>
    public int UnreadCount { get; init; }

    /// <summary>What is wrong with its object store; null when nothing is.</summary>
    internal string? StoreProblem { get; init; }
}
