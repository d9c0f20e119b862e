using System.Net;
using FastLog.Broker.Tests.Harness;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Testing.Brokers;

namespace FastLog.Broker.Tests.Listeners;

/// <summary>A cluster halfway from one controller listener to another, as on its way to TLS.</summary>
[Trait("Speed", "Slow")]
public sealed class TwoControllerListenersTests : IAsyncLifetime
{
    private static readonly int[] Ids = [1, 2, 3];

    private readonly ReservedPorts _ports = new(6);
    private readonly BrokerCluster _cluster;

    public TwoControllerListenersTests() => _cluster = new BrokerCluster(3, id =>
    [
        $"listeners=PLAINTEXT://127.0.0.1:0,OLD://{At(id, isNew: false)},NEW://{At(id, isNew: true)}",
        $"controller.listener.names={(id == 3 ? "NEW,OLD" : "OLD,NEW")}",
        $"controller.quorum.voters={string.Join(',', Ids.Select(voter => $"{voter}@{At(voter, isNew: id == 3)}"))}",
    ]);

    public ValueTask InitializeAsync() => _cluster.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _ports.Dispose();
    }

    [Fact]
    public async Task A_caller_is_told_the_leaders_address_only_for_the_listener_that_it_uses()
    {
        var stale = new VoteRequest();
        var topic = stale.Topics.Add();
        topic.TopicName = "__cluster_metadata";
        topic.Partitions.Add();

        await Wait.UntilAsync(() => Ids.Sum(id => Ask(id, isNew: false)) > 0);
        await Wait.UntilAsync(() => Ids.Sum(id => Ask(id, isNew: true)) > 0);

        int Ask(int id, bool isNew)
        {
            using var client = new TestClient(At(id, isNew));
            var told = client.Send(stale, 1).NodeEndpoints;
            Assert.All(told, leader => Assert.Equal(At(leader.NodeId, isNew).Port, leader.Port));
            return told.Count;
        }
    }

    [Fact]
    public async Task A_forwarded_request_is_answered_although_it_has_no_listener()
    {
        using var client = new TestClient(_cluster[1].EndPoints[0].EndPoint);
        var removal = new RemoveRaftVoterRequest { ClusterId = null, VoterId = 2, VoterDirectoryId = Guid.NewGuid() };

        await Wait.UntilAsync(() => client.Send(removal, 0).ErrorCode == ErrorCode.UnsupportedVersion);
    }

    private IPEndPoint At(int id, bool isNew) => new(IPAddress.Loopback, _ports[id - 1 + (isNew ? 3 : 0)]);
}
