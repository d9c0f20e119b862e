using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Metadata.Tests.Control;

/// <summary>How many copies topics get where nobody chose, and how they grow.</summary>
public sealed partial class CopiesTests
{
    private const string Minimum = "min.insync.replicas";
    private const string Offsets = InternalTopics.ConsumerOffsets;

    private static readonly ConfigResource OfT = new(ConfigResourceType.Topic, "t");

    private TestCluster _cluster = new();

    [Theory]
    [InlineData(1, 1, null)]
    [InlineData(2, 2, null)]
    [InlineData(3, 3, "2")]
    [InlineData(5, 3, "2")]
    public void A_new_topic_gets_up_to_three_replicas(int brokers, int replicas, string? minimum)
    {
        _cluster = new(brokers: brokers);

        Assert.Equal((replicas, minimum), Create("t"));
    }

    [Fact]
    public void Brokers_that_are_down_or_stopping_count_and_cordoned_ones_do_not()
    {
        _cluster.RegisterFenced(2);
        _cluster.Register(TestCluster.Registration(3) with { IsInControlledShutdown = true });
        Assert.Equal((3, "2"), Create("t"));
        Assert.Equal([1], _cluster.Image.FindPartition("t", 0)!.Isr);

        Set(Cordons.ResourceOf(2), "cordoned.log.dirs", "*");
        Assert.Equal((2, null), Create("u"));
    }

    [Fact]
    public void The_request_chooses_first()
    {
        _cluster = new(brokers: 4);

        Assert.Equal((1, null), Create(new NewTopic { Name = "one", ReplicationFactor = 1 }));
        Assert.Equal((4, "2"), Create(new NewTopic { Name = "four", ReplicationFactor = 4 }));
        Assert.Equal((3, "1"), Create(new NewTopic { Name = "lax", Configs = [new(Minimum, "1")] }));
        Assert.Equal((3, "2"), Create(new NewTopic { Name = "placed", Assignments = [new(0, [3, 2, 1])] }));
    }

    [Theory]
    [InlineData("default.replication.factor=1", 1, null)]
    [InlineData("default.replication.factor=4", 4, "2")]
    [InlineData("min.insync.replicas=1", 3, null)]
    [InlineData("min.insync.replicas=3", 3, null)]
    public void The_files_of_brokers_count_on_a_dedicated_controller(string line, int replicas, string? minimum)
    {
        Start(line, 1, 2, 3, 4);

        Assert.Equal((replicas, minimum), Create("t"));
    }

    [Fact]
    public void A_factor_that_was_chosen_is_not_lowered_to_fit()
    {
        _cluster = new(OptionsOf("default.replication.factor=3"), brokers: 2);

        Assert.Equal(ErrorCode.InvalidReplicationFactor, _cluster.Create(new NewTopic { Name = "t" }).Error);
    }

    [Fact]
    public void The_controllers_own_1_is_no_choice_but_an_operators_is_also_after_a_snapshot()
    {
        _cluster = new(brokers: 3);
        StoreOneForAllBrokers();
        Assert.Equal((3, "2"), Create("before"));

        // A tool that replaces all configs sends back what it has read.
        _cluster.Alter(new ConfigAlteration(
            ConfigResource.AllBrokers, [new(Minimum, ConfigOperationKind.Set, "1")], ReplacesAll: true));
        Assert.Equal((3, "2"), Create("repeated"));

        Set(ConfigResource.AllBrokers, Minimum, "1");
        _cluster.Delete(new TopicReference("before", default), new TopicReference("repeated", default));
        Restart();
        Assert.Equal((3, null), Create("after"));
    }

    [Fact]
    public void A_files_minimum_reaches_new_topics_behind_the_controllers_own_1()
    {
        Start("min.insync.replicas=3", 1, 2, 3);
        StoreOneForAllBrokers();

        Assert.Equal((3, "3"), Create("t"));
    }

