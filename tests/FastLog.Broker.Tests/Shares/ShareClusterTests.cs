using FastLog.Broker.Tests.Harness;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Testing.Brokers;
using static FastLog.Broker.Tests.Shares.Worker;

namespace FastLog.Broker.Tests.Shares;

/// <summary>
/// Each of three brokers leads one partition of the queue, and one each leads the group, its state and its dead letter
/// topic: so every request between them is made both within a broker and over the network.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class ShareClusterTests : IAsyncLifetime
{
    private readonly BrokerCluster _nodes = new(3, _ =>
    [
        "offsets.topic.num.partitions=1",
        "share.coordinator.state.topic.num.partitions=1",
        "share.coordinator.write.timeout.ms=30000",
        "group.share.record.lock.duration.ms=60000",
    ]);

    private readonly List<TestClient> _clients = [];

    public ValueTask InitializeAsync() => _nodes.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        await _nodes.DisposeAsync();
        _clients.ForEach(client => client.Dispose());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_queue_goes_on_without_the_broker_that_kept_its_state(short shareVersion)
    {
        Wait.Until(() => _nodes.Running.All(node => node.Image.Brokers.ToArray().Count(b => b.IsActive) == 3));
        var admin = Connect(1);
        admin.ConfigureGroup("g", ("share.auto.offset.reset", "earliest"), (GroupConfig.DeadLetterTopicKey, "dead"));
        var creation = new CreateTopicsRequest { TimeoutMs = 30_000 };
        creation.Topics.Add(new() { Name = "dead", NumPartitions = 1, ReplicationFactor = 3 });
        creation.Topics.Add(new() { Name = "jobs", NumPartitions = 3, ReplicationFactor = 3 });
        var topicId = admin.Send(creation, 7).Topics.Single(topic => topic.Name == "jobs").TopicId;
        var coordinator = Connect(admin.CoordinatorOf("g"));
        coordinator.Join("g", "jobs", partitions: 3);
        if (shareVersion > 0)
        {
            // A feature's level changes only when all controllers have registered, which they do apart from brokers.
            Wait.Until(() => _nodes.Running.All(node => node.Image.Controllers.Count == 3));
            admin.SetShareVersion(shareVersion);
        }

        var victim = LeaderOf("__share_group_state");
        var leaders = Enumerable.Range(0, 3).Select(i => LeaderOf("jobs", i)).ToList();
        var workers = leaders.Select((leader, i) => new Worker(Connect(leader), "g", topicId, i)).ToList();
        foreach (var (i, worker) in workers.Index())
        {
            worker.Client.Produce("jobs", TestBatch.Of("a", "b", "c", "d"), i);
            Assert.Equal("a1 b1 c1 d1", worker.Fetch());
            worker.Say(0, Reject, Release, Renew, Accept);
        }

        Wait.Until(() => coordinator.Progress("g") == "1+2 1+2 1+2");
        Assert.Equal(3, Connect(LeaderOf("dead")).EndOffset("dead"));
        var astray = new Worker(Connect(leaders[1]), "g", topicId).Poll();
        Assert.Equal(ErrorCode.NotLeaderOrFollower, astray.Responses[0].Partitions[0].ErrorCode);
        Assert.Equal(leaders[0], Assert.Single(astray.NodeEndpoints).NodeId);

        await _nodes.StopAsync(victim);
        for (var i = 0; i < 3; i++)
        {
            // Locks end with their leader, and outlast their coordinator.
            var worker = leaders[i] == victim ? new Worker(Connect(LeaderOf("jobs", i)), "g", topicId, i) : workers[i];
            Assert.Equal(leaders[i] == victim ? "b2 c1" : "b2", worker.Fetch());
            worker.Say(1, Accept, Accept);
        }

        coordinator = Connect(LeaderOf("__consumer_offsets"));
        Wait.Until(() => coordinator.Progress("g") == "4+0 4+0 4+0");
        coordinator.Join("g", "jobs", partitions: 3);
        coordinator.Leave("g");
        Assert.Equal(ErrorCode.None, coordinator.DeleteGroup("g"));
    }

    /// <summary>The broker that all who run take for the leader, once it serves the partition.</summary>
    private int LeaderOf(string topic, int partition = 0)
    {
        BrokerServer? leader = null;
        Wait.Until(() => (leader = _nodes.Running.FirstOrDefault(IsLeader)) is not null);
        return leader!.NodeId;

        bool IsLeader(BrokerServer one) => one.Replicas.Find(topic, partition) is not null
            && _nodes.Running.All(node => node.Image.FindPartition(topic, partition)?.Leader == one.NodeId);
    }

    private TestClient Connect(int id)
    {
        _clients.Add(new TestClient(_nodes[id].EndPoints[0].EndPoint));
        return _clients[^1];
    }
}
