using FastLog.Metadata.Control;
using FastLog.Metadata.Images;

namespace FastLog.Metadata.Tests.Control;

public sealed class ReplicaPlacementTests
{
    private readonly TestCluster _cluster = new(brokers: 0);

    [Fact]
    public void Replicas_of_a_partition_lie_in_different_racks_and_leaders_everywhere()
    {
        Start(12, id => "r" + (id % 3));

        var replicas = Place(partitions: 120, replicationFactor: 3);

        Assert.All(replicas, brokers => Assert.Equal(3, brokers.Select(id => id % 3).Distinct().Count()));
        Assert.All(replicas.CountBy(brokers => brokers[0]), count => Assert.Equal(10, count.Value));
        Assert.All(replicas.SelectMany(brokers => brokers).CountBy(id => id), count => Assert.Equal(30, count.Value));
        Assert.True(replicas.Select(brokers => string.Join(',', brokers)).Distinct().Count() > 12);
    }

    [Fact]
    public void Without_racks_leaders_and_replicas_are_spread_over_all()
    {
        Start(10, _ => null);

        var replicas = Place(partitions: 100, replicationFactor: 3);

        Assert.All(replicas, brokers => Assert.Equal(3, brokers.Distinct().Count()));
        Assert.All(replicas.CountBy(brokers => brokers[0]), count => Assert.Equal(10, count.Value));
        Assert.All(replicas.SelectMany(brokers => brokers).CountBy(id => id), count => Assert.Equal(30, count.Value));
    }

    [Fact]
    public void Who_is_fenced_or_stopping_never_leads_and_comes_last_in_its_rack()
    {
        Start(4, id => id < 3 ? "a" : "b");
        _cluster.Register(TestCluster.Registration(2) with { Rack = "a", IsFenced = true });
        var stopping = BrokerRecords.ToShutdownRecord(_cluster.Image.FindBroker(4)!);
        _cluster.Apply([RecordVersions.Versioned(stopping)]);

        Assert.All(Place(partitions: 20, replicationFactor: 2), brokers => Assert.Equal([1, 3], brokers.Order()));
        Assert.All(Place(partitions: 20, replicationFactor: 4), brokers => Assert.True(brokers[0] is 1 or 3));
        Assert.Contains(
            "only 4 broker(s)",
            ReplicaPlacement.TryPlace(_cluster.Image, 1, 5, 0, out _)!.Message,
            StringComparison.Ordinal);
    }

    private void Start(int count, Func<int, string?> rackOf)
    {
        for (var id = 1; id <= count; id++)
        {
            _cluster.Register(TestCluster.Registration(id) with { Rack = rackOf(id) });
        }
    }

    private int[][] Place(int partitions, int replicationFactor)
    {
        Assert.Null(ReplicaPlacement.TryPlace(_cluster.Image, partitions, replicationFactor, 5, out var replicas));
        return replicas;
    }
}
