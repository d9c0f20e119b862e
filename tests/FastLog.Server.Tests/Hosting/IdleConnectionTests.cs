using System.Net.NetworkInformation;
using FastLog.Client;
using FastLog.Testing.Brokers;
using Microsoft.Extensions.Logging;

namespace FastLog.Server.Tests.Hosting;

[Trait("Speed", "Slow")]
public sealed class IdleConnectionTests : IAsyncLifetime
{
    private readonly RecordingLogger _log = new();
    private readonly BrokerCluster _brokers;

    public IdleConnectionTests() => _brokers = new(2, _ => ["connections.max.idle.ms=3000"]) { Loggers = _log };

    public ValueTask InitializeAsync() => _brokers.InitializeAsync();

    public ValueTask DisposeAsync() => _brokers.DisposeAsync();

    [Fact]
    public async Task A_follower_does_not_warn_when_its_leader_has_closed_an_idle_connection()
    {
        var port = BrokerEndpoint.ParseList(_brokers.BootstrapServers)[0].Port;
        await ReplicateAsync("first");

        // Only the pulses and the lane that the partition is in keep their connections busy.
        var used = PeersOf(port);
        await Wait.UntilAsync(() => PeersOf(port).Intersect(used).Count() <= 2);
        await ReplicateAsync("second");

        Assert.DoesNotContain(_log.Of(LogLevel.Warning), line => line.Contains("Fetching", StringComparison.Ordinal));
    }

    private static int[] PeersOf(int port) =>
    [
        .. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections()
            .Where(open => open.LocalEndPoint.Port == port && open.State == TcpState.Established)
            .Select(open => open.RemoteEndPoint.Port),
    ];

    private async Task ReplicateAsync(string topic)
    {
        await using var admin = new AdminClient(new() { BootstrapServers = _brokers.BootstrapServers });
        await admin.CreateTopicAsync(new NewTopic(topic) { Replicas = [[1, 2]] });
        await _brokers.AgreeAsync();
        await using var producer = new Producer(new() { BootstrapServers = _brokers.BootstrapServers });
        await producer.ProduceAsync(topic, new ProducerRecord());
    }
}
