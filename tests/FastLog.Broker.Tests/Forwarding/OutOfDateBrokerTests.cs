using System.Collections.Immutable;
using FastLog.Broker.Tests.Harness;
using FastLog.Broker.Topics;
using FastLog.Cluster.Node;
using FastLog.Cluster.Node.Network;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft;
using FastLog.Raft.Quorum;

namespace FastLog.Broker.Tests.Forwarding;

/// <summary>A broker that learns of no new topic and of no election.</summary>
public sealed class OutOfDateBrokerTests
{
    [Fact]
    public async Task A_topic_that_it_does_not_know_is_not_denied()
    {
        await using var host = new HandlerHost(
            new DescribeTopicPartitionsHandler(new FakeCluster(1).AddBroker(1), 10) { IsOutOfDate = () => true });
        using var client = host.Connect();
        var request = new DescribeTopicPartitionsRequest();
        request.Topics.Add().Name = "new";

        client.SendOnly(client.Frame(request, 0));

        Assert.True(client.IsClosedByBroker());
    }

    [Fact]
    public async Task It_finds_the_successor_of_a_dead_controller()
    {
        var voters = Enumerable.Range(1, 3).Select(id => new Voter(new(id, Guid.Empty), [new("C", "voter", id)]));
        var quorum = new FakeQuorum { Leader = new(2, 1), Voters = new(voters) };
        await using var network = new OneController(port: 3);
        var channel = new ControllerChannel(1, quorum, null!, network, TimeProvider.System)
        {
            IsOutOfDate = () => true,
        };

        var response = await channel.SendAsync(new AllocateProducerIdsRequest(), Wait.Limit);

        Assert.Equal(ErrorCode.None, response.ErrorCode);
    }

    private sealed class OneController(int port) : INodeNetwork
    {
        public IRaftTransport Quorum => throw new NotSupportedException();

        public Task<TResponse> AskControllerAsync<TResponse>(
            ImmutableArray<QuorumEndPoint> endPoints, IRequest<TResponse> request, CancellationToken cancellation)
            where TResponse : class, IResponse, new() => endPoints[0].Port == port
            ? Task.FromResult(new TResponse())
            : Task.FromException<TResponse>(new IOException("refused"));

        public Task<TResponse> AskBrokerAsync<TResponse>(
            BrokerEndPoint endPoint, IRequest<TResponse> request, CancellationToken cancellation)
            where TResponse : class, IResponse, new() => throw new NotSupportedException();

        public Task HoldAsync(BrokerEndPoint endPoint, Action onConnected, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