    [Fact]
    public void A_forming_cluster_holds_back_only_topics_that_would_get_too_few_replicas()
    {
        _cluster = new(brokers: 2);
        Assert.Equal(ErrorCode.LeaderNotAvailable, Try(new() { Name = "t" }, voters: 3));
        Assert.Equal(ErrorCode.LeaderNotAvailable, Try(new() { Name = Offsets, ReplicationFactor = 2 }, voters: 5));
        Assert.Equal(ErrorCode.None, Try(new() { Name = "t", ReplicationFactor = 2 }, voters: 3));
        Assert.Equal(ErrorCode.None, Try(new() { Name = "t" }, voters: 2));

        // A cluster that users have put topics into has formed.
        Create(new NewTopic { Name = "first", ReplicationFactor = 1 });
        Assert.Equal(ErrorCode.None, Try(new() { Name = "t" }, voters: 3));

        ErrorCode Try(NewTopic topic, int voters) =>
            _cluster.State.CreateTopics(_cluster.Image, [topic], true, null, voters).Result[0].Error;
    }

    [Theory]
    [InlineData(Offsets, null)]
    [InlineData(InternalTopics.TransactionState, "1")]
    [InlineData(InternalTopics.TransactionState, "2")]
    [InlineData(InternalTopics.ShareGroupState, "2")]
    [InlineData(InternalTopics.Schemas, "1")]
    [InlineData(InternalTopics.Tables, null)]
    public void A_system_topic_grows_with_each_broker_and_needs_two_once_three_are_in_sync(string name, string? stored)
    {
        Create(new NewTopic { Name = name, Configs = stored is null ? [] : [new(Minimum, stored)] });
        Create(new NewTopic { Name = "of-a-user", ReplicationFactor = 1 });
        Assert.False(Grow());

        _cluster.StartBroker(2);
        Assert.True(Grow());
        CatchUp(name);
        Assert.False(Grow());
        Assert.Equal((2, stored is null ? null : "1"), CopiesOf(name));

        _cluster.StartBroker(3);
        _cluster.StartBroker(4);
        Assert.True(Grow());
        Assert.False(Grow());
        Assert.Equal((3, stored is null ? null : "1"), CopiesOf(name));

        CatchUp(name);
        Assert.True(Grow());
        Assert.False(Grow());
        Assert.Equal((3, "2"), CopiesOf(name));
        Assert.Equal(1, _cluster.Image.FindPartition(name, 0)!.Replicas[0]);
        Assert.Equal((1, null), CopiesOf("of-a-user"));
    }

    [Fact]
    public void It_grows_onto_no_broker_that_is_down_cordoned_or_being_drained()
    {
        Create(Offsets);
        _cluster.RegisterFenced(2);
        _cluster.StartBroker(3);
        _cluster.StartBroker(4);
        Set(Cordons.ResourceOf(3), "cordoned.log.dirs", "*");
        Create(new NewTopic { Name = "leaving", Assignments = [new(0, [4])] });
        _cluster.Apply(_cluster.State.AlterReassignments(_cluster.Image, [new("leaving", 0, [1])]).Records);

        Assert.False(Grow());
    }

    [Fact]
    public void Added_replicas_go_to_other_racks_and_are_spread_over_their_brokers()
    {
        _cluster.Register(TestCluster.Registration(1) with { Rack = "a" });
        Create(new NewTopic { Name = Offsets, PartitionsCount = 6 });
        foreach (var (id, rack) in new[] { (2, "a"), (3, "b"), (4, "b"), (5, "c") })
        {
            _cluster.Register(TestCluster.Registration(id) with { Rack = rack });
        }

        Grow();

        Assert.Equal(
            [(1, 6), (3, 3), (4, 3), (5, 6)],
            _cluster.Image.AllPartitions().SelectMany(one => one.Partition.Replicas).CountBy(id => id)
                .Select(count => (count.Key, count.Value)).Order());
    }

    [Fact]
    public void A_factor_and_a_minimum_that_were_chosen_stay()
    {
        Create(Offsets);
        Create(new NewTopic { Name = InternalTopics.TransactionState, Configs = [new(Minimum, "1")] });
        Set(new(ConfigResourceType.Topic, InternalTopics.TransactionState), Minimum, "1");
        Start("offsets.topic.replication.factor=1", 1, 2, 3);

        Grow();
        CatchUp(InternalTopics.TransactionState);

        Assert.False(Grow());
        Assert.Equal(((1, null), (3, "1")), (CopiesOf(Offsets), CopiesOf(InternalTopics.TransactionState)));
    }

