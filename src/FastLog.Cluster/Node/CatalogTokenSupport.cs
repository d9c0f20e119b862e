using FastLog.Metadata.Images;

namespace FastLog.Cluster.Node;

/// <summary>How a broker tells the others that its Iceberg catalog takes signed tokens.</summary>
public static class CatalogTokenSupport
{
    /// <summary>What the broker announces when it registers. No cluster has a level of it.</summary>
    public static SupportedFeature Feature { get; } = new("fastlog.signed.catalog.tokens", 0, 1);

    /// <summary>Whether that broker takes signed tokens.</summary>
    public static bool IsAnnouncedBy(BrokerImage broker) =>
        broker.Features.Any(feature => feature.Name == Feature.Name);
}
