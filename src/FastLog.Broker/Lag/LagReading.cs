namespace FastLog.Broker.Lag;

/// <summary>How far a group is behind in one partition, at one moment.</summary>
/// <param name="Position">Its committed offset, a share group's start offset, or 0 without a commit.</param>
/// <param name="Lag">The offsets that it has yet to read.</param>
/// <param name="AgeMs">The age of the first of them by its timestamp; null if unknown.</param>
public readonly record struct LagReading(Position Position, long Lag, long? AgeMs)
{
    /// <summary>The high watermark.</summary>
    public long End { get; init; } = Position.Offset + Lag;

    /// <summary>Whether the leader did not tell the end this time, so that the lag may be higher.</summary>
    public bool HasOldEnd { get; init; }

    /// <summary>Whether the position is one that the log has not reached.</summary>
    public bool IsBeyondEnd => !HasOldEnd && Position.Offset > End;

    /// <summary>Whether a member holds the partition, and the group has committed no offset for it.</summary>
    public bool IsUncommitted { get; init; }

    /// <summary>The offsets that were deleted before it read them.</summary>
    public long Expired { get; init; }

    /// <summary>Whether the partition has no leader, so that nobody can read it.</summary>
    public bool IsOffline { get; init; }

    /// <summary>Whether no member subscribes to the topic.</summary>
    public bool IsAbandoned { get; init; }

    /// <summary>Whether records wait for the group. One offset of unknown age may be a transaction marker.</summary>
    public bool IsWaiting => !IsOffline && Lag > (AgeMs is null ? 1 : 0);

    /// <summary>How long ago it last committed; 0 if unknown.</summary>
    public long CommitAgeMs { get; init; }

    /// <summary>The time until the first unread record is older than retention.ms; null for never.</summary>
    public long? RetainedMs { get; init; }

    /// <summary>The unread bytes as a share of retention.bytes.</summary>
    public double RetainedBytesShare { get; init; }
}
