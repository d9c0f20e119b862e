using System.Globalization;
using FastLog.Platform;

namespace FastLog.Cluster.Failover;

/// <summary>A queue whose oldest work is overdue.</summary>
/// <param name="NodeId">Its node.</param>
/// <param name="Name">The name of the health check, such as <c>disk-stuck</c>.</param>
/// <param name="Text">What is stuck, and since when.</param>
public sealed record Stall(int NodeId, string Name, string Text)
{
    private const string NameSuffix = "-stuck";

    private const string Restart = "Look for a stuck disk first. If there is none and this lasts, "
        + "save 'fastlog debug bundle' and restart the node.";

    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(5);

    // Requests to other systems have long timeouts, and their failures have checks of their own.
    private static readonly TimeSpan Late = TimeSpan.FromMinutes(5);

    // The alert FastLogQueueStuck has the same limits.
    private static readonly Dictionary<QueueKind, (string Label, TimeSpan AgeMax, string Advice)> Kinds = new()
    {
        [QueueKind.Disk] = ("disk", Soon, "The disk hangs or is overloaded. Check it and what else uses it."),
        [QueueKind.Write] = ("write", Soon, "Writes wait for a disk or an in-sync follower. If no other check names "
            + "a fault, the cluster is overloaded: 'fastlog cluster capacity' says what limits it."),
        [QueueKind.Metadata] = ("metadata", Soon, Restart),
        [QueueKind.Controller] = ("controller", Soon, Restart),
        [QueueKind.Coordinator] = ("coordinator", Soon, Restart),
        [QueueKind.Fetcher] = ("fetcher", Soon, Restart),
        [QueueKind.Upload] = ("upload", Late, "Test the object store with 'fastlog doctor' on that broker."),
        [QueueKind.MirrorSync] = ("mirror-sync", Late, "Check the source cluster, then pause and resume the mirror."),
    };

    /// <summary>A kind as metrics and health checks name it.</summary>
    public static string LabelOf(QueueKind kind) => Kinds[kind].Label;

    /// <summary>From which age on work is overdue.</summary>
    public static TimeSpan AgeMaxOf(QueueKind kind) => Kinds[kind].AgeMax;

    /// <summary>What to do about the check of that name; null if it is about no queue.</summary>
    public static string? FindAdvice(string name) =>
        Kinds.Values.Where(kind => kind.Label + NameSuffix == name).Select(kind => kind.Advice).FirstOrDefault();

    public static Stall Of(int nodeId, QueueProgress queue, DateTimeOffset since, string? subject)
    {
        var label = LabelOf(queue.Kind);
        var time = since.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);
        var text = $"the {label} queue '{queue.Name}' of node {nodeId} has been held up since {time} UTC";
        return new Stall(nodeId, label + NameSuffix, subject is null ? text : $"{text}, at {subject}");
    }
}
