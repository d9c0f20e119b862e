using FastLog.Broker.Tests.Groups;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Listeners;

/// <summary>Three whole nodes on sockets: whichever a client asks, it is served or told whom to ask.</summary>
public sealed class ThreeNodesTests : IClassFixture<ThreeNodes>, IDisposable
{
    private readonly ThreeNodes _nodes;
    private readonly TestClient[] _clients;

    public ThreeNodesTests(ThreeNodes nodes)
    {
        _nodes = nodes;
        _clients = [.. Enumerable.Range(1, 3).Select(nodes.Connect)];
    }

    public void Dispose()
    {
        foreach (var client in _clients)
        {
            client.Dispose();
        }
    }

    [Fact]
    public async Task Every_node_takes_what_is_the_active_controllers()
    {
        for (var id = 1; id <= 3; id++)
        {
            _clients[id - 1].CreateTopic($"t-{id}", 3);
        }

        await _nodes.AgreeAsync();
        var answers = _clients.Select(client => client.Send(new MetadataRequest { Topics = null }, 12)).ToList();
        Assert.All(answers, answer => Assert.Equal([1, 2, 3], answer.Brokers.Select(broker => broker.NodeId)));
        Assert.Equal([_nodes.ActiveId], answers.Select(answer => answer.ControllerId).Distinct());
    }

    [Fact]
    public void Every_node_tells_of_the_quorum()
    {
        var request = new DescribeQuorumRequest();
        var topic = request.Topics.Add();
        topic.TopicName = "__cluster_metadata";
        topic.Partitions.Add();

        foreach (var answer in _clients.Select(client => client.Send(request, 2)))
        {
            var quorum = Assert.Single(Assert.Single(answer.Topics).Partitions);
            Assert.Equal((ErrorCode.None, _nodes.ActiveId), (quorum.ErrorCode, quorum.LeaderId));
            Assert.Equal([1, 2, 3], quorum.CurrentVoters.Select(voter => voter.ReplicaId).Order());
            Assert.Equal([1, 2, 3], answer.Nodes.Select(node => node.NodeId).Order());
            Assert.All(answer.Nodes, node => Assert.Equal("CONTROLLER", Assert.Single(node.Listeners).Name));
        }
    }

    [Fact]
    public async Task Who_comes_to_the_wrong_broker_is_told_the_leader()
    {
        _clients[0].CreateTopic("led-elsewhere", 3);
        await _nodes.AgreeAsync();
        var topic = _nodes.Running.First().Image.FindTopic("led-elsewhere")!;
        var leaders = topic.Partitions.ToArray().Select(partition => partition.Leader).ToArray();
        Assert.Equal([1, 2, 3], leaders.Order());
        for (var partition = 0; partition < 3; partition++)
        {
            var other = leaders.First(id => id != leaders[partition]);
            var produce = RecordRequests.Produce(topic.Name, -1, (partition, TestBatch.Of("value")));

            var refused = _clients[other - 1].Send(produce, 11);

            var answer = refused.Responses[0].PartitionResponses[0];
            Assert.Equal(ErrorCode.NotLeaderOrFollower, answer.ErrorCode);
            Assert.Equal(leaders[partition], answer.CurrentLeader.LeaderId);
            var port = Assert.Single(refused.NodeEndpoints).Port;
            Assert.Equal(
                _nodes.Running.Single(node => node.NodeId == leaders[partition]).EndPoints[0].EndPoint.Port, port);
            Assert.Equal(
                ErrorCode.NotLeaderOrFollower,
                _clients[other - 1].FetchOne(topic.Name, 0, partition: partition).ErrorCode);
            Assert.Equal(0, _clients[leaders[partition] - 1].Produce(topic.Name, TestBatch.Of("value"), partition));
        }
    }

    [Fact]
    public async Task A_group_is_kept_by_the_broker_that_all_name()
    {
        _clients[1].CreateTopic("grouped");
        await _nodes.AgreeAsync();
        foreach (var group in new[] { "a", "b", "c", "d" })
        {
            var coordinators = new HashSet<int>();
            foreach (var client in _clients)
            {
                coordinators.Add(await FindCoordinatorAsync(client, group));
            }

            var coordinator = Assert.Single(coordinators);

            // A broker that has just heard of the topic from another may name itself before it has loaded the shard.
            var offsets = new OffsetFetchRequest { GroupId = group, Topics = null };
            await Wait.UntilAsync(() => _clients[coordinator - 1].Send(offsets, 7).ErrorCode == ErrorCode.None);
            for (var id = 1; id <= 3; id++)
            {
                var error = OffsetRequests.ErrorsOf(_clients[id - 1].Send(
                    OffsetRequests.Commit(group, "grouped", (0, 7)), 8));
                Assert.Equal([id == coordinator ? ErrorCode.None : ErrorCode.NotCoordinator], error);
            }
        }
    }

    [Fact]
    public void Producer_ids_of_different_brokers_differ()
    {
        var ids = _clients
            .SelectMany(client => Enumerable.Range(0, 3).Select(_ => client.Send(
                new InitProducerIdRequest { TransactionalId = null, ProducerId = -1, ProducerEpoch = -1 }, 4)))
            .ToList();

        Assert.All(ids, answer => Assert.Equal(ErrorCode.None, answer.ErrorCode));
        Assert.Equal(9, ids.Select(answer => answer.ProducerId).Distinct().Count());
    }

    [Fact]
    public async Task Every_replica_tells_the_producers_of_its_log()
    {
        var creation = new CreateTopicsRequest { TimeoutMs = 10_000 };
        var made = creation.Topics.Add();
        (made.Name, made.NumPartitions, made.ReplicationFactor) = ("copied", 1, 3);
        Assert.Equal(ErrorCode.None, _clients[0].Send(creation, 7).Topics[0].ErrorCode);
        await _nodes.AgreeAsync();
        var leader = _nodes.Running.First().Image.FindTopic("copied")!.Partitions[0].Leader;
        var batch = TestBatch.Idempotent(producerId: 41, epoch: 3, baseSequence: 0, "a", "b");
        _clients[leader - 1].Produce("copied", batch);
        var request = new DescribeProducersRequest();
        var topic = request.Topics.Add();
        topic.Name = "copied";
        topic.PartitionIndexes.Add(0);

        foreach (var client in _clients)
        {
            var answer = client.Send(request, 0).Topics[0].Partitions[0];
            Assert.Equal(ErrorCode.None, answer.ErrorCode);
            var producer = Assert.Single(answer.ActiveProducers);
            Assert.Equal((41, 3, 1), (producer.ProducerId, producer.ProducerEpoch, producer.LastSequence));
        }
    }

    private static async Task<int> FindCoordinatorAsync(TestClient client, string group)
    {
        var answer = new FindCoordinatorResponse();
        await Wait.UntilAsync(() =>
        {
            answer = client.Send(new FindCoordinatorRequest { Key = group }, 1);
            return answer.ErrorCode != ErrorCode.CoordinatorNotAvailable;
        });
        Assert.Equal(ErrorCode.None, answer.ErrorCode);
        return answer.NodeId;
    }
}
