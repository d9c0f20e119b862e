using System.Net;
using System.Net.Sockets;
using FastLog.Client;
using FastLog.Network;

namespace FastLog.Hosting.Tests;

public sealed class NodeHostTests : IDisposable
{
    private const string FreeHttpPort = "http.listeners=http://127.0.0.1:0";

    private readonly ScratchDirectory _scratch = new(isInMemory: true);

    public void Dispose() => _scratch.Dispose();

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_node_on_free_ports_serves_where_it_says()
    {
        await using var node = await NodeHost.StartAsync(_scratch.Path, [FreeHttpPort]);
        using var http = new HttpClient { BaseAddress = new Uri($"http://{Assert.Single(node.HttpEndPoints)}") };

        Assert.Equal(1, await CountBrokersAsync(node.BootstrapServers));
        Assert.Contains("\"ready\": true", await http.GetStringAsync("ready"), StringComparison.Ordinal);
        Assert.Contains("\"ready\": true", await http.GetStringAsync("in-sync"), StringComparison.Ordinal);
        Assert.Contains("fastlog_", await http.GetStringAsync("metrics"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_is_stopped_gives_back_its_ports_and_its_directory()
    {
        using var ports = new ReservedPorts(2);
        string[] given = [$"listeners=PLAINTEXT://127.0.0.1:{ports[0]}", $"http.listeners=http://127.0.0.1:{ports[1]}"];
        await using var first = await NodeHost.StartAsync(_scratch.Path, given);

        await first.DisposeAsync();

        await using var second = await NodeHost.StartAsync(_scratch.Path, given);
        Assert.Equal(first.ClusterId, second.ClusterId);
        Assert.Equal((ports[0], ports[1]), (second.EndPoints[0].EndPoint.Port, second.HttpEndPoints[0].Port));
    }

    [Fact]
    public async Task Neither_the_start_nor_the_stop_waits_for_the_http_endpoint()
    {
        await using var node = await NodeHost
            .StartAsync(_scratch.Path, [FreeHttpPort], new() { HttpStartDelay = TimeSpan.FromDays(1) })
            .WaitAsync(Wait.Limit);

        Assert.Equal(1, await CountBrokersAsync(node.BootstrapServers));
        await node.DisposeAsync().AsTask().WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task A_start_that_fails_gives_back_its_http_port_and_its_directory()
    {
        using var ports = new ReservedPorts(1);
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var http = $"http.listeners=http://127.0.0.1:{ports[0]}";

        await Assert.ThrowsAsync<IOException>(
            () => NodeHost.StartAsync(_scratch.Path, [http, $"listeners=PLAINTEXT://{taken.LocalEndpoint}"]));

        await using var node = await NodeHost.StartAsync(_scratch.Path, [http]);
        Assert.Equal(ports[0], Assert.Single(node.HttpEndPoints).Port);
    }

    [Fact]
    public void Given_ports_go_to_the_brokers_and_then_to_the_controllers()
    {
        using var cluster = new LoopbackCluster("made-up", 2, firstPort: 7000);

        Assert.Equal("127.0.0.1:7000,127.0.0.1:7001", cluster.BootstrapServers);
        Assert.Contains("controller.quorum.voters=1@127.0.0.1:7002,2@127.0.0.1:7003", cluster.PropertiesOf(2));
        Assert.Contains("listeners=PLAINTEXT://127.0.0.1:7001,CONTROLLER://127.0.0.1:7003", cluster.PropertiesOf(2));
    }

    private static async Task<int> CountBrokersAsync(string bootstrapServers)
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = bootstrapServers });
        return (await admin.DescribeBrokersAsync()).Count;
    }
}
