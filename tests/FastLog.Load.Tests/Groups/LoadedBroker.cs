using FastLog.Hosting;
using FastLog.Load.Loads;

namespace FastLog.Load.Tests.Groups;

/// <summary>A broker in this process, on a port of the system's choice and an empty directory, for loads that a sink cannot
/// bear.</summary>
internal sealed class LoadedBroker : IAsyncDisposable
{
    private readonly NodeHost _host;
    private readonly ScratchDirectory _scratch;

    private LoadedBroker(NodeHost host, ScratchDirectory scratch)
    {
        _host = host;
        _scratch = scratch;
    }

    public static async Task<LoadedBroker> StartAsync(params string[] properties)
    {
        var scratch = new ScratchDirectory(isInMemory: true);
        var host = await NodeHost.StartAsync(scratch.Path,
        [
            ScratchDirectory.SmallJournal,
            "offsets.topic.num.partitions=4", "group.initial.rebalance.delay.ms=500",
            "group.consumer.heartbeat.interval.ms=100", "group.consumer.min.heartbeat.interval.ms=100", .. properties,
        ]);
        return new LoadedBroker(host, scratch);
    }

    public LoadTarget Target(int partitionsCount) => new()
    {
        BootstrapServers = _host.BootstrapServers,
        Topic = "loaded",
        PartitionsCount = partitionsCount,
        BrokerPids = [Environment.ProcessId],
        TimelineIntervalMs = 20,
    };

    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        _scratch.Dispose();
    }
}
