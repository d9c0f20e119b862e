using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

/// <summary>A former leader returns with two records that were never committed.</summary>
public sealed class DivergedReplicaTests
{
    private static readonly BrokerPlan Pair =
        Plans.Brokers(2) with { CheckpointMs = 3_000, Properties = "auto.leader.rebalance.enable=false" };

    [Fact]
    public void It_learns_the_high_watermark_of_an_idle_partition_after_it_truncates() => Scenario.Run(Pair, s =>
    {
        ReplaceLeaderThatIsAhead(s);
        s.Await(() => s.HighWatermarkOf(2) == 3);
        s.Expect(s.FilesOf(1).Checkpoint == 0);

        s.Start(1);
        s.Await(() => s.LogOf(1)?.LogEndOffset == 3);

        s.Await(() => s.HighWatermarkOf(1) == 3, withinMs: 2_000);
        s.ExpectRecovery();
    });

    [Fact]
    public void Its_folder_from_a_backup_does_not_depose_the_leader() => Scenario.Run(Pair, s =>
    {
        ReplaceLeaderThatIsAhead(s);
        var backup = s.FilesOf(1).BackUp();
        var epoch = s.Partition.LeaderEpoch;
        s.Start(1);
        s.Write(5);
        s.Await(() => s.FilesOf(1).Checkpoint == 8);

        // The newer checkpoint makes the two records look committed.
        s.Kill(1);
        s.Damage(1, files => files.RestoreFolder(backup));
        s.Start(1);

        s.Await(() => s.HasEvent("this replica differs from its leader at the offsets from 3 to 5"));
        s.AwaitLeader(2, inSync: [1, 2]);
        s.Expect(s.Partition.LeaderEpoch == epoch);
        s.ExpectRecovery();
    });

    private static void ReplaceLeaderThatIsAhead(Scenario s)
    {
        s.WatchDisks();
        s.StartCluster();
        s.Write(3);
        s.Separate(1, from: [2]);
        s.Write(2, acks: 1);
        s.Kill(1);
        s.AwaitLeader(2, inSync: [2]);
        s.Heal();
        s.Expect(s.FilesOf(1).Batches.Count == 5 && s.FilesOf(2).Batches.Count == 3);
    }
}
