using FastLog.Cluster;
using FastLog.Metadata.Images;
using FastLog.Replication;
using FastLog.Replication.Tiering;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;
using FastLog.Tiering;

namespace FastLog.Simulation.Tiering;

/// <summary>Tiered storage and retention of one run of a broker, as <c>NodeParts</c> has them.</summary>
internal static class TieringParts
{
    private const int RetentionMsMax = 500;

    /// <summary>Null where no topic is tiered.</summary>
    public static TieredStorage? Create(
        SimulatedWorld world,
        BrokerCluster cluster,
        BrokerMachine broker,
        ReplicationContext context,
        MetadataPublisher metadata,
        MachineLoggers loggers) => cluster.Plan.Tiering is not { } plan ? null : new TieredStorage(
            context,
            broker.Replicas!,
            metadata,
            new ControllerWire(world, cluster, broker),
            new StoreWire(world, cluster.Tiers!, broker, cluster.Mistake),
            () => plan.Config,
            loggers.For<TieredStorage>(),
            new TieringOptions
            {
                ChunkBytes = plan.ChunkBytes,
                StallMsMax = TieringPlan.StallMsMax,
                GraceMs = plan.GraceMs,
                SweepPeriodMs = plan.SweepPeriodMs,
                BackoffMsMax = 800,
                SendsFromCache = false,
                NewId = world.NewId,
            });

    public static void Start(SimulatedWorld world, BrokerCluster cluster, BrokerMachine broker, MachineLoggers loggers)
    {
        if (broker.Tiering is not { } tiering)
        {
            return;
        }

        var maintenance =
            new NodeMaintenance(broker.Replicas!.Directories, broker.Replicas, loggers.For<NodeMaintenance>());
        tiering.Start();
        PlanRetention();

        void PlanRetention() => broker.After(world.Random.Next(RetentionMsMax), () =>
        {
            cluster.Mistake.BeforeRetention(broker);
            maintenance.DeleteOldSegments();
            PlanRetention();
        });
    }
}
