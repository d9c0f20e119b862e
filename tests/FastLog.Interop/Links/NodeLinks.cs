using System.Collections.Concurrent;
using System.Net.Sockets;

namespace FastLog.Interop.Links;

/// <summary>
/// The network between the nodes of a cluster: every connection that one of them opens to another goes through a relay
/// of this process. What one node says to another can be held back, as by a network that drops packets; it arrives when
/// the link is mended, like what TCP sends again. Clients reach the nodes directly.
/// </summary>
internal sealed class NodeLinks : IAsyncDisposable
{
    private readonly ConcurrentDictionary<(int From, int To), TaskCompletionSource> _cuts = new();
    private readonly ConcurrentDictionary<int, int> _processIds = new();
    private readonly List<LinkPort> _ports = [];
    private readonly SocketOwners _owners;

    /// <summary>Begins without nodes.</summary>
    public NodeLinks() => _owners = new SocketOwners(() => _processIds.Values);

    /// <summary>How long everything takes from one node to another.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>The port by which other nodes reach a port of a node, once that has begun.</summary>
    public int PortTo(int nodeId, int port)
    {
        var way = new LinkPort(this, nodeId, port);
        _ports.Add(way);
        return way.Port;
    }

    /// <summary>A node's process is there.</summary>
    public void Begin(int nodeId, int processId)
    {
        _processIds[nodeId] = processId;
        _ports.Where(port => port.NodeId == nodeId).ToList().ForEach(port => port.Open());
    }

    /// <summary>A node's process has ended: its ports refuse connections.</summary>
    public async Task EndAsync(int nodeId)
    {
        foreach (var port in _ports.Where(port => port.NodeId == nodeId))
        {
            await port.CloseAsync();
        }
    }

    /// <summary>Holds back what one node says to another from now on, on whichever connection.</summary>
    public void Cut(int from, int to) =>
        _cuts.TryAdd((from, to), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

    /// <summary>Mends all links.</summary>
    public void Mend()
    {
        foreach (var link in _cuts.Keys)
        {
            if (_cuts.TryRemove(link, out var cut))
            {
                cut.SetResult();
            }
        }
    }

    /// <summary>Closes all connections between the nodes; new ones are accepted.</summary>
    public void CloseConnections() => _ports.ForEach(port => port.CloseConnections());

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Mend();
        foreach (var port in _ports)
        {
            await port.DisposeAsync();
        }
    }

    /// <summary>Ends when what one node says to another gets through.</summary>
    internal async Task UntilOpenAsync(Task<int> from, Task<int> to)
    {
        // On a busy machine, finding out who has connected takes longer than a node waits. Only a cut needs to know.
        while (!_cuts.IsEmpty && _cuts.TryGetValue((await from, await to), out var cut))
        {
            await cut.Task;
        }
    }

    /// <summary>The node whose process opened a connection; 0 for none of them.</summary>
    internal async Task<int> NodeOfAsync(Socket accepted)
    {
        var owner = await _owners.FindAsync(accepted);
        return _processIds.FirstOrDefault(node => node.Value == owner).Key;
    }
}
