using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Tests.Control;

/// <summary>Who leads "t" after outages, with eligible leader replicas and without. Its three replicas had ten
/// records.</summary>
public abstract partial class SuccessionTests : BrokerRunTests
{
    private int _incarnation;
    private long _nowMs;
    private int _lastEpoch;

    protected SuccessionTests(short eligibleLeaders)
    {
        Cluster.Apply([RecordVersions.Versioned(new FeatureLevelRecord
        {
            Name = FeatureLevels.EligibleLeaderReplicasVersion,
            FeatureLevel = eligibleLeaders,
        })]);
        foreach (var id in new[] { 1, 2, 3 })
        {
            Boot(id);
            Beat(id);
        }

        Cluster.Create(new NewTopic { Name = "t", Assignments = [new(0, [1, 2, 3])] });
    }

    public static TheoryData<int, int> AnyTwo =>
        new() { { 1, 2 }, { 1, 3 }, { 2, 1 }, { 2, 3 }, { 3, 1 }, { 3, 2 } };

    private PartitionImage T => Cluster.Image.FindPartition("t", 0)!;

    [Theory]
    [MemberData(nameof(AnyTwo))]
    public void After_an_outage_of_all_the_longer_of_any_two_leads_and_one_alone_does_not(int damaged, int whole)
    {
        AllGone();

        Return(damaged, end: 5);
        Assert.Equal(PartitionImage.NoLeader, T.Leader);
        Return(whole, end: 10);

        Assert.Equal((whole, $"{whole}"), Partition("t"));
        Assert.Equal(-1, T.UncleanEpoch);
    }

    [Theory]
    [MemberData(nameof(AnyTwo))]
    public void A_new_controller_waits_for_no_session_of_brokers_that_it_has_never_heard(int first, int second)
    {
        Sessions = new BrokerSessions(9000);
        Sessions.BeginAll(Cluster.Image, nowMs: 0);

        Return(first, end: 10);
        Return(second, end: 10);
        Report(first, end: 10);
        Assert.True(Cluster.Image.FindBroker(6 - first - second)!.IsFenced);
        Report(first, end: 10);
        Report(second, end: 10);

        Assert.Equal(Math.Min(first, second), T.Leader);
        Assert.Equal(new[] { first, second }.Order(), T.Isr.Order());
    }

    [Fact]
    public void A_later_epoch_counts_more_than_a_longer_log()
    {
        AllGone();
        Return(1, end: 12, lastEpoch: 0);
        Return(2, end: 11, lastEpoch: 1);

        Assert.Equal(2, T.Leader);
    }

