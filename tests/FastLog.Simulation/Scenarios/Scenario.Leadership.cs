using FastLog.Metadata.Control;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

// How a scenario changes the leader without a fault.
internal sealed partial class Scenario
{
    /// <summary>Makes an in-sync replica the first partition's preferred leader, and has it elected.</summary>
    public void MoveLeadership(int id)
    {
        int[] inSync = [.. Partition.Isr];
        int[] replicas = [id, .. Partition.Replicas.Where(other => other != id)];
        Cluster.Decide(async controller =>
        {
            await controller.AlterReassignmentsAsync([new PartitionReassignment(BrokerCluster.Topic, 0, replicas)]);
            await controller.ElectLeadersAsync(ElectionType.Preferred, null);
        });
        AwaitLeader(id, inSync);
    }
}
