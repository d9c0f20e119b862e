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

    /// <summary>Errors of a client or a partition, without those that are <see cref="ErrorEffect.Routine"/>.</summary>
    Errors = 4,

    /// <summary>The same for errors that concern a whole topic. They are reported under its partition 0.</summary>
    TopicErrors = 5,
}