    [Fact]
    public void A_report_of_an_earlier_leader_epoch_says_nothing()
    {
        AllGone();
        Return(1, end: 10);
        Boot(2);

        Report(2, end: 10, leaderEpoch: T.LeaderEpoch - 1);

        Assert.Equal(PartitionImage.NoLeader, T.Leader);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void One_that_stopped_cleanly_or_never_did_leads_alone(int id)
    {
        AllGone();
        Boot(id, Cluster.Image.FindBroker(id)!.Epoch);
        Beat(id);
        Assert.Equal((id, $"{id}"), Partition("t"));

        Gone(id);
        Beat(2);
        Assert.Equal((2, "2"), Partition("t"));
    }

    [Fact]
    public void A_clean_stop_does_not_end_the_doubt_of_the_crash_before()
    {
        AllGone();
        Return(1, end: 5);

        Boot(1, Cluster.Image.FindBroker(1)!.Epoch);
        Report(1, end: 5);

        Assert.Equal(PartitionImage.NoLeader, T.Leader);
    }

    [Fact]
    public void One_that_is_known_to_be_lost_lets_the_other_lead_and_does_not_lead_itself_when_it_is_back()
    {
        AllGone();
        Boot(3, Cluster.Image.FindBroker(3)!.Epoch);
        Assign(3, DirectoryIds.Lost);
        Beat(3);
        Assert.Equal(PartitionImage.NoLeader, T.Leader);

        Return(1, end: 10);
        Assert.Equal(1, T.Leader);

        Assign(3, BrokerRequests.DirectoryOf(3));
        Gone(1);
        Report(3, end: 4);
        Assert.Equal(PartitionImage.NoLeader, T.Leader);
    }

    [Fact]
    public void Who_was_left_behind_is_not_elected_and_is_no_second_opinion()
    {
        Gone(3);
        GoOn(at: 10);
        Gone(1);
        Gone(2);

        Return(3, end: 10);
        Return(1, end: 15);
        Assert.Equal(PartitionImage.NoLeader, T.Leader);

        Return(2, end: 20);
        Assert.Equal(2, T.Leader);
    }

    [Theory]
    [InlineData(10, 1)]
    [InlineData(9, PartitionImage.NoLeader)]
    public void A_leader_that_went_on_alone_leads_again_unless_it_has_less_than_it_had_then(long end, int leader)
    {
        LeaveOneAlone();

        Return(1, end);
        _nowMs = 8_999;
        Report(1, end);
        Assert.Equal(PartitionImage.NoLeader, T.Leader);
        _nowMs = 9_000;
        Report(1, end);

        Assert.Equal(leader, T.Leader);
    }

    [Fact]
    public void A_leader_that_went_on_alone_waits_for_no_lost_replica()
    {
        LeaveOneAlone();
        Boot(2);
        Assign(2, DirectoryIds.Lost);

        Return(3, end: 10);
        Return(1, end: 11);

        Assert.Equal(1, T.Leader);
    }

    [Fact]
    public void An_operator_ends_the_wait_of_a_leader_that_went_on_alone_and_gives_nothing_up()
    {
        LeaveOneAlone();
        Return(1, end: 11);

        ElectUncleanly();

        Assert.Equal((1, -1), (T.Leader, T.UncleanEpoch));
    }

    [Fact]
    public void A_leader_that_has_lost_all_of_its_last_epoch_gives_way_to_one_that_has_some()
    {
        LeaveOneAlone();
        Beat(1);
        var lastEpoch = T.LeaderEpoch;
        Gone(1);

        Return(3, end: 10);
        Return(2, end: 12, lastEpoch);
        Return(1, end: 11);

        Assert.Equal(2, T.Leader);
    }

    [Theory]
    [InlineData(0, 10, 2)]
    [InlineData(1, 12, 2)]
    [InlineData(1, 10, 1)]
    public void A_leader_that_went_on_alone_gives_way_to_one_that_shows_it_to_be_short(
        int lastEpoch, long highWatermark, int leader)
    {
        LeaveOneAlone();

        Return(1, end: 11);
        Return(3, end: 10);
        Boot(2);
        Report(2, end: 12, lastEpoch, highWatermark);

        Assert.Equal(leader, T.Leader);
    }

    [Fact]
    public void An_unclean_election_takes_the_longest_log_and_is_remembered()
    {
        LeaveOneAlone();
        Return(2, end: 7);
        Return(3, end: 9);
        Assert.Equal(PartitionImage.NoLeader, T.Leader);

        ElectUncleanly();

        Assert.Equal((3, T.LeaderEpoch, Succession.None), (T.Leader, T.UncleanEpoch, T.Succession));
        var copy = PartitionRecords.ToImage(PartitionRecords.ToRecord(Guid.NewGuid(), 0, T));
        Assert.Equal(T.UncleanEpoch, copy.UncleanEpoch);
    }

    [Fact]
    public void Only_an_operator_has_a_damaged_replica_lead()
    {
        Cluster.Alter(new ConfigAlteration(
            new ConfigResource(ConfigResourceType.Topic, "t"),
            [new("unclean.leader.election.enable", ConfigOperationKind.Set, "true")],
            ReplacesAll: false));
        LeaveOneAlone();
        Boot(1);
        Assign(1, DirectoryIds.Lost);
        Beat(1);
        Assert.Equal(PartitionImage.NoLeader, T.Leader);

        ElectUncleanly();

        Assert.Equal((1, T.LeaderEpoch, DirectoryIds.Unassigned), (T.Leader, T.UncleanEpoch, T.DirectoryOf(1)));
    }

    [Theory]
    [InlineData(3, 9, 5, 2)]
    [InlineData(9, 3, 5, 1)]
    [InlineData(3, 5, 5, 3)]
    public void The_fullest_leads_whether_it_is_damaged_or_not(long first, long second, long undamaged, int leader)
    {
        LeaveOneAlone();
        foreach (var (id, end) in new[] { (1, first), (2, second) })
        {
            Boot(id);
            Assign(id, DirectoryIds.Lost);
            Report(id, end);
        }

        Return(3, undamaged);
        Assert.Equal(PartitionImage.NoLeader, T.Leader);

        ElectUncleanly();

        Assert.Equal(leader, T.Leader);
    }

    [Fact]
    public void A_leader_that_a_follower_refuses_is_replaced_and_holds_the_partition_no_more()
    {
        Gone(2);
        Gone(3);
        Boot(2);

        Report(2, end: 10, refuses: true);
        Assert.DoesNotContain(1, T.Holders);
        Report(1, end: 20, lastEpoch: 1);
        Report(2, end: 10);
        Return(3, end: 10);

        Assert.Equal((2, "2,3"), Partition("t"));
    }

    [Fact]
    public void What_a_refused_leader_wrote_does_not_count_against_the_only_holder()
    {
        Gone(1);
        GoOn(at: 10);
        Gone(3);
        Boot(3);
        var lastEpoch = T.LeaderEpoch;

        Report(3, end: 10, refuses: true);
        Return(1, end: 5);
        Report(2, end: 20, lastEpoch);
        Report(3, end: 10);

        Assert.Equal(3, T.Leader);
    }

    [Fact]
    public void A_follower_that_refuses_everybody_moves_each_leader_once()
    {
        Gone(3);
        GoOn(at: 10);
        Boot(3);
        Report(3, end: 10, refuses: true);
        Assert.Equal(2, T.Leader);
        GoOn(at: 10, 1, 2);
        Report(3, end: 10, refuses: true);
        Assert.Equal(1, T.Leader);
        GoOn(at: 10, 1, 2);

        Report(3, end: 10, refuses: true);

        Assert.Equal((1, "1,2"), Partition("t"));
    }

    [Fact]
    public void Under_a_leader_that_knows_nothing_of_it_there_is_no_succession()
    {
        Gone(2);
        Register(2, incarnation: 99);
        Beat(2);
        GoOn(at: 10, 1, 2, 3);

        Gone(1);
        Gone(3);

        Assert.Equal((2, Succession.None), (T.Leader, T.Succession));
    }

    [Fact]
    public void A_change_by_a_controller_that_knows_nothing_of_it_ends_the_succession()
    {
        Gone(3);
        Assert.Equal([3], T.Succession.FormerIsr);

        var topicId = Cluster.Image.FindTopic("t")!.Id;
        Cluster.Apply([new(new PartitionChangeRecord { TopicId = topicId, PartitionId = 0, Isr = [1] }, Version: 2)]);

        Assert.Same(Succession.None, T.Succession);
    }

    [Fact]
    public void A_move_is_not_completed_onto_a_replica_that_is_doubted()
    {
        AllGone();
        Return(3, end: 5);

        Cluster.Apply(Cluster.State.AlterReassignments(Cluster.Image, [new("t", 0, [3])]).Records);

        Assert.Equal(3, T.Replicas.Length);
    }

    private void AllGone() => Array.ForEach([1, 2, 3], Gone);

    private void LeaveOneAlone()
    {
        Gone(2);
        Gone(3);
        GoOn(at: 10);
        Gone(1);
    }

    private void ElectUncleanly() =>
        Cluster.Apply(Cluster.State.ElectLeaders(Cluster.Image, ElectionType.Unclean, null, Sessions).Records);

    private void Boot(int id, long previousEpoch = -1, bool isUnsynced = false)
    {
        var request = BrokerRequests.Registration(id, Cluster.Image.ClusterId, ++_incarnation);
        request.Features.Add().Name = FeatureLevels.ReplicaReports.Name;
        if (isUnsynced)
        {
            request.Features.Add().Name = FeatureLevels.Unsynced.Name;
        }

        request.PreviousBrokerEpoch = previousEpoch;
        Assert.Equal(ErrorCode.None, Register(request).ErrorCode);
    }

    private void Return(int id, long end, int lastEpoch = 0, long lostEnd = -1)
    {
        Boot(id);
        Report(id, end, lastEpoch, lostEnd: lostEnd);
    }

    private void Report(
        int id,
        long end,
        int lastEpoch = 0,
        long highWatermark = 0,
        bool refuses = false,
        int? leaderEpoch = null,
        long lostEnd = -1,
        bool acceptsLoss = false,
        int acceptedEpoch = -1,
        (long First, long End) cut = default)
    {
        var request = new BrokerHeartbeatRequest
        {
            BrokerId = id,
            BrokerEpoch = Cluster.Image.FindBroker(id)!.Epoch,
            CurrentMetadataOffset = Cluster.Image.LastOffset,
        };
        var report = request.Replicas.Add();
        (report.TopicId, report.LeaderEpoch) = (Cluster.Image.FindTopic("t")!.Id, leaderEpoch ?? T.LeaderEpoch);
        (report.LastEpoch, report.EndOffset, report.HighWatermark) = (lastEpoch, end, highWatermark);
        (report.RefusesLeader, report.LostEndOffset, report.AcceptsLoss) = (refuses, lostEnd, acceptsLoss);
        (report.CutFirstOffset, report.CutEndOffset) = cut;
        report.AcceptedEpoch = acceptedEpoch;
        Cluster.Apply(ControllerState.RaiseFloors(Cluster.Image, request).Records);
        Cluster.Apply(Cluster.State.Heartbeat(Cluster.Image, Sessions, request, End, _nowMs).Records);
        Cluster.Apply(Cluster.State.FollowReports(Cluster.Image, Sessions, request).Records);
    }

    // The leader commits on with these in sync, or with those that are.
    private void GoOn(long at, params int[] isr)
    {
        var request = new AlterPartitionRequest
        {
            BrokerId = T.Leader,
            BrokerEpoch = Cluster.Image.FindBroker(T.Leader)!.Epoch,
        };
        var topic = request.Topics.Add();
        topic.TopicId = Cluster.Image.FindTopic("t")!.Id;
        var partition = topic.Partitions.Add();
        (partition.LeaderEpoch, partition.PartitionEpoch) = (T.LeaderEpoch, T.PartitionEpoch);
        (partition.GoesOnAtEpoch, partition.GoesOnAtOffset) = (_lastEpoch, at);
        partition.NewIsr.AddRange(isr.Length > 0 ? isr : T.Isr);
        var decision = Cluster.State.AlterPartition(Cluster.Image, request, version: 2);
        Assert.Equal(ErrorCode.None, decision.Result.Topics[0].Partitions[0].ErrorCode);
        Cluster.Apply(decision.Records);
    }

    public sealed class WithEligibleLeaders() : SuccessionTests(1);

    public sealed class WithoutEligibleLeaders() : SuccessionTests(0);
}
