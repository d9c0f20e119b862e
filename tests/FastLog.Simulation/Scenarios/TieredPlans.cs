using FastLog.Configs;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Tiering;

namespace FastLog.Simulation.Scenarios;

/// <summary>Clusters for scenarios with an object store.</summary>
internal static class TieredPlans
{
    /// <summary>
    /// <see cref="Plans.Brokers"/> with a tiered topic. The store keeps all records, and so do the disks unless a local
    /// retention is given. A leader searches the store for leftovers five seconds after its election.
    /// </summary>
    public static BrokerPlan Brokers(int count, long localRetentionMs = -2) => Plans.Brokers(count) with
    {
        Tiering = new TieringPlan
        {
            Config = new TieringConfig
            {
                CacheBytes = 128 * 1024,
                TaskIntervalMs = 50,
                CopiersCount = 1,
                ExpirersCount = 1,
                ReadersCount = 1,
                CopyBytesPerSecondMax = long.MaxValue,
                FetchBytesPerSecondMax = long.MaxValue,
                ListOffsetsTimeoutMs = 1_000,
            },
            ChunkBytes = 4_000,
            GraceMs = 5_000,
            LocalRetentionMs = localRetentionMs,
            LocalRetentionBytes = -2,
            RetentionMs = -1,
            RetentionBytes = -1,
            UncleanElections = UncleanElections.Never,
            DeletesRecords = false,
            Switches = false,
            DeletesTopic = false,
        },
    };
}
