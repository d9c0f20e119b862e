using FastLog.Network;
using FastLog.Protocol;

namespace FastLog.Server.Tests.Advice;

/// <summary>The network holds back the heartbeats of a node, and the operator mends it as health says.</summary>
[Trait("Speed", "Slow")]
public sealed class TroubledNetworkTests : IDisposable
{
    // Nodes send their heartbeats to each other in this request.
    private const ApiKey PeerHeartbeat = ApiKey.DescribeCluster;
    private const string Node = "fastlog-node-";

    // Index 0 is the controller's listener; the others are those of the brokers with these ids.
    private readonly ReservedPorts _ports = new(4);
    private readonly Relay[] _relays;

    public TroubledNetworkTests() => _relays = [.. Enumerable.Range(0, 4).Select(index => new Relay(_ports[index]))];

    public void Dispose()
    {
        Array.ForEach(_relays, relay => relay.Dispose());
        _ports.Dispose();
    }

    [Theory]
    [InlineData("node-unreachable")]
    [InlineData("node-silent")]
    public async Task A_node_is_cut_off(string check)
    {
        await using var cluster = new OperatedCluster(1, "default.replication.factor=3");
        await StartAsync(cluster, 1, 2, 3);
        await cluster.WriteAsync(3, 1, 2);
        // A node misses only those that it has heard before.
        await Wait.UntilAsync(() => _relays[1..3].All(
            relay => relay.Passed.Count(request => request == (PeerHeartbeat, $"{Node}3")) > 10));
        if (check == "node-silent")
        {
            Array.ForEach(_relays, relay => relay.Hold((api, from) => api == PeerHeartbeat && from == $"{Node}3"));
        }

        _relays[3].Hold((api, from) => api == PeerHeartbeat && from.StartsWith(Node));

        await cluster.UntilAdvisedAsync(check, "Check that machine and its network");
        Array.ForEach(_relays, relay => relay.Release());

        await cluster.UntilHealthyAsync();
    }

    [Fact]
    public async Task A_broker_is_fenced()
    {
        await using var cluster = new OperatedCluster(1);
        await StartAsync(cluster, 1, 2);
        await cluster.WriteAsync(2, 1);
        _relays[0].Hold((api, _) => api == ApiKey.BrokerHeartbeat);

        await cluster.UntilAdvisedAsync(2, "registration", "Check that its heartbeats reach the controller.");
        _relays[0].Release();

        await cluster.UntilHealthyAsync();
    }

    private Task StartAsync(OperatedCluster cluster, params int[] ids) => Task.WhenAll(ids.Select(id =>
    {
        var (bound, advertised) = id == 1
            ? ($",CONTROLLER://127.0.0.1:{_ports[0]}", $",CONTROLLER://{_relays[0].Address}")
            : ("", "");
        var clients = $"PLAINTEXT://{(id == 1 ? cluster.Servers : "127.0.0.1:0")}";
        string[] relayed =
        [
            $"listeners={clients},NODES://127.0.0.1:{_ports[id]}{bound}",
            $"advertised.listeners={clients},NODES://{_relays[id].Address}{advertised}",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,NODES:PLAINTEXT,CONTROLLER:PLAINTEXT",
            "inter.broker.listener.name=NODES",
            $"controller.quorum.voters=1@{_relays[0].Address}",
        ];
        return cluster.StartWithAsync(id, [.. cluster.PropertiesOf(id), .. relayed]);
    }));
}
