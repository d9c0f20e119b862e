using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Tests.Control;

public sealed class HeartbeatTests : BrokerRunTests
{
    [Fact]
    public void A_broker_starts_fenced_and_leads_once_it_has_read_its_registration()
    {
        var epoch = Register(1).BrokerEpoch;
        Assert.True(Cluster.Image.FindBroker(1)!.IsFenced);

        Assert.Equal((false, true), Look(Beat(1, metadataOffset: epoch - 1)));
        Assert.Equal((true, true), Look(Beat(1, metadataOffset: epoch, wantsFence: true)));
        Assert.Equal((true, false), Look(Beat(1, metadataOffset: epoch)));
        Assert.True(Cluster.Image.FindBroker(1)!.IsActive);
        Assert.Equal((true, true), Look(Beat(1, metadataOffset: epoch, wantsFence: true)));
        Assert.False(Cluster.Image.FindBroker(1)!.IsActive);

        static (bool, bool) Look(BrokerHeartbeatResponse response) => (response.IsCaughtUp, response.IsFenced);
    }

    [Fact]
    public void A_run_that_is_over_and_a_broker_that_never_registered_are_told_so()
    {
        Register(1);
        Assert.Equal(ErrorCode.StaleBrokerEpoch, Beat(1, epoch: 0).ErrorCode);
        Assert.Equal(ErrorCode.BrokerIdNotRegistered, Beat(2, epoch: 0).ErrorCode);
    }

    [Fact]
    public void A_broker_that_stops_waits_until_the_others_know_their_new_leaders()
    {
        Start(1, 2);
        Cluster.Create(new NewTopic { Name = "t", Assignments = [new(0, [1, 2])] });
        Beat(2);

        var asked = Beat(1, wantsShutdown: true);
        Assert.Equal((false, false), (asked.IsFenced, asked.ShouldShutDown));
        Assert.Equal((2, "2"), Partition("t"));
        Assert.False(Beat(1, wantsShutdown: true).ShouldShutDown);

        Beat(2);
        var granted = Beat(1, wantsShutdown: true);
        Assert.Equal((true, true), (granted.IsFenced, granted.ShouldShutDown));
        var broker = Cluster.Image.FindBroker(1)!;
        Assert.Equal((true, true), (broker.IsFenced, broker.IsInControlledShutdown));

        // It may be back at once: a session that lasts would keep it away.
        Assert.Equal(ErrorCode.None, Register(1, incarnation: 2).ErrorCode);
        Assert.False(Cluster.Image.FindBroker(1)!.IsInControlledShutdown);
    }

    [Fact]
    public void A_broker_that_has_stopped_gets_replicas_of_new_topics_and_partitions()
    {
        Start(1, 2);
        Cluster.Create(new NewTopic { Name = "old", Assignments = [new(0, [1, 2])] });
        var topic = new NewTopic { Name = "new", PartitionsCount = 2, ReplicationFactor = 2 };
        Beat(1, wantsShutdown: true);
        Assert.Equal(ErrorCode.None, Cluster.Create(topic, validateOnly: true).Error);
        Beat(2);
        Assert.True(Beat(1, wantsShutdown: true).ShouldShutDown);

        Assert.Equal(ErrorCode.None, Cluster.Create(topic).Error);
        Assert.Equal(ErrorCode.None, Cluster.AddPartitions(false, new PartitionIncrease("new", 3, null))[0].Error);
        Cluster.Create(new NewTopic { Name = "own", Assignments = [new(0, [1, 2])] });

        Assert.Equal((2, "2"), Partition("own"));
        Assert.All(Enumerable.Range(0, 3).Select(Cluster.Image.FindTopic("new")!.FindPartition), partition =>
        {
            Assert.Equal([2, 1], partition!.Replicas);
            Assert.Equal([2], partition.Isr);
        });
    }

    [Fact]
    public void The_last_broker_may_stop_too_and_finds_its_partitions_again()
    {
        Start(1);
        Cluster.Create(new NewTopic { Name = "t" });

        Beat(1, wantsShutdown: true);
        Assert.True(Beat(1, wantsShutdown: true).ShouldShutDown);
        Assert.Equal((-1, "1"), Partition("t"));

        Register(1, incarnation: 2);
        Beat(1);
        Assert.Equal((1, "1"), Partition("t"));
    }

    [Fact]
    public void Fencing_the_last_replica_in_sync_leaves_it_in_sync()
    {
        Start(1, 2, 3);
        Cluster.Create(new NewTopic { Name = "t", Assignments = [new(0, [1, 2])] });
        Gone(1);
        Assert.Equal((2, "2"), Partition("t"));
        Gone(2);
        Assert.Equal((-1, "2"), Partition("t"));

        // The first has missed what the second acknowledged alone.
        Register(1, incarnation: 2);
        Beat(1);
        Assert.Equal((-1, "2"), Partition("t"));
    }

    [Fact]
    public void Where_a_topic_allows_it_whoever_lives_leads()
    {
        Start(1, 2);
        Cluster.Create(new NewTopic
        {
            Name = "t",
            Assignments = [new(0, [1, 2])],
            Configs = [new("unclean.leader.election.enable", "true")],
        });
        Gone(2);
        Gone(1);
        Assert.Equal((-1, "1"), Partition("t"));

        Register(2, incarnation: 2);
        Beat(2);

        Assert.Equal((2, "2"), Partition("t"));
        Assert.Equal(PartitionImage.Recovering, Cluster.Image.FindPartition("t", 0)!.LeaderRecoveryState);
    }

    [Fact]
    public void Where_it_is_allowed_later_the_controller_finds_a_leader_itself()
    {
        Start(1, 2);
        Cluster.Create(new NewTopic { Name = "t", Assignments = [new(0, [1, 2])] });
        Gone(2);
        Gone(1);
        Register(2, incarnation: 2);
        Beat(2);
        Assert.Empty(Cluster.State.ElectUncleanly(Cluster.Image).Records);

        Cluster.Alter(new ConfigAlteration(
            new ConfigResource(ConfigResourceType.Topic, "t"),
            [new ConfigOperation("unclean.leader.election.enable", ConfigOperationKind.Set, "true")]));
        Cluster.Apply(Cluster.State.ElectUncleanly(Cluster.Image).Records);

        Assert.Equal((2, "2"), Partition("t"));
    }
}
