using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Listeners;

/// <summary>A transaction whose partitions are led by several brokers, and whose coordinator goes away.</summary>
[Trait("Speed", "Slow")]
public sealed class TransactionClusterTests : IAsyncLifetime
{
    private const short ProduceVersion = 12;
    private const short EndVersion = 5;
    private const string Topic = "t";

    private readonly ThreeNodes _nodes = new();
    private readonly Dictionary<int, TestClient> _clients = [];

    public async ValueTask InitializeAsync()
    {
        await _nodes.InitializeAsync();
        for (var id = 1; id <= 3; id++)
        {
            _clients[id] = _nodes.Connect(id);
        }

        _clients[1].CreateTopic(Topic, 6);
        await _nodes.AgreeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients.Values)
        {
            client.Dispose();
        }

        await _nodes.DisposeAsync();
    }

    [Fact]
    public async Task Markers_reach_every_leader_also_when_the_coordinator_moves()
    {
        var leaders = Leaders(_clients[1]);
        Assert.Equal([1, 2, 3], leaders.Values.Distinct().Order());
        var coordinator = FindCoordinator(_clients[1], "tx");
        var producer = new TransactionalClient(_clients[coordinator], "tx");
        producer.Init();
        foreach (var (partition, leader) in leaders)
        {
            Assert.Equal(ErrorCode.None, producer.Produce(_clients[leader], Topic, "first", ProduceVersion, partition));
        }

        Assert.Equal(ErrorCode.None, producer.End(isCommit: true, EndVersion));
        Assert.All(leaders, led => Wait.Until(() => LastStable(led.Value, led.Key) == 2));

        // The next one is decided by whoever coordinates after this broker.
        foreach (var (partition, leader) in leaders.Where(led => led.Value != coordinator))
        {
            var error = producer.Produce(_clients[leader], Topic, "second", ProduceVersion, partition);
            Assert.Equal(ErrorCode.None, error);
        }

        await _nodes.StopAsync(coordinator);
        var other = leaders.Values.First(leader => leader != coordinator);
        var next = 0;
        Wait.Until(() => (next = FindCoordinator(_clients[other], "tx")) > 0 && next != coordinator);
        var heir = producer.At(_clients[next]);
        Wait.Until(() => heir.End(isCommit: true, EndVersion) == ErrorCode.None);
        Assert.All(
            leaders.Where(led => led.Value != coordinator),
            led => Wait.Until(() => LastStable(led.Value, led.Key) == 4));
    }

    private static int FindCoordinator(TestClient client, string id)
    {
        FindCoordinatorResponse found = null!;
        Wait.Until(() =>
        {
            found = client.Send(new FindCoordinatorRequest { Key = id, KeyType = 1 }, 3);
            return found.ErrorCode == ErrorCode.None;
        });
        return found.NodeId;
    }

    private static Dictionary<int, int> Leaders(TestClient client)
    {
        var request = new MetadataRequest { Topics = new() };
        request.Topics.Add().Name = Topic;
        MetadataResponse.MetadataResponseTopic topic = null!;
        Wait.Until(() =>
        {
            topic = client.Send(request, 8).Topics[0];
            return topic.ErrorCode == ErrorCode.None && topic.Partitions.All(p => p.LeaderId > 0);
        });
        return topic.Partitions.ToDictionary(p => p.PartitionIndex, p => p.LeaderId);
    }

    private long LastStable(int leader, int partition) =>
        _clients[leader].FetchOne(Topic, 0, partition: partition).LastStableOffset;
}
