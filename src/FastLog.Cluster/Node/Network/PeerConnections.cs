using System.Collections.Concurrent;
using System.Collections.Immutable;
using FastLog.Network;
using FastLog.Raft.Quorum;
using FastLog.Security.Connecting;

namespace FastLog.Cluster.Node.Network;

/// <summary>One connection to each node, for requests of one kind: a fetch that waits for records keeps back what
/// is behind it.</summary>
/// <param name="listenerName">The listener that this node uses, where several are named.</param>
/// <param name="options">Times.</param>
/// <param name="pool">Where bytes live.</param>
internal sealed class PeerConnections(string? listenerName, NodeConnectionOptions options, BlockPool pool)
    : IAsyncDisposable
{
    private readonly ConcurrentDictionary<NodeAddress, PeerConnection> _connections = new();

    /// <exception cref="IOException">The peer listens nowhere.</exception>
    public PeerConnection To(ImmutableArray<QuorumEndPoint> endPoints)
    {
        if (endPoints.IsDefaultOrEmpty)
        {
            throw new IOException("the controller's address is unknown: no listener of the controller is known");
        }

        var chosen = endPoints[0];
        foreach (var endPoint in endPoints)
        {
            if (string.Equals(endPoint.ListenerName, listenerName, StringComparison.OrdinalIgnoreCase))
            {
                chosen = endPoint;
                break;
            }
        }

        return To(chosen.Host, chosen.Port);
    }

    public PeerConnection To(string host, int port) => _connections.GetOrAdd(
        new NodeAddress(host, port),
        static (address, self) => new PeerConnection(address, self.Options, self.Pool),
        (Options: options, Pool: pool));

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_connections.Values.Select(connection => connection.DisposeAsync().AsTask()))
            .ConfigureAwait(false);
}
