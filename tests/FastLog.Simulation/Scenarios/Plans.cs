using FastLog.Configs;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

/// <summary>Clusters for scenarios. Nothing in them is drawn, so a new draw in a profile changes no scenario.</summary>
internal static class Plans
{
    /// <summary>
    /// Brokers 1 to <paramref name="count"/>, and controller 101. Each broker has a synced replica of the topic's only
    /// partition, and broker 1 leads it. A session lasts two seconds, and a follower may lag for one.
    /// </summary>
    public static BrokerPlan Brokers(int count) => new()
    {
        BrokersCount = count,
        ReplicasCount = count,
        InsyncReplicasMin = 1,
        PartitionsCount = 1,
        HasEligibleLeaders = true,
        HasGroup = false,
        IsAcksAll = true,
        NoiseMs = 0,
        CalmMsMax = 0,
        ProduceMsMax = 100,
        SyncMsMax = 1,
        SegmentBytes = 1024 * 1024,
        CommitJournalBytes = 0,
        AppendBufferBytes = 0,
        Replication = new ReplicationConfig
        {
            LagMsMax = 1_000,
            FetchBackoffMs = 20,
            SocketTimeoutMs = 2_000,
            ScrubPeriodMs = 2_000,
        },
    };
}