    [Fact]
    public void A_dedicated_controller_stores_no_default_until_a_broker_tells_what_its_file_sets()
    {
        _cluster = new(OptionsOf("""
            process.roles=controller
            node.id=9
            listeners=CONTROLLER://localhost:9093
            controller.listener.names=CONTROLLER
            controller.quorum.voters=9@localhost:9093
            """), brokers: 3);
        Create(new NewTopic { Name = Offsets, ReplicationFactor = 1 });
        Assert.Equal((3, null), Create("beside-old-brokers"));
        Assert.False(Grow());

        Start("", 1);

        Assert.Equal((3, "2"), Create("afterwards"));
        Assert.True(Grow());
    }

    [Fact]
    public void A_replica_of_an_unregistered_broker_is_replaced()
    {
        _cluster = new(brokers: 4);
        Create(new NewTopic { Name = Offsets, Assignments = [new(0, [1, 2, 3])] });
        _cluster.Apply(_cluster.State.UnregisterBroker(_cluster.Image, 2, runningId: 1).Records);

        Assert.True(Grow());
        Assert.False(Grow());

        var partition = _cluster.Image.FindPartition(Offsets, 0)!;
        Assert.Equal((4, 2), (partition.AddingReplicas.Single(), partition.RemovingReplicas.Single()));
    }

    [Fact]
    public void A_topic_whose_factor_nobody_chose_grows_where_there_is_room()
    {
        Create("t");
        Restart();
        _cluster.StartBroker(2);
        _cluster.StartBroker(3);
        Assert.False(Grow(new Room()));

        Assert.True(Grow(new Room(3)));
        CatchUp("t");
        Assert.False(Grow(new Room(3)));
        Assert.Equal([1, 3], _cluster.Image.FindPartition("t", 0)!.Replicas);
        Assert.Equal((2, null), CopiesOf("t"));

        Assert.True(Grow(new Room(2)));
        CatchUp("t");
        Assert.True(Grow(new Room()));
        Assert.Equal((3, "2"), CopiesOf("t"));
        Assert.Equal(("2", ConfigSource.Default), Described());
    }

