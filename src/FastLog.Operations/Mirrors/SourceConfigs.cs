using FastLog.Client;

namespace FastLog.Operations.Mirrors;

/// <summary>Translates what a source says of a topic into the values that have the same effect here. Each Kafka from
/// 2.1 on, and Redpanda, has its own keys and its own words for "no limit". It asks nobody.</summary>
internal static class SourceConfigs
{
    public const string Policy = "cleanup.policy";

    private const string SegmentBytes = "segment.bytes";
    private const string TombstonesKept = "delete.retention.ms";
    private const string OldTimestampBound = "message.timestamp.difference.max.ms";
    private const string NoLimit = "9223372036854775807";
    private const int SegmentBytesMin = 1 << 20;

    // A century. Cleaners add this value to the time of day, which the largest number would overflow.
    private const string Forever = "3153600000000";

    private static readonly string[] TimestampBounds =
        ["message.timestamp.before.max.ms", "message.timestamp.after.max.ms"];

    private static readonly string[] ValidationFlags =
        ["confluent.key.schema.validation", "confluent.value.schema.validation"];

    // How a source behaves that does not know a key. This cluster's default may be stricter.
    private static readonly Dictionary<string, string> IfUnknown = new()
    {
        [TombstonesKept] = Forever,
        ["min.compaction.lag.ms"] = "0",
        ["max.compaction.lag.ms"] = NoLimit,
        [TimestampBounds[0]] = NoLimit,
        [TimestampBounds[1]] = NoLimit,
    };

    /// <summary>The keys that say which records stay.</summary>
    public static IReadOnlyList<string> Retention { get; } =
        [Policy, "retention.ms", "retention.bytes", TombstonesKept, "min.compaction.lag.ms", "max.compaction.lag.ms"];

    /// <summary>Tuning, which counts only where it was set for the topic.</summary>
    public static IReadOnlyList<string> Tuning { get; } =
    [
        SegmentBytes, "segment.ms", "segment.jitter.ms", "min.cleanable.dirty.ratio", "compression.gzip.level",
        "compression.lz4.level", "compression.zstd.level",
    ];

    /// <summary>The keys that <see cref="Of"/> reads.</summary>
    public static IEnumerable<string> Keys => [.. Effective, .. Tuning, OldTimestampBound];

    // What is kept and what is accepted. The source's defaults count too: a shorter one here would delete history.
    private static string[] Effective =>
    [
        .. Retention, "max.message.bytes", "compression.type", "message.timestamp.type", .. TimestampBounds,
        .. ValidationFlags, "confluent.key.subject.name.strategy", "confluent.value.subject.name.strategy",
    ];

    /// <summary>Whether a copy gets this key from its source.</summary>
    public static bool IsCopied(string key) => Effective.Contains(key) || Tuning.Contains(key);

    /// <summary>Whether a topic with these configs refuses records without a registered schema.</summary>
    public static bool ValidatesSchemas(Dictionary<string, string> configs) =>
        ValidationFlags.Any(flag => bool.TryParse(configs.GetValueOrDefault(flag), out var isOn) && isOn);

    public static Dictionary<string, string> Of(IReadOnlyList<ConfigEntry> source)
    {
        var effective = Effective;
        var configs = source
            .Where(entry => entry.Value is not null && (effective.Contains(entry.Name)
                || (entry.Source == ConfigSource.DynamicTopic && Tuning.Contains(entry.Name))))
            .DistinctBy(entry => entry.Name)
            .ToDictionary(entry => entry.Name, entry => Translate(entry.Name, entry.Value!));

        // Kafka had one bound for both directions. From 3.6 to 3.9 it still counts where a new one has its default.
        if (source.FirstOrDefault(entry => entry.Name == OldTimestampBound)?.Value is { } bound)
        {
            foreach (var name in TimestampBounds.Where(name => configs.GetValueOrDefault(name, NoLimit) == NoLimit))
            {
                configs[name] = bound;
            }
        }

        // A source that does not even show the policy has described nothing, so no key is known to be missing.
        return configs.ContainsKey(Policy) ? configs.UnionBy(IfUnknown, config => config.Key).ToDictionary() : configs;
    }

    private static string Translate(string name, string value) => (name, ConfigValues.NumberOf(value)) switch
    {
        // Redpanda shows -1 for each limit that is switched off.
        (TombstonesKept, < 0) => Forever,
        ("segment.ms" or "max.compaction.lag.ms", < 0) => NoLimit,
        ("min.cleanable.dirty.ratio", < 0) => "0",
        ("retention.ms", < -1) => "-1",

        // Redpanda's sizes may exceed 32 bits, and Kafka allowed tiny segments until 4.0.
        (SegmentBytes or "max.message.bytes", > int.MaxValue) => $"{int.MaxValue}",
        (SegmentBytes, < SegmentBytesMin) => $"{SegmentBytesMin}",

        // Redpanda's "none" leaves batches as they are, and deletes no record.
        ("compression.type", _) when value == "none" => "producer",
        (Policy, _) when value == "none" => "",
        _ => value,
    };
}
