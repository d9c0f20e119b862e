namespace FastLog.Client.Tests.Connections;

/// <summary>What a client keeps when a broker tells it of the past.</summary>
public sealed class LeaderEpochGuardTests
{
    private static readonly Guid Id = Guid.NewGuid();

    private readonly ManualClock _time = new();
    private readonly LeaderEpochGuard _guard;

    public LeaderEpochGuardTests() => _guard = new LeaderEpochGuard(_time);

    [Fact]
    public void A_replaced_leader_does_not_win_its_partition_back()
    {
        var known = Told("c", Id, (2, 5), (2, 3));

        var corrected = _guard.Correct(known, Told("c", Id, (1, 4), (3, 4)));

        Assert.Equal((2, 3), (corrected.LeaderOf("t", 0), corrected.LeaderOf("t", 1)));
        Assert.Equal([1, 2, 3], corrected.Brokers.Select(broker => broker.NodeId).Order());
    }

    [Theory]
    [InlineData("c", true, 5)]
    [InlineData("c", true, 6)]
    [InlineData("c", true, -1)]
    [InlineData("c", false, 0)]
    [InlineData("another", true, 0)]
    public void An_answer_counts_unless_it_is_known_to_be_older(string cluster, bool isSameTopic, int epoch)
    {
        var answer = Told(cluster, isSameTopic ? Id : Guid.NewGuid(), (1, epoch));

        Assert.Same(answer, _guard.Correct(Told("c", Id, (2, 5)), answer));
    }

    [Fact]
    public void A_cluster_that_was_restored_from_a_backup_is_believed_when_no_broker_knows_better()
    {
        var (known, earlier) = (Told("c", Id, (2, 5)), Told("c", Id, (1, 4)));
        _guard.Correct(known, earlier);
        _time.Advance(LeaderEpochGuard.DisbeliefMax);
        _guard.Correct(known, known);
        Assert.NotSame(earlier, _guard.Correct(known, earlier));

        _time.Advance(LeaderEpochGuard.DisbeliefMax);

        Assert.Same(earlier, _guard.Correct(known, earlier));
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
