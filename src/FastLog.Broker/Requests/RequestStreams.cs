using FastLog.Network;

namespace FastLog.Broker.Requests;

/// <summary>Which requests of one connection may overlap, and why no client can tell that they did.</summary>
/// <remarks>
/// Fetches have no stream: a fetch that waits reads again later. If the request behind it were answered earlier, the
/// first answer would tell of a later high watermark than the second.
/// </remarks>
internal static class RequestStreams
{
    /// <summary>Batches take their places in their partitions before the handler returns; only the waits for the disk
    /// overlap.</summary>
    public static RequestStream Produces { get; } = new();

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
