using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Drivers.Applications;
using FastLog.LoadGen.Drivers.Faults;
using FastLog.LoadGen.Drivers.Paced;
using FastLog.LoadGen.Peers;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Running;

/// <summary>The brokers that all scenarios of one size of cluster share, and the way to load them.</summary>
internal sealed class Stage(Workbench bench, int nodesCount, bool hasZones = false) : IAsyncDisposable
{
    private readonly ServerNodes? _earlier = bench.Plan.EarlierServer is { } server
        ? bench.NewNodes($"{Target.EarlierName}-{nodesCount}n", server, nodesCount)
        : null;

    public Workbench Bench => bench;

    public ServerNodes Nodes { get; } = bench.NewNodes($"broker-{nodesCount}n", bench.Plan.Server, nodesCount);

    /// <summary>Those of other protocols.</summary>
    public PeerServers Servers { get; } = new(bench.Folders[0], bench.RawFolder, bench.Progress);

    public Target Own => Nodes.As(Target.OwnName);

    /// <summary>All of the Kafka protocol, FastLog first.</summary>
    public IReadOnlyList<Target> Brokers =>
    [
        Own,
        .. nodesCount == 1 ? bench.Plan.Peers : bench.Plan.PeerClusters,
        .. _earlier is null ? [] : new[] { _earlier.As(Target.EarlierName) },
    ];

    public async Task StartAsync()
    {
        foreach (var kind in nodesCount == 1 ? bench.Plan.PeerServers : [])
        {
            await Servers.StartAsync(kind, bench.Cancellation);
        }

        var keys = hasZones
            ? await DevelopmentKeys.MakeAsync(bench.Plan.Server, bench.Folders[0].Below("keys"), bench.Cancellation)
            : null;
        foreach (var nodes in new[] { Nodes, _earlier }.OfType<ServerNodes>())
        {
            nodes.ZoneKeys = keys;
            await nodes.StartAsync(bench.Plan.Settings);
        }
    }

    /// <summary>Runs a load once, on a topic that is there.</summary>
    public Task<Sample> DriveAsync(LoadOrder order) => (order.Driver, order.Load.Type) switch
    {
        (Driver.Rdkafka, _) => RdkafkaDriver.RunAsync(order, bench),
        (Driver.RedisBenchmark, _) => RedisBenchmarkDriver.RunAsync(order, bench),
        (Driver.Library, _) => LibraryDriver.RunAsync(order, bench.Cancellation),
        (Driver.Confluent, _) => ApplicationDriver.RunAsync(order, bench.Cancellation),
        (_, LoadType.Paced) => new PacedDriver(order, bench).RunAsync(),
        (_, LoadType.Trickle) => new FaultDriver(order, bench, Nodes).RunAsync(),
        _ => OwnDriver.RunAsync(order, bench),
    };

    /// <summary>Gives some work a new topic, unless the order names one.</summary>
    public async Task<T> OnTopicAsync<T>(LoadOrder order, Func<LoadOrder, Task<T>> work)
    {
        await using var topic = order.Topic is "" ? await ScratchTopic.CreateAsync(order, bench) : null;
        return await work(order with { Topic = topic?.Name ?? order.Topic });
    }

    public async ValueTask DisposeAsync()
    {
        await (_earlier?.DisposeAsync() ?? ValueTask.CompletedTask);
        await Nodes.DisposeAsync();
        await Servers.DisposeAsync();
    }
}
