namespace FastLog.Client;

/// <summary>A replica that is damaged, refuses its leader, or has none.</summary>
/// <param name="BrokerId">The broker that holds it.</param>
/// <param name="Partition">Topic and number.</param>
public sealed record ReplicaTrouble(int BrokerId, TopicAndPartition Partition)
{
    /// <summary>Whether it has less than it promised. Its log is then not read.</summary>
    public bool IsDamaged { get; init; }

    /// <summary>Whether its leader lacks records that this replica knows to be committed.</summary>
    public bool RefusesLeader { get; init; }

    /// <summary>Whether it did not sync each write, so that after a crash its log proves nothing.</summary>
    public bool IsUnsynced { get; init; }

    /// <summary>The leader epoch of its last record; -1 when it has none, or is damaged.</summary>
    public int LastEpoch { get; init; } = -1;

    /// <summary>The offset after that record; -1 when it is damaged.</summary>
    public long EndOffset { get; init; } = -1;

    /// <summary>It knows that records below this offset are committed; -1 when it is damaged.</summary>
    public long HighWatermark { get; init; } = -1;

    /// <summary>The leader epoch of the record before <see cref="FloorOffset"/>; -1 when there is none.</summary>
    public int FloorEpoch { get; init; } = -1;

    /// <summary>How far the partition is known to have reached; -1 when the metadata does not say.</summary>
    public long FloorOffset { get; init; } = -1;
}
