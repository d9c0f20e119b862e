using FastLog.Metadata.Images;

namespace FastLog.Replication;

/// <summary>What a follower's fetch tells the leader about one partition.</summary>
/// <param name="ReplicaId">The follower's broker id.</param>
/// <param name="BrokerEpoch">Its broker epoch; -1 when its version of Fetch carries none.</param>
/// <param name="DurableEnd">All below this offset is on the follower's disk.</param>
/// <param name="LogStartOffset">Its log's start; -1 when not told.</param>
/// <param name="CleanedOffset">How far it has compacted its log; -1 when not told.</param>
public readonly record struct FollowerFetch(
    int ReplicaId, long BrokerEpoch, long DurableEnd, long LogStartOffset, long CleanedOffset = -1)
{
    /// <summary>Where its next answer begins: beyond its durable end while records travel or are synced.</summary>
    public long FetchOffset { get; init; } = DurableEnd;

    /// <summary>How long the fetch may wait for records.</summary>
    public int WaitMsMax { get; init; }

    /// <summary>Tells of later requests that repeat this fetch without naming it; null outside a session.</summary>
    public FollowerPresence? Presence { get; init; }
}

/// <summary>What the metadata says of a broker that follows.</summary>
/// <param name="Epoch">The epoch of its registration; -1 when it has none.</param>
/// <param name="MayBeInSync">It is unfenced and not on its way down.</param>
/// <param name="Rack">Its rack (broker.rack), or null.</param>
public readonly record struct BrokerStanding(long Epoch, bool MayBeInSync, string? Rack = null)
{
    /// <summary>No such broker is registered.</summary>
    public static BrokerStanding Unknown { get; } = new(-1, false);

    /// <summary>It stops in order, or has.</summary>
    public bool IsStopping { get; init; }

    /// <summary>It announces <see cref="FeatureLevels.ReplicaReports"/>.</summary>
    public bool ReportsReplicas { get; init; }

    /// <summary>It announces <see cref="FeatureLevels.Pulses"/>.</summary>
    public bool SendsPulses { get; init; }
}
