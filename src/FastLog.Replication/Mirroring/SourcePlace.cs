namespace FastLog.Replication.Mirroring;

/// <summary>Where the source's metadata says that a partition is.</summary>
/// <param name="TopicId">The topic's id there; zero for none.</param>
/// <param name="LeaderId">The broker that leads it.</param>
/// <param name="LeaderEpoch">Its epoch; -1 when it is not known.</param>
/// <param name="IsEpochExact">Whether a fetch may insist on that epoch. Before Kafka 2.4 it can be stale.</param>
internal readonly record struct SourcePlace(Guid TopicId, int LeaderId, int LeaderEpoch, bool IsEpochExact)
{
    /// <summary>Why it cannot be fetched; null when it can.</summary>
    public string? Problem { get; private init; }

    /// <summary>Whether that will not pass by itself.</summary>
    public bool IsLost { get; private init; }

    public static SourcePlace Unknown(string problem) => new() { Problem = problem };

    public static SourcePlace Lost(string advice) => new() { Problem = advice, IsLost = true };
}
