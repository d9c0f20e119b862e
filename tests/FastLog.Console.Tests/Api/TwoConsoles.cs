using FastLog.Client;
using FastLog.Network;

namespace FastLog.WebConsole.Tests.Api;

/// <summary>A cluster of two brokers, each with its console. The first is also the controller.</summary>
public sealed class TwoConsoles : IAsyncLifetime
{
    // The controller's configuration decides whether a deleted topic is kept, so no preview may go by this.
    private const string OfNoEffect = "delete.topic.retention.ms=0";

    private readonly ReservedPorts _ports = new(1);

    public RunningConsole First { get; private set; } = null!;

    public RunningConsole Second { get; private set; } = null!;

    public AdminClient Admin { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        string[] cluster =
        [
            "cluster.id=WholeNodesAAAAAAAAAAAA", $"controller.quorum.voters=1@127.0.0.1:{_ports[0]}",
            "controller.listener.names=CONTROLLER", "offsets.topic.replication.factor=1",
        ];
        First = await RunningConsole.StartAsync(
        [
            .. cluster, "node.id=1", "process.roles=broker,controller",
            $"listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{_ports[0]}",
        ]);
        Second = await RunningConsole.StartAsync([.. cluster, "node.id=2", "process.roles=broker", OfNoEffect]);
        Admin = new(new() { BootstrapServers = First.BootstrapServers });
    }

    /// <summary>Waits until the second broker knows all that the controller has decided so far.</summary>
    public Task AgreeAsync()
    {
        var decided = First.Broker.Image.LastOffset;
        return Wait.UntilAsync(() => Second.Broker.Image.LastOffset >= decided);
    }

    /// <summary>Takes back what a test may have changed for the whole cluster.</summary>
    public async Task RestoreDefaultsAsync()
    {
        await Admin.SetCordonedAsync(2, false);
        await First.SendAsync("DELETE reassignments");
        await Admin.IncrementalAlterConfigsAsync(
            ConfigResourceType.Broker, "", [new("delete.topic.retention.ms", ConfigChangeKind.Delete, null)]);
    }

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        await Second.DisposeAsync();
        await First.DisposeAsync();
        _ports.Dispose();
    }
}
