using FastLog.Metadata.Control;
using FastLog.Metadata.Images;

namespace FastLog.Metadata.Tests.Control;

/// <content>Replicas that do not sync each write.</content>
public abstract partial class SuccessionTests
{
    [Theory]
    [InlineData(ConfigResourceType.Topic, "t")]
    [InlineData(ConfigResourceType.Broker, "")]
    [InlineData(ConfigResourceType.Broker, "1")]
    public void Two_crashed_replicas_wait_for_the_third_unless_both_synced(ConfigResourceType type, string name)
    {
        SetFlushMessages(1000, type, name);
        AllGone();
        Return(1, end: 5);
        Return(2, end: 5);
        Assert.Equal(PartitionImage.NoLeader, T.Leader);

        Beat(3);

        Assert.Equal((3, -1), (T.Leader, T.UncleanEpoch));
    }

    [Theory]
    [InlineData(1, PartitionImage.NoLeader)]
    [InlineData(3, 2)]
    public void The_file_of_the_run_that_crashed_counts_for_that_broker_alone(int other, int leader)
    {
        Boot(1, Cluster.Image.FindBroker(1)!.Epoch, isUnsynced: true);
        Beat(1);
        GoOn(at: 10, 1, 2, 3);
        AllGone();

        Return(other, end: 5);
        Return(2, end: 10);

        Assert.Equal(leader, T.Leader);
    }

    [Fact]
    public void Turning_syncs_on_after_the_crash_proves_nothing()
    {
        SetFlushMessages(1000);
        AllGone();
        SetFlushMessages(1);

        Return(1, end: 5);
        Return(2, end: 5);

        Assert.Equal(PartitionImage.NoLeader, T.Leader);
        Assert.Equal([1, 2, 3], ThroughSnapshot().Succession.Unsynced.Order());
    }

    [Fact]
    public void When_all_unsynced_replicas_are_back_the_longest_leads()
    {
        SetFlushMessages(1000);
        AllGone();

        Return(1, end: 5, lostEnd: 10);
        Return(2, end: 10);
        Return(3, end: 7, lostEnd: 9);

        Assert.Equal((2, -1, null), (T.Leader, T.UncleanEpoch, T.Lost));
    }

