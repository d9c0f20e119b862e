namespace FastLog.Broker.Lag;

/// <summary>Where a group's lag is heading. The names go over the wire to the client's enum LagTrend.</summary>
public enum Trend
{
    Unknown,
    CaughtUp,
    KeepingUp,
    CatchingUp,
    Steady,
    FallingBehind,
    Stalled,
}

/// <summary>A group's lag in time, and its future if it goes on as it did lately. Null means unknown or never.
/// </summary>
public readonly record struct Outlook(Trend Trend, long? BehindMs)
{
    /// <summary>By how many records a second the lag grows in all; 0 without a clear direction.</summary>
    public double Growth { get; init; }

    public long? CaughtUpInMs { get; init; }

    public long? OvertakenInMs { get; init; }

    /// <summary>The partition in which records have waited longest for a stalled group to move.</summary>
    public (Position Position, long Ms)? Stall { get; init; }

    /// <summary>The partition that gives a group a bad trend, and by how many records a second its lag grows.</summary>
    public (Position Position, double Growth)? Worst { get; init; }

    /// <summary>The records in partitions that members hold without a committed offset. They are not lag.</summary>
    public long Uncommitted { get; init; }

    /// <summary>Whether a committed offset is beyond the end of its log.</summary>
    public bool IsBeyondEnd { get; init; }

    /// <summary>Whether somebody should look at the group, if it has members.</summary>
    public bool IsTroubled => Trend >= Trend.FallingBehind || IsBeyondEnd;

    /// <summary>The shorter of two times, of which null is never.</summary>
    public static long? Sooner(long? oneMs, long? otherMs) => oneMs is null || otherMs < oneMs ? otherMs : oneMs;
}
