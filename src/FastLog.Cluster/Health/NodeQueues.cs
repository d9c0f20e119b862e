using System.Collections.Concurrent;
using FastLog.Platform;

namespace FastLog.Cluster.Health;

/// <summary>All queues of a node that must move. Health, the metric and the log read them here. Thread-safe.</summary>
public sealed class NodeQueues(NodeParts parts)
{
    private readonly ConcurrentQueue<Func<IEnumerable<QueueProgress>>> _sources = [];

    /// <summary>Those that must move for this node to be the active controller, and that need no other node.</summary>
    public IReadOnlyList<QueueProgress> OnMetadata { get; } = [.. parts.Quorum.Progress, parts.Controller.Decisions];

    public IEnumerable<QueueProgress> All =>
    [
        .. parts.Directories.All.Where(one => !one.IsOffline).Select(one => one.Disk.Progress),
        .. OnMetadata,
        parts.Controller.Commits,
        .. parts.Replication?.Queues ?? [],
        .. parts.Tiering is { } tiering ? [tiering.Uploads] : Array.Empty<QueueProgress>(),
        .. _sources.SelectMany(list => list()),
    ];

    /// <summary>Adds the queues of a part that runs above the node. Listing them must not wait for that part.</summary>
    public void Watch(Func<IEnumerable<QueueProgress>> list) => _sources.Enqueue(list);
}
