using System.Diagnostics.Metrics;
using FastLog.Broker;
using FastLog.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Testing.Brokers;

/// <summary>A cluster of whole nodes in this process, each broker and controller, on directories that are gone with
/// it.</summary>
/// <param name="count">How many nodes; their ids begin at 1.</param>
/// <param name="propertiesOf">Further properties of a node.</param>
/// <param name="clusterId">Its id.</param>
public class BrokerCluster(
    int count, Func<int, IEnumerable<string>> propertiesOf, string clusterId = "WholeNodesAAAAAAAAAAAA")
    : IAsyncLifetime
{
    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly LoopbackCluster _layout = new(clusterId, count);
    private readonly NodeHost?[] _hosts = new NodeHost?[count];

    /// <summary>Where all nodes log.</summary>
    public ILoggerFactory Loggers { get; init; } = NullLoggerFactory.Instance;

    /// <summary>The disk and the clock of each node, by its id.</summary>
    public Func<int, NodeHostOptions> OptionsOf { get; init; } = _ => new();

    /// <summary>The nodes that run, by ascending id.</summary>
    public IEnumerable<BrokerServer> Running => _hosts.OfType<NodeHost>().Select(host => host.Server);

    /// <summary>What a client is given to connect to.</summary>
    public string BootstrapServers => _layout.BootstrapServers;

    /// <summary>The node that is the active controller; 0 while there is none.</summary>
    public int ActiveId =>
        Running.FirstOrDefault(server => server.Quorum.Leader.LeaderId == server.NodeId)?.NodeId ?? 0;

    /// <summary>A node that runs.</summary>
    public BrokerServer this[int id] =>
        _hosts[id - 1]?.Server ?? throw new InvalidOperationException($"node {id} does not run");

    /// <summary>Waits until all nodes know what one knows, and have opened their new replicas. A change is answered
    /// before it has reached them, and their disks follow later still.</summary>
    public Task AgreeAsync()
    {
        var offset = Running.Max(server => server.Image.LastOffset);
        return Wait.UntilAsync(() => Running.All(server => server.Image.LastOffset >= offset
            && !server.Image.Topics.Any(topic => server.Node.Replicas.IsMaking(topic.Name))));
    }

    /// <summary>The sum of the series of an observable instrument of a node; null when it has none.</summary>
    public long? Measure(int id, string instrumentName)
    {
        long? sum = null;
        var scope = this[id].AttachMetrics();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Scope == scope && instrument.Name == instrumentName)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, _, _) => sum = (sum ?? 0) + value);
        listener.Start();
        listener.RecordObservableInstruments();
        return sum;
    }

    /// <summary>Starts all, which need each other to start.</summary>
    public async ValueTask InitializeAsync()
    {
        await Task.WhenAll(Enumerable.Range(1, count).Select(StartAsync));
        // A node that is ready may not know yet that the others are.
        await AgreeAsync();
    }

    /// <summary>The directory that holds all files of a node.</summary>
    public string PathOf(int id) => Path.Combine(_scratch.Path, $"node-{id}");

    /// <summary>Starts a node.</summary>
    public async Task StartAsync(int id) => _hosts[id - 1] = await NodeHost.StartAsync(
        PathOf(id),
        [.. _layout.PropertiesOf(id), ScratchDirectory.SmallJournal, .. propertiesOf(id)],
        OptionsOf(id) with { Loggers = Loggers });

    /// <summary>Stops a node cleanly.</summary>
    public async Task StopAsync(int id)
    {
        if (_hosts[id - 1] is { } host)
        {
            _hosts[id - 1] = null;
            await host.DisposeAsync();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Enumerable.Range(1, count).Select(StopAsync));
        _layout.Dispose();
        _scratch.Dispose();
    }
}
