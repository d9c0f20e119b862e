namespace FastLog.Broker.Lag;

/// <summary>How far a group is behind in one partition, at one moment.</summary>
/// <param name="Position">Its committed offset, or a share group's start offset.</param>
/// <param name="Lag">The offsets that it has yet to read.</param>
/// <param name="AgeMs">The age of the first of them; null if unknown.</param>
internal readonly record struct LagReading(Position Position, long Lag, long? AgeMs)
{
    /// <summary>The offsets that were deleted before it read them.</summary>
    public long Expired { get; init; }

    /// <summary>How long ago it last committed; 0 if unknown.</summary>
    public long CommitAgeMs { get; init; }

    /// <summary>The time until the first unread record is older than retention.ms; null for never.</summary>
    public long? RetainedMs { get; init; }

    /// <summary>The unread bytes as a share of retention.bytes.</summary>
    public double RetainedBytesShare { get; init; }
}