    [Fact]
    public void The_clusters_own_topics_do_not_wait_for_room()
    {
        Create(Offsets);
        _cluster.StartBroker(2);

        Assert.True(Grow(new Room()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Whoever_takes_replicas_away_or_cancels_their_copying_has_chosen_a_factor(bool cancels)
    {
        Create("t");
        _cluster.StartBroker(2);
        Assert.True(Grow());
        if (!cancels)
        {
            CatchUp("t");
        }

        _cluster.Apply(_cluster.State.AlterReassignments(_cluster.Image, [new("t", 0, cancels ? null : [1])]).Records);
        Restart();
        _cluster.StartBroker(3);

        Assert.False(Grow());
        Assert.Equal((1, null), CopiesOf("t"));
    }

    [Fact]
    public void A_factor_in_the_file_of_a_broker_that_joins_ends_the_growth()
    {
        Create("t");

        Start("default.replication.factor=1", 2, 3);

        Assert.False(Grow());
    }

    [Fact]
    public void The_copies_of_many_small_topics_are_spread_over_the_new_brokers()
    {
        _cluster.Create(false, [.. Enumerable.Range(0, 6).Select(index => new NewTopic { Name = $"t{index}" })]);
        Start("", 2, 3, 4, 5);

        Grow();

        Assert.Equal(
            [6, 3, 3, 3, 3],
            _cluster.Image.AllPartitions().SelectMany(one => one.Partition.Replicas).CountBy(id => id)
                .OrderBy(count => count.Key).Select(count => count.Value));
    }

    [Theory]
    [InlineData("1")]
    [InlineData("3")]
    public void Two_unregistered_brokers_are_replaced_by_two_that_join_one_after_the_other(string rule)
    {
        _cluster = new(brokers: 3);
        Create("t");
        Set(ConfigResource.AllBrokers, "topic.rules.min.replicas", rule);
        Unregister(2, 3);

        foreach (var id in new[] { 4, 5 })
        {
            _cluster.StartBroker(id);
            Assert.True(Grow());
            CatchUp("t");
        }

        Assert.False(Grow());
        Assert.Equal([1, 4, 5], _cluster.Image.FindPartition("t", 0)!.Replicas);
    }

    [Fact]
    public void A_broker_that_is_unregistered_while_it_copies_is_replaced()
    {
        Create("t");
        _cluster.StartBroker(2);
        Assert.True(Grow());
        Unregister(2);
        _cluster.StartBroker(3);

        Assert.True(Grow());
        Assert.False(Grow());
        CatchUp("t");

        Assert.Equal([1, 3], _cluster.Image.FindPartition("t", 0)!.Replicas);
        Assert.True(_cluster.Image.FindTopic("t")!.HasDefaultFactor);
    }

    [Fact]
    public void A_replacement_that_is_cancelled_does_not_begin_again()
    {
        _cluster = new(brokers: 3);
        Create("t");
        Unregister(3);
        _cluster.StartBroker(4);
        Assert.True(Grow());

        _cluster.Apply(_cluster.State.AlterReassignments(_cluster.Image, [new("t", 0, null)]).Records);

        Assert.False(Grow());
    }

    private static ControllerOptions OptionsOf(string line) => ControllerOptions.From(
        new LiveBrokerConfig(BrokerConfig.Parse(ServerProperties.Parse(line), "localhost").Config));

    private void Start(string line, params int[] ids)
    {
        foreach (var broker in ids.Select(TestCluster.Registration))
        {
            _cluster.Register(broker with
            {
                Features = [.. broker.Features, .. ReplicaKeys.FeaturesOf(OptionsOf(line).Config.Given)],
            });
        }
    }

    private void Unregister(params int[] ids)
    {
        foreach (var id in ids)
        {
            _cluster.Apply(_cluster.State.UnregisterBroker(_cluster.Image, id, runningId: 1).Records);
        }
    }

    private void StoreOneForAllBrokers() => StoreUnmarked(ConfigResource.AllBrokers, "1");

    // As the controllers of Kafka and of earlier releases store it.
    private void StoreUnmarked(ConfigResource resource, string? minimum) => _cluster.Apply(
    [
        RecordVersions.Versioned(new ConfigRecord
        {
            ResourceType = (sbyte)resource.Type, ResourceName = resource.Name, Name = Minimum, Value = minimum,
        }),
    ]);

    private void Restart()
    {
        var snapshot = ImageRecords.Of(_cluster.Image);
        _cluster = new(brokers: 0);
        _cluster.Apply(snapshot);
    }

    private (string?, ConfigSource) Described()
    {
        var topic = _cluster.Image.FindTopic("t")!;
        var config = _cluster.State.Options.Config.TopicIn(_cluster.Image, topic.Overrides);
        var entry = Assert.Single(DescribedTopic.Of(config, topic.HasDefaultMinimum, [Minimum]));
        Assert.Equal((entry.Value, entry.Source), (entry.Synonyms[0].Value, entry.Synonyms[0].Source));
        return (entry.Value, entry.Source);
    }

    private void Set(ConfigResource resource, string key, string value) => Assert.Equal(
        ErrorCode.None,
        _cluster.Alter(new ConfigAlteration(resource, [new(key, ConfigOperationKind.Set, value)], false)).Error);

    private (int, string?) Create(string name) => Create(new NewTopic { Name = name });

    private (int, string?) Create(NewTopic topic)
    {
        Assert.Equal(ErrorCode.None, _cluster.Create(topic).Error);
        return CopiesOf(topic.Name);
    }

    private (int, string?) CopiesOf(string name)
    {
        var topic = _cluster.Image.FindTopic(name)!;
        return (topic.Partitions[0].Replicas.Length, topic.Overrides.GetValueOrDefault(Minimum));
    }

    private bool Grow(Room? room = null)
    {
        var records = _cluster.State.FollowDefaults(_cluster.Image, new(room)).Records;
        _cluster.Apply(records);
        return records.Count > 0;
    }

    private void CatchUp(string name)
    {
        var topic = _cluster.Image.FindTopic(name)!;
        var change = new PartitionRules(_cluster.State.Options, _cluster.Image, topic).Change(0);
        change.Isr = topic.Partitions[0].Replicas;
        _cluster.Apply([RecordVersions.Versioned(change.ToRecord()!)]);
    }

    /// <summary>Each of these brokers has room for one copy.</summary>
    private sealed class Room(params List<int> brokerIds) : IDiskRoom
    {
        public bool Fits(int brokerId, TopicPartition partition) => brokerIds.Contains(brokerId);

        public void Take(int brokerId, TopicPartition partition) => brokerIds.Remove(brokerId);
    }
}
