namespace FastLog.Protocol;

/// <summary>What a broker counts for <c>fastlog top</c>. The numbers travel in DescribeCluster.</summary>
public enum UsageKind : sbyte
{
    /// <summary>Batches that a leader has appended.</summary>
    Written = 0,

    /// <summary>Batches that consumers and share groups were sent.</summary>
    Read = 1,

    /// <summary>Batches that followers were sent.</summary>
    Replicated = 2,

    /// <summary>A client's requests of any API.</summary>
    Requests = 3,
}
