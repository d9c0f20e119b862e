using FastLog.Network;

namespace FastLog.Hosting;

/// <summary>
/// The ports and properties of a cluster on 127.0.0.1 whose nodes are all broker and controller. Voters must know each
/// other's ports before they start, so port 0 will not do: free ports are reserved until this is disposed.
/// </summary>
public sealed class LoopbackCluster : IDisposable
{
    private readonly string _clusterId;
    private readonly ReservedPorts? _reserved;
    private readonly string[] _brokers;
    private readonly string[] _controllers;

    /// <summary>Chooses the ports.</summary>
    /// <param name="clusterId">The cluster's id.</param>
    /// <param name="count">How many nodes; their ids begin at 1.</param>
    /// <param name="firstPort">Brokers, then controllers, take the ports from here on; null for free ones.</param>
    /// <param name="preferredPort">Among free ones, the first broker's unless it is in use; 0 for any.</param>
    public LoopbackCluster(string clusterId, int count, int? firstPort = null, int preferredPort = 0)
    {
        _clusterId = clusterId;
        _reserved = firstPort is null ? new ReservedPorts(2 * count, preferredPort) : null;
        string[] addresses =
            [.. Enumerable.Range(0, 2 * count).Select(index => $"127.0.0.1:{firstPort + index ?? _reserved![index]}")];
        (_brokers, _controllers) = (addresses[..count], addresses[count..]);
    }

    /// <summary>What a client is given to connect to.</summary>
    public string BootstrapServers => string.Join(',', _brokers);

    /// <summary>The properties that make a node a member, as <c>key=value</c>.</summary>
    public IEnumerable<string> PropertiesOf(int id) =>
    [
        "process.roles=broker,controller",
        $"node.id={id}",
        $"cluster.id={_clusterId}",
        $"controller.quorum.voters={string.Join(',', _controllers.Select((voter, index) => $"{index + 1}@{voter}"))}",
        "controller.listener.names=CONTROLLER",
        $"listeners=PLAINTEXT://{_brokers[id - 1]},CONTROLLER://{_controllers[id - 1]}",
    ];

    /// <inheritdoc/>
    public void Dispose() => _reserved?.Dispose();
}
