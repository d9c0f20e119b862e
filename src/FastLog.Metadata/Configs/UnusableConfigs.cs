using System.Runtime.CompilerServices;
using FastLog.Configs;
using FastLog.Configs.Stored;
using FastLog.Metadata.Images;
using FastLog.Security.Quotas;

namespace FastLog.Metadata.Configs;

/// <summary>Finds all that the metadata stores for this node and that is not in force.</summary>
public static class UnusableConfigs
{
    // Health is asked for often, and a resource's values are one object until they change.
    private static readonly ConditionalWeakTable<IReadOnlyDictionary<string, string>, IReadOnlyList<UnusableConfig>>
        Judged = [];

    /// <summary>The broker's values, each with whom it is set for.</summary>
    public static IEnumerable<(string Owner, UnusableConfig Config)> OfBroker(BrokerConfig config) =>
        config.Values.Unusable.Select(
            one => (one.Source == ConfigSource.DynamicBroker ? $"broker {config.NodeId}" : "all brokers", one));

    /// <summary>Those of topics, groups, subscriptions and quotas.</summary>
    public static IEnumerable<(string Owner, UnusableConfig Config)> OfOthers(MetadataImage image)
    {
        var ofTopics =
            from topic in image.Topics
            from one in Judge(topic.Overrides, TopicConfig.OwnValuesOf)
            select ($"topic {topic.Name}", one);
        var ofGroups =
            from resource in image.Configs
            where resource.Key.Type == ConfigResourceType.Group
            from one in Judge(resource.Value, GroupConfig.OwnValuesOf)
            select ($"group {resource.Key.Name}", one);
        var ofSubscriptions =
            from resource in image.Configs
            where resource.Key.Type == ConfigResourceType.ClientMetrics
            from one in Judge(resource.Value, ClientMetricsConfig.OwnValuesOf)
            select ($"client metrics {resource.Key.Name}", one);
        var ofQuotas =
            from quota in LiveQuotas.AllIn(image)
            where !QuotaKeys.For(quota.Entity).Contains(quota.Key)
            let parts = quota.Entity.Parts.Select(part => $"{part.Type} {part.Name ?? "(default)"}")
            select (
                $"the quotas of {string.Join(' ', parts)}",
                new UnusableConfig(quota.Key, "", ConfigSource.Unknown, UnusableConfig.UnknownKey));
        return ofTopics.Concat(ofGroups).Concat(ofSubscriptions).Concat(ofQuotas);
    }

    private static IReadOnlyList<UnusableConfig> Judge(
        IReadOnlyDictionary<string, string> values, Func<IReadOnlyDictionary<string, string>, StoredValues> read) =>
        values.Count == 0 ? [] : Judged.GetValue(values, stored => read(stored).Unusable);
}
