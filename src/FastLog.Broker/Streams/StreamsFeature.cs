using FastLog.Configs;
using FastLog.Metadata.Images;

namespace FastLog.Broker.Streams;

/// <summary>
/// Whether streams groups may be used. Older brokers cannot load their records, and <c>streams.version</c> keeps those
/// out of the cluster.
/// </summary>
internal sealed class StreamsFeature(IBrokerView broker, BrokerConfig config)
{
    /// <summary>Null if they may; else what goes with UNSUPPORTED_VERSION.</summary>
    public string? WhyOff() =>
        !config.GroupRebalanceProtocols.Contains("streams")
            ? "Streams groups are off: group.coordinator.rebalance.protocols does not name streams."
            : broker.Image.Features.GetValueOrDefault(FeatureLevels.StreamsVersion) == 0
                ? "Streams groups are off: the feature streams.version is at level 0."
                : null;
}
