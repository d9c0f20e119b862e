using FastLog.Operations.Presence;

namespace FastLog.Operations.Restarts;

/// <summary>What the operator asks of a rolling restart.</summary>
/// <param name="Template">The command that restarts one node.</param>
public sealed record RestartRequest(RestartTemplate Template)
{
    /// <summary>The nodes to restart; none for all.</summary>
    public IReadOnlyList<int> NodeIds { get; init; } = [];

    /// <summary>The nodes that are neither restarted nor waited for.</summary>
    public IReadOnlyList<int> IgnoredIds { get; init; } = [];

    /// <summary>Brokers that have started at or after this time count as restarted; null if none does.</summary>
    public long? StartedBeforeMs { get; init; }

    /// <summary>Whether nodes are restarted that can never be safe to stop.</summary>
    public bool AcceptsOutage { get; init; }

    /// <summary>For how long each step may take: a node's becoming safe to stop, its command, and its return.</summary>
    public TimeSpan Wait { get; init; } = TimeSpan.FromMinutes(10);
}

/// <summary>Which nodes a rolling restart takes, and what speaks against it; asks nobody.</summary>
/// <param name="Request">What the operator asks for.</param>
/// <param name="Cluster">The cluster before the first restart.</param>
public sealed record RestartPlan(RestartRequest Request, ClusterState Cluster)
{
    private const string HiddenTopics = "The brokers hold topics that you may not describe, so their replicas cannot "
        + "be checked. You need Describe and DescribeConfigs on all topics, including the internal ones.";

    /// <summary>The chosen nodes that an earlier run has restarted.</summary>
    public IReadOnlyList<NodeState> Done => [.. Chosen.Where(IsDone)];

    /// <summary>The nodes to restart, in the order that holds unless another controller becomes active.</summary>
    public IReadOnlyList<NodeState> Pending => [.. InOrder(Chosen.Where(node => !IsDone(node)), Cluster.ControllerId)];

    /// <summary>Why the restart must not begin.</summary>
    public IReadOnlyList<string> Refusals =>
    [
        .. Cluster.HasHiddenTopics ? [HiddenTopics] : (string[])[],
        .. Request.NodeIds.Union(Request.IgnoredIds).Where(id => Cluster.Find(id) is null).Select(id =>
            $"There is no node {id}. The cluster has {LostQuorum.NameOf([.. Cluster.Nodes.Select(one => one.Id)])}."),
        .. Request.Template.Refusals(Pending, Cluster.Nodes),
        .. Chosen.Select(RefusalOf).OfType<string>(),
    ];

    /// <summary>What the operator should know before it begins.</summary>
    public IReadOnlyList<string> Notices =>
    [
        .. Pending.Where(node => node.Outage is not null && Request.AcceptsOutage)
            .Select(node => $"You accept an outage while node {node.Id} is down: {node.Outage}."),
        .. Pending.Where(node => node is { IsBroker: false, Process: { IncarnationId: null, Version: not null } })
            .Select(node => $"Node {node.Id} is only a controller. While all brokers run 0.9.0 or earlier, its restart "
                + "can be proved only if its version changes."),
        .. Cluster.UnlistedIds.Select(id =>
            $"Node {id} is left out: it is neither a voter nor a broker with this listener, so its host is unknown."),
    ];

    /// <summary>The <see cref="PreviewId"/>. The order is no part of it, since it follows the active controller.
    /// Nor are the words of an outage, which count all of a node's partitions.</summary>
    public string Preview => PreviewId.Of(
    [
        .. Pending.Select(node => (object?[])[node.Id, Request.Template.For(node), node.Outage is null]),
        .. Refusals.Select(refusal => (object?[])[refusal]),
    ]);

    private IEnumerable<NodeState> Chosen =>
        HeededIn(Cluster).Where(node => Request.NodeIds.Count == 0 || Request.NodeIds.Contains(node.Id));

    // Brokers go first: once upgraded from 0.9.0, they can prove the restart of a node that is only a controller.
    internal static IEnumerable<NodeState> InOrder(IEnumerable<NodeState> nodes, int controllerId) =>
        nodes.OrderBy(node => (node.Id == controllerId, !node.IsBroker, node.Id));

    internal IEnumerable<NodeState> HeededIn(ClusterState cluster) =>
        cluster.Nodes.Where(node => !Request.IgnoredIds.Contains(node.Id));

    private bool IsDone(NodeState node) => node.Process.StartedMs >= Request.StartedBeforeMs;

    private string? RefusalOf(NodeState node) => node switch
    {
        { IsRunning: false } => $"Node {node.Id} is down, or this machine does not reach it. Start it, or go on "
            + $"without it with --ignore-node {node.Id}.",
        _ when IsDone(node) => null,
        { Process.Version: null } => $"Node {node.Id} runs Kafka, so its restart could not be proved. Choose the other "
            + "nodes with --node.",
        { Outage: { } outage } when !Request.AcceptsOutage => RollingRestart.NeverSafe(node.Id, outage),
        _ => null,
    };
}
