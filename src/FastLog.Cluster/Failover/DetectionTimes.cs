using FastLog.Configs;

namespace FastLog.Cluster.Failover;

/// <summary>The timeouts that an operator has set: each takes the place of the shorter one that FastLog would
/// use.</summary>
internal sealed record DetectionTimes
{
    /// <summary><c>broker.session.timeout.ms</c>: how long a broker may be silent or cut off.</summary>
    public long? SessionTimeoutMs { get; init; }

    /// <summary><c>replica.lag.time.max.ms</c>: how long a disk may be slow.</summary>
    public long? LagMsMax { get; init; }

    /// <summary><c>controller.quorum.fetch.timeout.ms</c>: how long a controller may be silent or stuck.</summary>
    public long? FetchTimeoutMs { get; init; }

    public bool HasFetchTimeout => FetchTimeoutMs is not null;

    public static DetectionTimes From(BrokerConfig config) => new()
    {
        SessionTimeoutMs = config.Values.IsSet("broker.session.timeout.ms") ? config.BrokerSessionTimeoutMs : null,
        LagMsMax = config.Values.IsSet("replica.lag.time.max.ms") ? config.Replication.LagMsMax : null,
        FetchTimeoutMs =
            config.Values.IsSet("controller.quorum.fetch.timeout.ms") ? config.Quorum.FetchTimeoutMs : null,
    };
}
