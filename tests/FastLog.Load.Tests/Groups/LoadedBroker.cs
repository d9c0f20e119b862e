using System.Globalization;
using FastLog.Broker;
using FastLog.Configs;
using FastLog.Load.Loads;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Load.Tests.Groups;

/// <summary>A broker in this process, on a port of the system's choice and an empty directory, for loads that a sink cannot
/// bear.</summary>
internal sealed class LoadedBroker : IAsyncDisposable
{
    private readonly BrokerServer _server;
    private readonly ScratchDirectory _scratch;

    private LoadedBroker(BrokerServer server, ScratchDirectory scratch)
    {
        _server = server;
        _scratch = scratch;
    }

    public static async Task<LoadedBroker> StartAsync()
    {
        var scratch = new ScratchDirectory(isInMemory: true);
        ServerProperties properties = ServerProperties.Empty.With(
        [
            "listeners=PLAINTEXT://127.0.0.1:0", $"log.dirs={scratch.Path}", "offsets.topic.num.partitions=4",
            "group.initial.rebalance.delay.ms=500", "group.consumer.heartbeat.interval.ms=100",
            "group.consumer.min.heartbeat.interval.ms=100",
        ]);
        (BrokerConfig config, _) = BrokerConfig.Parse(properties, "localhost");
        return new LoadedBroker(
            await BrokerServer.StartAsync(config, NullLoggerFactory.Instance, TimeProvider.System, CancellationToken.None),
            scratch);
    }

    public LoadTarget Target(int partitionsCount) => new()
    {
        BootstrapServers = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{_server.EndPoints[0].EndPoint.Port}"),
        Topic = "loaded",
        PartitionsCount = partitionsCount,
        BrokerPids = [Environment.ProcessId],
        TimelineIntervalMs = 20,
    };

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _scratch.Dispose();
    }
}
