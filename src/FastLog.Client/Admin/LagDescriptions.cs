namespace FastLog.Client;

/// <summary>Where a group's lag is heading in its worst partition, from best to worst.</summary>
public enum LagTrend
{
    /// <summary>The broker has not watched the group for long enough, or does not measure trends.</summary>
    Unknown,

    /// <summary>Nothing is left to read.</summary>
    CaughtUp,

    /// <summary>Its commits cover all but the records of the last seconds.</summary>
    KeepingUp,

    /// <summary>The lag shrinks.</summary>
    CatchingUp,

    /// <summary>The lag neither shrinks nor grows.</summary>
    Steady,

    /// <summary>The lag grows.</summary>
    FallingBehind,

    /// <summary>Records wait in a partition whose committed offset does not move.</summary>
    Stalled,
}

/// <summary>Why a group rebalanced.</summary>
public enum RebalanceCause
{
    /// <summary>A cause that this client does not know.</summary>
    Unknown,

    /// <summary>A member joined.</summary>
    Joined,

    /// <summary>A member left, or was removed.</summary>
    Left,

    /// <summary>A member sent no heartbeat for its session timeout.</summary>
    SessionExpired,

    /// <summary>A member did not do its part of a rebalance in time.</summary>
    TooSlow,

    /// <summary>A member changed its subscription or its settings.</summary>
    MemberChanged,

    /// <summary>A member joined again.</summary>
    Rejoined,

    /// <summary>Subscribed topics or their partitions changed.</summary>
    TopicsChanged,

    /// <summary>The group went back to the classic protocol.</summary>
    ProtocolChanged,

    /// <summary>The group had more members than the broker allows.</summary>
    GroupTooLarge,

    /// <summary>The coordinator could not store the assignment.</summary>
    NotStored,
}

/// <summary>The first record that a reader at some offset has yet to read.</summary>
/// <param name="Offset">Where lag begins: the first unread offset in the log, or its end if no record is left.</param>
/// <param name="Expired">How many offsets before it were deleted unread.</param>
/// <param name="AgeMs">Its age by the leader's clock; null if unknown.</param>
/// <param name="WaitsForTransaction">Whether an open transaction hides it from read_committed consumers.</param>
public sealed record FirstUnread(long Offset, long Expired, long? AgeMs, bool WaitsForTransaction);

/// <summary>A group's future if it goes on as it did lately. Null means unknown or never.</summary>
/// <param name="Trend">Where its lag is heading.</param>
public sealed record GroupOutlook(LagTrend Trend)
{
    /// <summary>By how many records a second the lag grows; 0 without a clear direction. It is the sum over the
    /// partitions, so it can be negative while one of them falls behind.</summary>
    public double GrowthPerSecond { get; init; }

    /// <summary>The partition that makes the trend <see cref="LagTrend.Steady"/> or worse. FastLog up to 0.7.0 names
    /// none.</summary>
    public TopicAndPartition? WorstPartition { get; init; }

    /// <summary>By how many records a second the lag grows there.</summary>
    public double WorstGrowthPerSecond { get; init; }

    /// <summary>The records in partitions that members hold without a committed offset. They count for the trend,
    /// but not as lag. FastLog up to 0.7.0 leaves those partitions out, and reports 0.</summary>
    public long UncommittedRecords { get; init; }

    /// <summary>The time until it has no lag.</summary>
    public long? CaughtUpInMs { get; init; }

    /// <summary>The time until retention may delete records that it has not read.</summary>
    public long? OvertakenInMs { get; init; }

    /// <summary>The partition in which a stalled group has rested longest.</summary>
    public TopicAndPartition? StalledPartition { get; init; }

    /// <summary>For how long, at least.</summary>
    public long? StalledMs { get; init; }

    /// <summary>Whether it rebalanced six times in the last ten minutes, and once in the last three.</summary>
    public bool KeepsRebalancing { get; init; }
}

/// <summary>Something that made a group rebalance.</summary>
/// <param name="AtMs">When, in ms since 1970.</param>
/// <param name="Cause">What happened.</param>
/// <param name="MembersCount">How many members did that within seconds; 0 if the cause is no member.</param>
/// <param name="MemberId">The first of them.</param>
/// <param name="ClientId">Its client id.</param>
/// <param name="Host">Where it connected from.</param>
/// <param name="ClientReason">The reason that its client gave, if any (KIP-800).</param>
public sealed record GroupRebalance(
    long AtMs,
    RebalanceCause Cause,
    int MembersCount,
    string? MemberId,
    string? ClientId,
    string? Host,
    string? ClientReason);

/// <summary>Background work that waits in a log directory.</summary>
/// <param name="BrokerId">The broker.</param>
/// <param name="Kind">replica, follower, upload, compaction, retention or consumer.</param>
/// <param name="Directory">The log directory.</param>
/// <param name="Bytes">The size of the records that wait.</param>
/// <param name="Problem">What health says if the work fails or keeps growing; otherwise null.</param>
/// <param name="Advice">What to do about the problem.</param>
public sealed record BrokerBacklog(
    int BrokerId, string Kind, string Directory, long Bytes, string? Problem, string? Advice);