    [Fact]
    public void A_loss_that_one_replica_knew_of_stays_on_record_until_it_is_accepted()
    {
        SetFlushMessages(1000);
        AllGone();
        Return(1, end: 5, lostEnd: 10);
        Gone(1);
        Return(1, end: 5);
        Return(2, end: 6);
        Return(3, end: 7);
        Assert.Equal((3, T.LeaderEpoch), (T.Leader, T.UncleanEpoch));
        GoOn(at: 7, 1, 2, 3);
        Gone(3);
        Assert.Equal(new LostOffsets(7, 10), ThroughSnapshot().Lost);

        Report(T.Leader, end: 7, acceptsLoss: true);

        Assert.Null(T.Lost);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_loss_that_is_told_while_a_dead_leader_is_named_stays_on_record(int epochsBehind)
    {
        SetFlushMessages(1000);
        Gone(1);
        Boot(1);
        Report(1, end: 5, lostEnd: 10, leaderEpoch: T.LeaderEpoch - epochsBehind);
        Assert.Equal(2, T.Leader);
        AllGone();

        Return(1, end: 5);
        Return(2, end: 6);
        Return(3, end: 7);

        Assert.Equal((3, new LostOffsets(7, 10)), (T.Leader, T.Lost));
    }

    [Fact]
    public void A_loss_that_only_a_replica_out_of_sync_knew_of_is_reported()
    {
        SetFlushMessages(1000);
        Gone(3);
        GoOn(at: 10);
        Return(3, end: 0, lostEnd: 10);
        AllGone();

        Return(1, end: 5);
        Return(2, end: 6);
        Return(3, end: 0);

        Assert.Equal((2, new LostOffsets(6, 10)), (T.Leader, T.Lost));
    }

    [Fact]
    public void A_loss_that_a_replica_finds_after_the_election_is_reported_once()
    {
        SetFlushMessages(1000);
        Gone(3);
        GoOn(at: 10);
        AllGone();
        Return(1, end: 5);
        Return(2, end: 6);
        WaitInVainForThird();
        GoOn(at: 6, 1, 2);
        Assert.Equal((2, null, true), (T.Leader, T.Lost, ThroughSnapshot().MayHaveLost));

        // An operator who accepts an earlier loss has not seen this one.
        Report(2, end: 6, acceptsLoss: true);
        var epochBefore = T.PartitionEpoch;
        Boot(3);
        Report(3, end: 6, cut: (6, 10));
        Report(2, end: 6, acceptsLoss: true, acceptedEpoch: epochBefore);
        Assert.Equal(new LostOffsets(6, 10), T.Lost);

        Report(2, end: 6, acceptsLoss: true, acceptedEpoch: T.PartitionEpoch);
        Report(3, end: 6, cut: (6, 10));
        Assert.Null(T.Lost);
    }

    [Fact]
    public void A_replica_that_missed_an_unclean_election_raises_no_floor()
    {
        CrashUnsyncedWithoutThird(lostEnd: -1);
        WaitInVainForThird();

        Return(3, end: 0, lostEnd: 10);

        Assert.Equal(LogEnd.None, T.Succession.Floor);
    }

    [Fact]
    public void What_a_replica_lost_is_forgotten_when_it_is_in_sync_again()
    {
        SetFlushMessages(1000);
        Gone(1);
        Return(1, end: 5, lostEnd: 10);

        GoOn(at: 10, 1, 2, 3);

        Assert.Same(Succession.None, T.Succession);
    }

    [Theory]
    [InlineData(10, 0, 10)]
    [InlineData(8, 0, 8)]
    [InlineData(12, 1, 0)]
    public void An_emptied_holder_gives_way_to_the_longest_log_and_what_that_may_lack_is_on_record(
        long end, int lastEpoch, long lostFrom)
    {
        SetFlushMessages(1000);
        LeaveOneAlone();

        Return(1, end: 0, lastEpoch: -1);
        Return(2, end: 7);
        Return(3, end, lastEpoch);

        Assert.Equal((3, LostOffsets.Of(lostFrom, 10)), (T.Leader, T.Lost));
    }

    [Theory]
    [InlineData(1, 2, 8, 3, 4)]
    [InlineData(1, 1, 30, 3, 4)]
    [InlineData(1, 3, 30, 3, 4)]
    [InlineData(4, 1, 4, 1, 5)]
    public void A_raised_floor_keeps_its_epoch_and_a_log_that_may_have_diverged_counts_to_its_high_watermark(
        int holderEpoch, int otherEpoch, long otherEnd, int leader, long lostFrom)
    {
        SetFlushMessages(1000);
        _lastEpoch = 3;
        LeaveOneAlone();

        Return(1, end: 5, holderEpoch, lostEnd: 20);
        Return(2, end: 1);
        Boot(3);
        Report(3, otherEnd, otherEpoch, highWatermark: 4);

        Assert.Equal((leader, new LostOffsets(lostFrom, 20)), (T.Leader, T.Lost));
    }

    [Fact]
    public void An_acceptance_goes_on_record_even_if_the_controller_has_forgotten_the_loss()
    {
        var before = T;

        Report(T.Leader, end: 7, acceptsLoss: true);

        Assert.Equal((before.PartitionEpoch + 1, before.LeaderEpoch, null), (T.PartitionEpoch, T.LeaderEpoch, T.Lost));
    }

    [Fact]
    public void Unsynced_holders_that_know_of_a_loss_wait_for_a_replica_that_was_left_behind()
    {
        CrashUnsyncedWithoutThird(lostEnd: 10);
        WaitInVainForThird();
        Assert.Equal(PartitionImage.NoLeader, T.Leader);

        Report(3, end: 10);

        Assert.Equal((3, null), (T.Leader, T.Lost));
    }

    [Fact]
    public void Unsynced_holders_that_know_of_no_loss_go_on_so_that_an_absent_replica_will_follow()
    {
        CrashUnsyncedWithoutThird(lostEnd: -1);

        WaitInVainForThird();

        Assert.Equal((2, T.LeaderEpoch, null), (T.Leader, T.UncleanEpoch, T.Lost));
    }

    [Fact]
    public void Only_an_operator_lets_unsynced_replicas_go_on_without_a_damaged_holder()
    {
        SetFlushMessages(1000);
        AllGone();
        Boot(3);
        Assign(3, DirectoryIds.Lost);
        Beat(3);
        Return(1, end: 5);
        Assert.Equal(PartitionImage.NoLeader, T.Leader);

        Return(2, end: 10);
        Assert.Equal(PartitionImage.NoLeader, T.Leader);

        ElectUncleanly();

        Assert.Equal(2, T.Leader);
    }

    private PartitionImage ThroughSnapshot() => PartitionRecords.ToImage(PartitionRecords.ToRecord(Guid.Empty, 0, T));

    private void CrashUnsyncedWithoutThird(long lostEnd)
    {
        SetFlushMessages(1000);
        Gone(3);
        GoOn(at: 10);
        Gone(1);
        Gone(2);
        Return(1, end: 5, lostEnd: lostEnd);
        Return(2, end: 6);
    }

    private void WaitInVainForThird()
    {
        _nowMs += 9_000;
        Report(1, end: 5);
        Report(2, end: 6);
    }

    private void SetFlushMessages(int count, ConfigResourceType type = ConfigResourceType.Topic, string name = "t")
    {
        var key = type == ConfigResourceType.Topic ? "flush.messages" : "log.flush.interval.messages";
        Cluster.Alter(new ConfigAlteration(
            new ConfigResource(type, name), [new(key, ConfigOperationKind.Set, $"{count}")], ReplacesAll: false));
    }
}
