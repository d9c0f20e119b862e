using FastLog.Network;

namespace FastLog.Broker.Requests;

/// <summary>Which requests of one connection may overlap, and why no client can tell that they did.</summary>
internal static class RequestStreams
{
    /// <summary>Batches take their places in their partitions before the handler returns; only the waits for the disk
    /// overlap.</summary>
    public static RequestStream Produces { get; } = new() { IsOfWrites = true };

    /// <summary>
    /// The requests of a follower that streams. Any other fetch holds up the requests behind it, because it reads again
    /// after a wait, and would then tell of a later high watermark than they do.
    /// </summary>
    public static RequestStream Fetches { get; } = new() { IsWaitedFor = true };

    /// <summary>
    /// What members ask of their groups. Each request has its place in its shard before the handler returns.
    /// So a LeaveGroup need not wait for the JoinGroup before it, which may wait for just that member to leave.
    /// </summary>
    public static RequestStream Groups { get; } = new();

    /// <summary>
    /// Acknowledgements of share groups, and the writes of their state. They count before the handler returns, and
    /// only the waits for the disk or for records overlap. So closing a session ends the fetch that waits before it.
    /// </summary>
    public static RequestStream Shares { get; } = new();

    /// <summary>
    /// What nodes ask a controller, each request for itself: a fetch of the metadata log waits for records, and neither
    /// a vote nor a heartbeat behind it may wait for them too.
    /// </summary>
    public static RequestStream Nodes { get; } = new();
}
