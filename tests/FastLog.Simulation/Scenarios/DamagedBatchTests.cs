using FastLog.Protocol;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

/// <summary>A broker starts with a flipped bit in one of its last batches.</summary>
public sealed class DamagedBatchTests
{
    private static readonly BrokerPlan Alone = Plans.Brokers(1) with { HasRot = true };

    private static readonly BrokerPlan Pair =
        Plans.Brokers(2) with { HasRot = true, CheckpointMs = 500, CheckpointsRecoveryPoints = true };

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public void Producers_wait_for_a_late_copy_and_go_on_in_sequence(int insyncMin, bool hasEligibleLeaders) =>
        Scenario.Run(Pair with { InsyncReplicasMin = insyncMin, HasEligibleLeaders = hasEligibleLeaders }, s =>
        {
            s.StartCluster();
            s.StartClients();
            s.Wait(2_000);

            // The damage must hit a producer's last batch, since a later one would show its sequence number.
            // The follower must have the copy that repairs it.
            s.Await(() => s.FilesOf(1).Batches is [.., var hit, var last] && hit.ProducerId != last.ProducerId
                && s.FilesOf(2).Batches[^1].Offset >= hit.Offset);
            s.Kill(1, 2);
            s.Damage(1, files => files.FlipRecord(files.Batches[^2].Offset));
            var before = s.Cluster.AcknowledgedCounts;
            s.Start(1);
            s.Wait(10_000);
            s.Expect(s.LogOf(1)?.Damage.UnreplayedOffset is not null);
            s.Start(2);

            s.Await(() => s.Cluster.AcknowledgedCounts.Zip(before).All(counts => counts.First > counts.Second + 1));
            s.ExpectRecovery();
        });

    [Fact]
    public void A_producer_waits_for_a_repair_however_long_the_election_took() => Scenario.Run(Pair, s =>
    {
        StartAndWriteTwoInSequence(s);
        s.Write(3);

        s.Kill(1, 2);
        s.Damage(1, files => files.FlipRecord(1));
        s.Start(1);
        s.ExpectFor(10_000, () => s.Partition.Leader < 0);
        s.Separate(1, from: [2]);
        s.Start(2);
        s.AwaitLeader(1, inSync: [1, 2]);

        ExpectProducerToWaitForRepair(s);
    });

    [Fact]
    public void A_producer_waits_for_a_repair_from_a_replica_that_is_out_of_sync() => Scenario.Run(Pair, s =>
    {
        StartAndWriteTwoInSequence(s);
        s.Separate(1, from: [2]);
        s.Kill(2);
        s.Write(3);

        s.Kill(1);
        s.Damage(1, files => files.FlipRecord(1));
        s.Start(2);
        s.Start(1);
        s.AwaitLeader(1, inSync: [1]);
        s.Expect(!s.Partition.Holders.Contains(2));

        ExpectProducerToWaitForRepair(s);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_only_copy_serves_no_batch_at_a_flipped_base_offset(bool isKilled) => Scenario.Run(Alone, s =>
    {
        s.StartCluster();
        s.Write(5);
        Action<int[]> end = isKilled ? s.Kill : s.Stop;
        end([1]);

        s.Damage(1, files => files.FlipBaseOffset(4));
        s.Expect(s.FilesOf(1).Batches[^1].Offset == 260);
        s.Start(1);

        s.ExpectFor(3_000, () => s.LogOf(1) is null);
        s.Expect(s.Cluster.FindComplaint() is not null);
    });

    private static void StartAndWriteTwoInSequence(Scenario s)
    {
        s.StartCluster();
        s.Expect(s.TryWrite(1, sequence: 0) == ErrorCode.None);
        s.Expect(s.TryWrite(1, sequence: 1) == ErrorCode.None);
        s.Await(() => s.FilesOf(2).Checkpoint == 2);
    }

    // The leader cannot read the second batch, so it would store a retry of it again, or refuse the third.
    private static void ExpectProducerToWaitForRepair(Scenario s)
    {
        s.Expect(s.LogOf(1)!.Damage.UnreplayedOffset is not null);
        s.Expect(s.TryWrite(1, sequence: 1) == ErrorCode.KafkaStorageError);
        s.Heal();
        s.Await(() => s.LogOf(1) is { Damage.UnreplayedOffset: null });
        s.Expect(s.TryWrite(1, sequence: 1) == ErrorCode.None && s.LogOf(1)!.LogEndOffset == 5);
        s.Expect(s.TryWrite(1, sequence: 2) == ErrorCode.None);
        s.ExpectRecovery();
    }
}
