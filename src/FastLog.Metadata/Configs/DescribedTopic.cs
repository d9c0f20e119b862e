using FastLog.Configs;
using FastLog.Metadata.Images;

namespace FastLog.Metadata.Configs;

/// <summary>The configs of a topic as clients are shown them.</summary>
public static class DescribedTopic
{
    /// <summary>A default <c>min.insync.replicas</c> is stored among the topic's own configs, where Kafka and earlier
    /// releases find it. Tools would take that for a difference from what they have declared.</summary>
    public static IEnumerable<ConfigEntry> Of(
        TopicConfig topic, bool hasDefaultMinimum, IReadOnlyCollection<string>? names) =>
        ConfigDescriber.DescribeTopic(topic, names).Select(entry =>
            hasDefaultMinimum && entry is { Name: ReplicaKeys.Minimum, Source: ConfigSource.Topic }
                ? entry with
                {
                    Source = ConfigSource.Default,
                    Synonyms = [new(entry.Name, entry.Value, ConfigSource.Default)],
                }
                : entry);
}
