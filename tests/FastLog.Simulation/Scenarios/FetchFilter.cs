using System.Buffers.Binary;
using FastLog.Protocol;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Scenarios;

/// <summary>
/// Stalls replication between nodes that otherwise hear each other, so that no failure detector steps in. It sees only
/// new connections, so a scenario makes it before the nodes start.
/// </summary>
internal sealed class FetchFilter
{
    private readonly HashSet<(SimulatedMachine From, SimulatedMachine To)> _stalled = [];
    private readonly Scenario _scenario;

    public FetchFilter(Scenario scenario)
    {
        _scenario = scenario;
        scenario.Cluster.Connecting += connection => connection.Peer.Admits = frame =>
            (ApiKey)BinaryPrimitives.ReadInt16BigEndian(frame) != ApiKey.Fetch
            || !_stalled.Contains((connection.Machine, connection.Peer.Machine));
    }

    /// <summary>A node's fetches no longer reach another node. One that waits there is still answered.</summary>
    public void Drop(int from, int to)
    {
        _scenario.World.History.Note($"fetches of node {from} no longer reach node {to}");
        _stalled.Add((_scenario.Node(from), _scenario.Node(to)));
    }

    /// <summary>All new fetches arrive again.</summary>
    public void Heal()
    {
        _scenario.World.History.Note($"all fetches arrive again");
        _stalled.Clear();
    }
}
