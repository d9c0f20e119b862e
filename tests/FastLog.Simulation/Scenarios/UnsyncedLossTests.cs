using FastLog.Metadata.Images;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

/// <summary>
/// The leader of a topic without syncs loses five of ten committed records before its first checkpoint. Only a
/// follower can know that. It brings the records back if it returns in time with them, and otherwise health must report
/// the loss whatever else happens to the follower.
/// </summary>
public sealed class UnsyncedLossTests
{
    private static readonly BrokerPlan Unsynced = Plans.Brokers(2) with { IsSynced = false, CheckpointMs = 5_000 };

    // The controller still names the dead leader when the follower returns.
    private static readonly BrokerPlan LongSession = Unsynced with { Properties = "broker.session.timeout.ms=15000" };

    [Fact]
    public void A_follower_without_its_folder_reports_the_loss_from_its_checkpoint() => Scenario.Run(LongSession, s =>
    {
        StartAndWriteThree(s);
        WriteSevenAndLoseFive(s);

        s.Kill(2);
        s.Damage(2, files => files.LoseFolder());
        s.Start(2);
        s.Await(() => s.LogOf(2)?.LogEndOffset == 0);
        s.Expect(s.Partition.Leader == 1);
        s.Start(1);

        ExpectReportedLoss(s);
    });

    [Fact]
    public void A_loss_stays_on_record_when_the_follower_that_knew_of_it_restarts() => Scenario.Run(LongSession, s =>
    {
        StartAndWriteThree(s);
        WriteSevenAndLoseFive(s);

        s.Kill(2);
        s.Damage(2, files => files.TruncateAt(5));
        s.Start(2);
        s.Expect(s.Partition.Leader == 1);
        s.Await(() => s.FilesOf(2).Checkpoint == 5, withinMs: 1_000);
        s.Kill(2);
        s.Start(1, 2);

        ExpectReportedLoss(s);
    });

    [Fact]
    public void A_follower_out_of_sync_reports_the_loss_from_its_checkpoint() => Scenario.Run(Unsynced, s =>
    {
        StartAndWriteThree(s);
        s.Separate(2, from: [101]);
        s.AwaitLeader(1, inSync: [1]);
        WriteSevenAndLoseFive(s);
        s.Expect(!s.Partition.Holders.Contains(2));

        s.CutPowerKeeping(2, recordsCount: 5);
        s.Heal();
        s.Start(2);
        s.Start(1);

        ExpectReportedLoss(s);
    });

    [Fact]
    public void A_follower_that_returns_after_the_election_reports_what_it_truncates() => Scenario.Run(Unsynced, s =>
    {
        StartAndWriteThree(s);
        s.Separate(2, from: [101]);
        s.AwaitLeader(1, inSync: [1]);
        WriteSevenAndLoseFive(s);

        s.Kill(2);
        s.Heal();
        s.Start(1);
        s.AwaitLeader(1, inSync: [1]);
        s.Expect(s.Partition is { MayHaveLost: true, Lost: null });
        s.Start(2);

        ExpectReportedLoss(s);
    });

    // Without the checks of the disks profile, which excuse what every holder has lost.
    [Fact]
    public void A_follower_that_was_left_behind_and_returns_soon_brings_the_records_back() => Scenario.Run(
        Plans.Brokers(3) with { IsSynced = false, CheckpointMs = 10_000 },
        s =>
        {
            s.StartCluster();
            s.Write(10);
            s.Await(() => s.HighWatermarkOf(3) == 10);
            s.Stop(3);
            s.Await(() => !s.Partition.Holders.Contains(3));

            s.CutPowerKeeping(1, recordsCount: 5);
            s.CutPowerKeeping(2, recordsCount: 5);
            s.Start(1, 2);
            s.Wait(5_000);
            s.Expect(s.Partition is { Leader: PartitionImage.NoLeader, Succession.Floor.Offset: <= 5 });
            s.Start(3);

            s.AwaitLeader(3, inSync: [1, 2, 3]);
            s.Expect(s.Partition is { MayHaveLost: false, Lost: null });
            s.ExpectRecovery();
        });

    private static void StartAndWriteThree(Scenario s)
    {
        s.WatchDisks();
        s.StartCluster();
        s.Write(3);
    }

    private static void WriteSevenAndLoseFive(Scenario s)
    {
        s.Write(7);
        s.Await(() => s.HighWatermarkOf(2) == 10);
        s.CutPowerKeeping(1, recordsCount: 5);
        s.Await(() => s.FilesOf(2).Checkpoint == 10);
        s.Expect(s.FilesOf(1).Checkpoint == 0 && s.Partition.Succession.Floor.Offset <= 5);
    }

    private static void ExpectReportedLoss(Scenario s)
    {
        s.Await(() => s.Partition.Lost == new LostOffsets(5, 10));
        s.Await(() => s.Cluster.FindComplaint()?.Contains("lost-records", StringComparison.Ordinal) == true);
        s.ExpectRecovery();
    }
}
