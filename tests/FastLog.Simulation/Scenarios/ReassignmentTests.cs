using FastLog.Metadata.Control;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

/// <summary>A broker crashes between two reassignments of its replica.</summary>
public sealed class ReassignmentTests
{
    private static readonly BrokerPlan WithSpare = Plans.Brokers(3) with { ReplicasCount = 2, CheckpointMs = 2_000 };

    [Fact]
    public void A_replica_that_moves_away_and_back_is_not_taken_for_lost() => Scenario.Run(WithSpare, s =>
    {
        s.StartCluster();
        s.Write(3);
        s.Await(() => s.FilesOf(2).Checkpoint == 3);

        Reassign(s, [1, 3]);
        s.Await(() => s.FilesOf(2).Batches.Count == 0);
        s.CutPower(2);
        s.Start(2);
        Reassign(s, [1, 2]);

        s.Expect(s.Node(2).Replicas!.DamagedCount == 0);
        s.ExpectRecovery();
    });

    private static void Reassign(Scenario s, int[] replicas)
    {
        s.Cluster.Decide(controller =>
            controller.AlterReassignmentsAsync([new PartitionReassignment(BrokerCluster.Topic, 0, replicas)]).AsTask());
        s.AwaitLeader(1, inSync: replicas);
    }
}
