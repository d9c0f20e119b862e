namespace FastLog.Client.Tests.Connections;

/// <summary>What a client keeps when a broker tells it of the past.</summary>
public sealed class ClusterMetadataTests
{
    private static readonly Guid Id = Guid.NewGuid();
    private static readonly HashSet<string> Nothing = [];

    [Fact]
    public void A_replaced_leader_does_not_win_its_partition_back()
    {
        var known = Told("c", Id, (2, 5), (2, 3));

        var merged = known.Merge(Told("c", Id, (1, 4), (3, 4)), Nothing);

        Assert.Equal((2, 3), (merged.LeaderOf("t", 0), merged.LeaderOf("t", 1)));
        Assert.Equal([1, 2, 3], merged.Brokers.Select(broker => broker.NodeId).Order());
    }

    [Theory]
    [InlineData("c", true, 5)]
    [InlineData("c", true, 6)]
    [InlineData("c", true, -1)]
    [InlineData("c", false, 0)]
    [InlineData("another", true, 0)]
    public void An_answer_counts_unless_it_is_known_to_be_older(string cluster, bool isSameTopic, int epoch)
    {
        var merged = Told("c", Id, (2, 5)).Merge(Told(cluster, isSameTopic ? Id : Guid.NewGuid(), (1, epoch)), Nothing);

        Assert.Equal(1, merged.LeaderOf("t", 0));
        Assert.Equal(1, Assert.Single(merged.Brokers).NodeId);
    }

    private static ClusterMetadata Told(string cluster, Guid topicId, params (int Id, int Epoch)[] leaders)
    {
        var brokers = leaders.Select(leader => leader.Id).Distinct()
            .Select(id => new BrokerMetadata(id, new BrokerEndpoint("localhost", 9000 + id), null));
        var partitions = leaders.Select(
            (leader, index) => new PartitionMetadata(index, leader.Id, leader.Epoch, [], [], []));
        return new(cluster, -1, brokers, [new TopicMetadata("t", topicId, IsInternal: false, [.. partitions])]);
    }
}
