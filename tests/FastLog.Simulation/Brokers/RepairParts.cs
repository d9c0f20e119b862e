using FastLog.Replication;
using FastLog.Replication.Repair;
using FastLog.Simulation.Disks;
using FastLog.Simulation.Machines;
using Microsoft.Extensions.Logging;

namespace FastLog.Simulation.Brokers;

/// <summary>Scrubbing and repair of one run of a broker, as <c>BrokerReplication</c> has them.</summary>
internal static class RepairParts
{
    /// <summary>Who reads a broker's log where it has reason for errors; null elsewhere.</summary>
    public static ILogger? LogReaderOf(SimulatedWorld world, BrokerCluster cluster, BrokerMachine broker) =>
        cluster.Disks?.LogReaderOf(broker)
        ?? (cluster.Plan.HasRot ? new LogLines(world, broker, () => true)
            : cluster.Tiers is { } tiers ? new LogLines(world, broker, () => tiers.HadUncleanElection)
            : null);

    public static (ReplicaRepairs Repairs, Scrubber Scrubber) Start(
        BrokerCluster cluster, BrokerMachine broker, ReplicationContext context, MachineLoggers loggers)
    {
        var others = new LeaderWire(cluster, broker);
        var repairs = new ReplicaRepairs(context, broker.Replicas!, others, loggers.For<ReplicaRepairs>());
        var scrubber = new Scrubber(context, broker.Replicas!, repairs, others, loggers.For<Scrubber>());

        // Where no disk is damaged their loops would only cost time. Health asks them all the same.
        if (cluster.Plan.HasRot)
        {
            scrubber.Start();
            repairs.Start();
        }

        return (repairs, scrubber);
    }
}
