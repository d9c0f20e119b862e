using System.Net;
using System.Net.Sockets;
using FastLog.Network;
using FastLog.Network.Transport;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Brokers;

/// <summary>The simulated network as one run of a node sees it.</summary>
internal sealed class NodeNetwork(BrokerCluster cluster, SimulatedMachine machine) : INetwork
{
    public IReadOnlyList<IAcceptor> Listen(string host, int port, NetworkOptions options)
    {
        var acceptor = new Acceptor(cluster.Network, machine, port);
        cluster.Network.Listen(machine, port, acceptor.Add);
        return [acceptor];
    }

    public async Task<TransportLayer> ConnectAsync(
        string host, int port, OutgoingConnectionOptions options, CancellationToken cancellationToken)
    {
        var opened = new TaskCompletionSource<NodeSocket?>();
        var site = cluster.Nodes.Any(node => node.Host == host) ? cluster : cluster.Remote!;
        var calleeId = site.Nodes.First(node => node.Host == host).Id;
        SimulatedConnection? connection = null;
        connection = site.Connect(machine, calleeId, port, () => opened.SetResult(new(connection!, port)));
        connection.Received = _ => opened.SetResult(null);
        try
        {
            return await opened.Task.WaitAsync(cancellationToken)
                ?? throw new SocketException((int)SocketError.ConnectionRefused);
        }
        catch (OperationCanceledException)
        {
            connection.Close();
            throw;
        }
    }

    private sealed class Acceptor(SimulatedNetwork network, SimulatedMachine machine, int port) : IAcceptor
    {
        private readonly Queue<NodeSocket> _backlog = new();
        private TaskCompletionSource? _added;

        public IPEndPoint LocalEndPoint => NodeSocket.EndPointOf(machine, port);

        public void Add(SimulatedConnection connection)
        {
            _backlog.Enqueue(new NodeSocket(connection, port));
            _added?.TrySetResult();
        }

        public async ValueTask<IAcceptedSocket> AcceptAsync(CancellationToken cancellationToken)
        {
            if (_backlog.Count == 0)
            {
                _added = new TaskCompletionSource();
                await _added.Task.WaitAsync(cancellationToken);
            }

            return _backlog.Dequeue();
        }

        public void Dispose()
        {
            network.StopListening(machine, port);
            while (_backlog.TryDequeue(out var socket))
            {
                socket.Close();
            }
        }
    }
}
