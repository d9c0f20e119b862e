using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;

namespace FastLog.Metadata.Control;

/// <summary>What the controller's decisions depend on besides the image.</summary>
public sealed record ControllerOptions
{
    /// <summary>Partitions of a topic that does not say: num.partitions, 1 or more.</summary>
    public int NumPartitions { get; init; } = 1;

    /// <summary>Replicas of a topic that does not say: default.replication.factor, or 0 if it is not set.</summary>
    public int DefaultReplicationFactor { get; init; }

    /// <summary>Whether topics may be deleted: delete.topic.enable.</summary>
    public bool DeleteTopicEnable { get; init; } = true;

    /// <summary>Null if a topic may be configured so, else why not, in Kafka's words.</summary>
    public Func<MetadataImage, IReadOnlyDictionary<string, string>, string?> CheckTopicConfigs { get; init; } =
        (_, _) => null;

    /// <summary>What the node was given at start: changes of configuration are checked against it, and it says how long
    /// sessions last and how often leaders are balanced.</summary>
    public LiveBrokerConfig Config { get; init; } = LiveBrokerConfig.Defaults;

    /// <summary>What the node's directory was formatted with; a new cluster begins with it, or with the defaults for
    /// null.</summary>
    public IReadOnlyList<IMetadataRecord>? Bootstrap { get; init; }

    /// <summary>Which log directories new replicas avoid, by their ids.</summary>
    public Func<Guid, bool> IsSlow { get; init; } = _ => false;

    /// <summary>Finds out where further replicas have room; null where they have it anywhere.</summary>
    public Func<MetadataImage, IDiskRoom?> MeasureRoom { get; init; } = _ => null;

    /// <summary>The options that a node's configuration asks for.</summary>
    public static ControllerOptions From(LiveBrokerConfig config)
    {
        ArgumentNullException.ThrowIfNull(config);
        return new ControllerOptions
        {
            NumPartitions = config.Given.NumPartitions,
            DefaultReplicationFactor = ReplicaKeys.ValueIn(config.Given, ReplicaKeys.Factor) ?? 0,
            DeleteTopicEnable = config.Given.IsDeleteTopicEnabled,
            CheckTopicConfigs = (image, overrides) =>
                TopicConfig.Validate(config.In(image).Values, Nullable(overrides))
                ?? ConfigResourceRules.WhyNoSchemaValidation(image, overrides),
            Config = config,
        };
    }

    /// <summary>The racks that should lead a topic with these own values; null for any.</summary>
    internal LeaderPreference? PreferenceOf(MetadataImage image, IReadOnlyDictionary<string, string> overrides) =>
        LeaderPreference.Parse(
            overrides.GetValueOrDefault(LeaderPreference.Key)
            ?? Config.In(image).Values.Get(LeaderPreference.Key).Value);

    private static Dictionary<string, string?> Nullable(IReadOnlyDictionary<string, string> overrides) =>
        overrides.ToDictionary(pair => pair.Key, pair => (string?)pair.Value, StringComparer.Ordinal);
}
