namespace FastLog.Operations.Restarts;

/// <summary>What a rolling restart sees of the cluster at one moment.</summary>
/// <param name="Nodes">The brokers and the voters, sorted by id.</param>
/// <param name="ControllerId">The active controller.</param>
public sealed record ClusterState(IReadOnlyList<NodeState> Nodes, int ControllerId)
{
    /// <summary>The time on the active controller's clock, in ms since 1970.</summary>
    public long TimeMs { get; init; }

    /// <summary>The nodes that follow the metadata, but are neither voters nor brokers with this listener.</summary>
    public IReadOnlyList<int> UnlistedIds { get; init; } = [];

    /// <summary>Whether the brokers hold topics that the operator may not describe, so that no node's state covers
    /// them.</summary>
    public bool HasHiddenTopics { get; init; }

    /// <summary>Why nothing is known now; null if the cluster has answered.</summary>
    public string? Problem { get; private init; }

    public static ClusterState Unknown(string problem) => new([], -1) { Problem = problem };

    public NodeState? Find(int id) => Nodes.FirstOrDefault(node => node.Id == id);
}
