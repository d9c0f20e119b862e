using FastLog.Client;
using FastLog.Hosting;

namespace FastLog.Server.Tests.Commands;

/// <summary>A broker in this process, and a shell whose commands go to it.</summary>
public sealed class CommandBroker : IAsyncLifetime
{
    private readonly ScratchDirectory _scratch = new();
    private NodeHost _node = null!;

    public string Servers => _node.BootstrapServers;

    public AdminClient Admin { get; private set; } = null!;

    internal Executable Shell { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        _node = await NodeHost.StartAsync(
            Path.Combine(_scratch.Path, "data"),
            [
                "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
                "group.initial.rebalance.delay.ms=0",
            ]);
        Admin = new AdminClient(new() { BootstrapServers = Servers });
        Shell = new Executable(_scratch.Path);
        Shell.Variables["FASTLOG_BOOTSTRAP_SERVER"] = Servers;
    }

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        await _node.DisposeAsync();
        _scratch.Dispose();
    }
}
