using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Balancing;

/// <summary>How automatic balancing is configured.</summary>
/// <param name="IsEnabled">Whether it is on.</param>
/// <param name="IntervalMs">How often it plans, and how long the cluster must have been calm.</param>
/// <param name="BrokerGoneMs">After so long a broker that is down is replaced; negative for never.</param>
/// <param name="DiskPercentMax">A disk that is fuller is relieved.</param>
/// <param name="ThrottleBytesPerSecond">What its copies may take from and to each broker.</param>
public sealed record BalanceSettings(
    bool IsEnabled, long IntervalMs, long BrokerGoneMs, int DiskPercentMax, long ThrottleBytesPerSecond);

/// <summary>A log directory.</summary>
/// <param name="TotalBytes">The size of its file system.</param>
/// <param name="FreeBytes">What is free of it.</param>
/// <param name="Partitions">What lies in it.</param>
public sealed record SeenDisk(long TotalBytes, long FreeBytes, IReadOnlySet<TopicAndPartition> Partitions)
{
    /// <summary>What fits until so many percent are used; negative when more are.</summary>
    public long RoomBytes(int percent) => FreeBytes - (long)(TotalBytes * ((100 - percent) / 100.0));
}

/// <summary>A registered broker.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Rack">Its rack, or null.</param>
/// <param name="IsRunning">Whether it is neither fenced nor shutting down.</param>
/// <param name="IsCordoned">Whether it is to get no new replicas.</param>
/// <param name="Disks">Its log directories that are online; null when it has not said, as Kafka's do not.</param>
public sealed record SeenBroker(int Id, string? Rack, bool IsRunning, bool IsCordoned, IReadOnlyList<SeenDisk>? Disks);

/// <summary>A partition.</summary>
/// <param name="Partition">Topic and number.</param>
/// <param name="Replicas">Who holds it when its reassignment is done, the preferred leader first.</param>
/// <param name="Isr">Who is in sync.</param>
/// <param name="Leader">Who leads; negative for nobody.</param>
public sealed record SeenPartition(
    TopicAndPartition Partition, IReadOnlyList<int> Replicas, IReadOnlyList<int> Isr, int Leader)
{
    /// <summary>Whether it is being reassigned.</summary>
    public bool IsMoving { get; init; }

    /// <summary>The replicas whose log directory has failed.</summary>
    public IReadOnlyList<int> Offline { get; init; } = [];

    /// <summary>Whether its topic is to be left alone.</summary>
    public bool IsExcluded { get; init; }

    /// <summary>The size of one replica; 0 when it is not known.</summary>
    public long SizeInBytes { get; init; }

    /// <summary>What has been written to it lately.</summary>
    public double BytesPerSecond { get; init; }

    /// <summary>The racks that should lead it; null for any.</summary>
    public LeaderPreference? Preference { get; init; }
}

/// <summary>All that automatic balancing decides by.</summary>
/// <param name="NowMs">The time, on a clock that does not jump.</param>
/// <param name="IsActive">Whether this node is the active controller.</param>
/// <param name="Settings">The configuration.</param>
/// <param name="Brokers">All registered brokers.</param>
/// <param name="Partitions">All partitions.</param>
/// <param name="Plan">The plan that the metadata hold, whichever controller began it; null for none.</param>
public sealed record BalanceFacts(
    long NowMs,
    bool IsActive,
    BalanceSettings Settings,
    IReadOnlyList<SeenBroker> Brokers,
    IReadOnlyList<SeenPartition> Partitions,
    BalancePlan? Plan);
