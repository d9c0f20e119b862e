namespace FastLog.Configs.Stored;

/// <summary>
/// What holds in place of a stored value that cannot be used, where the default might delete, skip or permit what that
/// value forbids. Every other key falls back to the value that it would have without the stored one.
/// </summary>
/// <param name="Effect">What follows, in words.</param>
/// <param name="Values">The values that count, by the keys of a topic, a group or a subscription.</param>
public sealed record StandIn(string Effect, params (string Key, string Value)[] Values)
{
    private const string Forever = "9223372036854775807";

    // The log stays a compacted one, which may have gaps, but no record gets old enough for the cleaner.
    private static readonly StandIn NoCompaction = new(
        "compaction is stopped",
        ("min.compaction.lag.ms", Forever),
        ("max.compaction.lag.ms", Forever),
        ("delete.retention.ms", Forever));

    private static readonly Dictionary<string, StandIn> ByKey = new StandIn[]
    {
        new("retention by time is stopped", ("retention.ms", "-1")),
        new("retention by size is stopped", ("retention.bytes", "-1")),
        new("brokers keep records for all of retention.ms", ("local.retention.ms", "-2")),
        new("brokers keep records up to retention.bytes", ("local.retention.bytes", "-2")),
        new("retention and compaction are stopped", ("cleanup.policy", "")),
        new("no unclean leader is elected", ("unclean.leader.election.enable", "false")),
        new("every write is synced", ("flush.messages", "1")),
        new("keys are validated", (SchemaValidation.KeyFlag, "true")),
        new("values are validated", (SchemaValidation.ValueFlag, "true")),
        new("the group starts at the earliest offset", ("share.auto.offset.reset", "earliest")),
        new("the group reads only committed records", ("share.isolation.level", "read_committed")),
        new("the broker's highest limit holds", ("share.delivery.count.limit", "1000")),
        new("no client matches", ("match", "client_source_port=none")),
    }.ToDictionary(one => one.Values[0].Key, StringComparer.Ordinal);

    /// <summary>The stand-in for a key, also for a broker's; null where the fallback does no harm.</summary>
    public static StandIn? For(string key) =>
        key is "min.compaction.lag.ms" or "max.compaction.lag.ms" or "delete.retention.ms"
            or "min.cleanable.dirty.ratio"
        || key.StartsWith("log.cleaner.", StringComparison.Ordinal)
            ? NoCompaction
            : ByKey.GetValueOrDefault(TopicKeyOf(key));

    /// <summary>The key of a topic that overrides a broker's key; the key itself when there is none.</summary>
    public static string TopicKeyOf(string brokerKey)
    {
        var strongest = BrokerConfigValues.StrongestSynonymOf(brokerKey);
        return TopicConfigDefinitions.All.FirstOrDefault(key => key.BrokerKey == strongest)?.Name ?? brokerKey;
    }

    /// <summary>The values that count in place of these.</summary>
    public static Dictionary<string, string> ValuesFor(IEnumerable<UnusableConfig> unusable) => unusable
        .Where(one => one.Reason != UnusableConfig.UnknownKey)
        .SelectMany(one => For(one.Name)?.Values ?? [])
        .Distinct()
        .ToDictionary(StringComparer.Ordinal);
}
