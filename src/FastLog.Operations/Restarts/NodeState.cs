using FastLog.Client;

namespace FastLog.Operations.Restarts;

/// <summary>What the cluster shows of one node at one moment.</summary>
/// <param name="Id">Its node.id.</param>
/// <param name="Address">A broker's advertised address on the listener that was asked, or else the address of the
/// node's first controller listener. It is null if the cluster names none.</param>
public sealed record NodeState(int Id, BrokerEndpoint? Address)
{
    public bool IsBroker { get; init; }

    public bool IsVoter { get; init; }

    public bool IsRunning { get; init; }

    public NodeProcess Process { get; init; } = new();

    /// <summary>What the node has yet to catch up with; null if it is in sync.</summary>
    public string? Lag { get; init; }

    /// <summary>Why the node is not safe to stop now, although waiting can help; null if there is no such reason.
    /// </summary>
    public string? Obstacle { get; init; }

    /// <summary>What its stop interrupts even while all other nodes are healthy; null for nothing.</summary>
    public string? Outage { get; init; }
}
