using FastLog.Coordination.Consumer;
using FastLog.Coordination.Groups;
using FastLog.Protocol.Messages;
using static FastLog.Coordination.Tests.Consumer.Heartbeats;

namespace FastLog.Coordination.Tests.Consumer;

/// <summary>A group whose coordinator moves between Kafka, FastLog and earlier releases of either.</summary>
public sealed class MetadataHashTests
{
    private readonly TurnRunner _runner = new() { Topics = new StubTopics().With("a", 4).With("b", 2) };

    public MetadataHashTests() => _runner.Accept(Joining("m1", "b", "a", "absent"));

    private long Hash => MetadataHash.OfGroup(["a", "b"], _runner.Topics);

    // The values are those of hash4j 0.22.0, the library of Kafka 4.2, for the calls that Kafka makes.
    [Fact]
    public void The_hashes_are_those_of_Kafkas_library()
    {
        var id = new Guid(Convert.FromBase64String("vHuS58qDSC6YtaxxGHxz0Q=="), bigEndian: true);
        var topic = new GroupTopic(id, "orders", 2, IsInternal: false);

        Assert.Equal(0x725e4f41b5a65947, MetadataHash.OfGroup(["orders", "absent"], new OneTopic(topic)));
        Assert.Equal(
            0x9a95601ca62f5fa2,
            (ulong)MetadataHash.OfTopic(topic with { PartitionsCount = 100 }, _ => ["zone-b", "zone-a"]));
    }

    [Fact]
    public void Each_epoch_is_stored_with_the_hash_of_its_topics() =>
        Assert.Equal(Hash, StoredEpoch().MetadataHash);

    [Theory]
    [InlineData(2, 1)]
    [InlineData(3, 2)]
    public void A_group_from_Kafka_keeps_its_epoch_unless_its_topics_have_changed(int partitionsCount, int epoch)
    {
        _runner.Run(turn => turn.Write(ConsumerRecords.Topics("g", null)));
        _runner.Topics = _runner.Topics.With("b", partitionsCount);
        _runner.Restart(compact: true);

        Assert.Equal(epoch, _runner.Accept(Steady("m1", 1)).MemberEpoch);
        Assert.Equal(Hash, _runner.Group().State.TopicsHash);
    }

    [Fact]
    public void A_group_without_a_hash_gets_one_and_keeps_its_epoch()
    {
        _runner.Run(turn => turn.Write(ConsumerRecords.GroupEpoch("g", 1)));
        _runner.Restart(compact: true);

        _runner.Accept(Steady("m1", 1));

        Assert.Equal((1, Hash), (StoredEpoch().Epoch, StoredEpoch().MetadataHash));
    }

    private ConsumerGroupMetadataValue StoredEpoch() =>
        _runner.LastRecords.Select(record => record.Value).OfType<ConsumerGroupMetadataValue>().Single();

    private sealed class OneTopic(GroupTopic topic) : IGroupTopics
    {
        public long Version => 1;

        public IEnumerable<GroupTopic> All => [topic];

        public GroupTopic? Find(string name) => name == topic.Name ? topic : null;

        public GroupTopic? Find(Guid id) => id == topic.Id ? topic : null;
    }
}
