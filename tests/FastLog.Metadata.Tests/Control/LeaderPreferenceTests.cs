using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Tests.Control;

/// <summary>Brokers 1 and 2 are in rack a, 3 and 4 in b, 5 and 6 in c.</summary>
public sealed class LeaderPreferenceTests
{
    private const string Key = "fastlog.leaders.preference";

    private static readonly ConfigResource Topic = new(ConfigResourceType.Topic, "t");

    private readonly TestCluster _cluster = new(ControllerOptions.From(LiveBrokerConfig.Defaults), brokers: 0);

    public LeaderPreferenceTests()
    {
        for (var id = 1; id <= 6; id++)
        {
            _cluster.Register(TestCluster.Registration(id) with { Rack = RackOf(id) });
        }
    }

    private PartitionImage[] Partitions => _cluster.Image.FindTopic("t")!.Partitions.ToArray();

    private int[] LedCounts => [.. Enumerable.Range(1, 6).Select(id => Partitions.Count(one => one.Leader == id))];

    [Theory]
    [InlineData("racks:c", 1, new[] { 0, 0, 0, 0, 12, 12 })]
    [InlineData("racks:a, c", 2, new[] { 6, 6, 0, 0, 6, 6 })]
    [InlineData("ordered_racks:x,b,a", 5, new[] { 0, 0, 12, 12, 0, 0 })]
    [InlineData("racks:x", 3, new[] { 4, 4, 4, 4, 4, 4 })]
    public void New_and_added_partitions_are_led_evenly_in_the_preferred_racks(string value, short copies, int[] led)
    {
        Set(ConfigResource.AllBrokers, value);
        Create(12, copies);
        _cluster.AddPartitions(false, new PartitionIncrease("t", 24));

        Assert.Equal(led, LedCounts);
        Assert.All(Partitions, one => Assert.Equal(copies, one.Replicas.Distinct().Count()));
        Assert.All(Partitions, one => Assert.Equal(Math.Min(3, (int)copies), one.Replicas.DistinctBy(RackOf).Count()));
        Assert.Equal(0, Follow());
    }

    [Fact]
    public void A_preferred_rack_that_is_down_gets_its_replica_and_does_not_lead()
    {
        _cluster.Register(TestCluster.Registration(1) with { Rack = "d", IsFenced = true });
        Set(ConfigResource.AllBrokers, "racks:d");
        Create(6, 2);

        Assert.All(Partitions, one => Assert.Equal([1, one.Leader], one.Replicas));
        Assert.Equal(0, Follow());
    }

    [Fact]
    public void Leaders_follow_a_changed_preference_and_a_topic_can_opt_out()
    {
        Create(12, 3);
        Set(ConfigResource.AllBrokers, "racks:b");
        Set(Topic, "none");
        Assert.Equal(0, Follow());

        Set(Topic, "racks:a");
        Assert.Equal(8, Follow());
        Assert.Equal([6, 6, 0, 0, 0, 0], LedCounts);

        Set(Topic, "racks:a,c");
        Follow();
        Assert.Equal([6, 0, 6], LedCounts.Chunk(2).Select(rack => rack.Sum()));
        Assert.Equal(0, Follow());
    }

    [Theory]
    [InlineData("racks:a,b", 1, new[] { 6, 6, 0 })]
    [InlineData("racks:a,b", 3, new[] { 18, 18, 0 })]
    [InlineData("racks:a,b,c", 1, new[] { 4, 4, 4 })]
    [InlineData("racks:a,b,c", 2, new[] { 8, 8, 8 })]
    [InlineData("racks:b,c", 1, new[] { 0, 6, 6 })]
    [InlineData("ordered_racks:a,b", 1, new[] { 12, 0, 0 })]
    public void Preferred_racks_share_the_leaders_of_small_topics(string value, int size, int[] led)
    {
        Set(ConfigResource.AllBrokers, "racks:a");
        for (var number = 0; number < 12; number++)
        {
            _cluster.Create(new NewTopic { Name = $"t{number}", PartitionsCount = size, ReplicationFactor = 3 });
        }

        Set(ConfigResource.AllBrokers, value);
        Follow();
        Follow();

        var racks = _cluster.Image.AllPartitions().Select(one => RackOf(one.Partition.Leader)).ToList();
        Assert.Equal(led, "abc".Select(rack => racks.Count(one => one[0] == rack)));
        Assert.Equal(0, Follow());
    }

    [Fact]
    public void Only_a_replica_that_is_in_sync_and_has_no_fault_takes_over()
    {
        var id = _cluster.Create(new NewTopic { Name = "t", Assignments = [new(0, [5, 3, 1])] }).TopicId;
        Set(Topic, "ordered_racks:a,b");

        Follow(new Ailment(1, AilmentKind.SlowDisk));
        Assert.Equal([1, 3, 5], Partitions[0].Replicas);
        Assert.Equal(3, Partitions[0].Leader);
        Assert.Empty(_cluster.State.BalanceLeaders(_cluster.Image).Records);

        SetIsr(3, 5);
        Assert.Equal(0, Follow());

        SetIsr(3, 5, 1);
        Follow();
        Assert.Equal(1, Partitions[0].Leader);

        void SetIsr(params int[] isr) => _cluster.Apply(
            [RecordVersions.Versioned(new PartitionChangeRecord { TopicId = id, PartitionId = 0, Isr = [.. isr] })]);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("racks:")]
    [InlineData("racks:a,,b")]
    [InlineData("ordered_racks:a,a")]
    public void A_malformed_preference_is_refused(string value)
    {
        Create(1, 1);

        var result = Alter(Topic, value);

        Assert.Equal(ErrorCode.InvalidConfig, result.Error);
        Assert.Contains("ordered_racks:A,B", result.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void One_broker_cannot_have_a_default_of_its_own() =>
        Assert.Equal(ErrorCode.InvalidRequest, Alter(new(ConfigResourceType.Broker, "1"), "racks:a").Error);

    private static string RackOf(int id) => $"{"aabbcc"[id - 1]}";

    private void Create(int partitionsCount, short copies) =>
        _cluster.Create(new NewTopic { Name = "t", PartitionsCount = partitionsCount, ReplicationFactor = copies });

    private ConfigAlterationResult Alter(ConfigResource resource, string value) =>
        _cluster.Alter(new ConfigAlteration(resource, [new(Key, ConfigOperationKind.Set, value)]));

    private void Set(ConfigResource resource, string value) =>
        Assert.Equal(ErrorCode.None, Alter(resource, value).Error);

    private int Follow(params Ailment[] ailments)
    {
        var records = _cluster.State.FollowPreferences(_cluster.Image, new Ailments(ailments)).Records;
        _cluster.Apply(records);
        return records.Count;
    }
}
