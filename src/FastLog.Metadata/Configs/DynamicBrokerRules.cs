using System.Globalization;
using FastLog.Configs;
using FastLog.Configs.Stored;
using FastLog.Protocol;
using FastLog.Security.Properties;

namespace FastLog.Metadata.Configs;

/// <summary>Which of a broker's keys can be set while it runs, and to what (KIP-226).</summary>
internal static class DynamicBrokerRules
{
    // Kafka lets pools of threads grow and shrink in steps, so that a slip of the pen does no harm.
    private static readonly string[] ThreadCounts =
    [
        "background.threads", "log.cleaner.threads", "num.io.threads", "num.network.threads",
        "num.recovery.threads.per.data.dir", "num.replica.fetchers", "remote.log.manager.copier.thread.pool.size",
        "remote.log.manager.expiration.thread.pool.size", "remote.log.manager.follower.thread.pool.size",
        "remote.log.reader.threads",
    ];

    /// <summary>Null when a key may have the value at run time.</summary>
    /// <param name="name">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="isForAll">Whether it is for all brokers.</param>
    public static Refusal? Check(string name, string value, bool isForAll)
    {
        if (!BrokerConfigDefinitions.TryGet(name, out var definition))
        {
            // Kafka stores any key, for its plug-ins. A slip in a key of retention would cost records in silence.
            return TopicConfigDefinitions.TryGet(name, out _)
                || BrokerConfigDefinitions.Catalog.Nearest(name) is not null
                ? new Refusal(ErrorCode.InvalidConfig, $"Unknown broker config name: {Quoted.Plain(name)}")
                : null;
        }

        if (definition.UpdateMode == ConfigUpdateMode.ReadOnly)
        {
            return new Refusal(ErrorCode.InvalidRequest, $"Cannot update these configs dynamically: Set({name})");
        }

        if (isForAll && definition.UpdateMode == ConfigUpdateMode.PerBroker)
        {
            return new Refusal(
                ErrorCode.InvalidRequest,
                $"Cannot update these configs at default cluster level, broker id must be specified: Set({name})");
        }

        return (definition.WhyRefused(value) ?? Protection.WhyRefused(name, value)) is { } reason
            ? new Refusal(ErrorCode.InvalidConfig, reason)
            : null;
    }

    /// <summary>Null when a key may get the value anew. A secret that is stored stays in force if it only looks like
    /// a placeholder, since earlier releases took it.</summary>
    public static Refusal? CheckChange(string name, string value, bool isForAll) =>
        Check(name, value, isForAll)
        ?? (Protection.WhyPlaceholderRefused(name, value) is { } reason
            ? new Refusal(ErrorCode.InvalidConfig, reason)
            : null)
        ?? (TopicPolicy.WhyNotMeant(name, value) is { } why
            ? new Refusal(ErrorCode.InvalidConfig, $"Invalid value {Quoted.Plain(value)} for {name}: {why}")
            : null);

    /// <summary>Null when a change of the counts of threads is not too large a step.</summary>
    public static Refusal? CheckSteps(BrokerConfigValues before, BrokerConfigValues after)
    {
        foreach (var name in ThreadCounts)
        {
            var from = Number(before, name);
            var to = Number(after, name);
            if (from == to)
            {
                continue;
            }

            var reason = to < 1 ? "value should be at least 1"
                : to < from / 2 ? $"value should be at least half the current value {Text(from)}"
                : to > from * 2 ? $"value should not be greater than double the current value {Text(from)}"
                : null;
            if (reason is not null)
            {
                return new Refusal(
                    ErrorCode.InvalidConfig,
                    $"Dynamic thread count update validation failed for {name}={Text(to)}: {reason}");
            }
        }

        return null;
    }

    /// <summary>Null unless a change leaves values together with which Kafka would apply no stored value at all.
    /// </summary>
    public static Refusal? CheckReadBack(BrokerConfig before, BrokerConfig after) =>
        ConflictsInKafka(after).Except(ConflictsInKafka(before)).FirstOrDefault() is { } reason
            ? new Refusal(ErrorCode.InvalidConfig, reason)
            : null;

    /// <summary>Null when a stored value can be used, looked at alone; otherwise the reason.</summary>
    public static string? WhyUnusable(string name, string value, bool isForAll) =>
        BrokerConfigDefinitions.Find(name) is not { } key ? UnusableConfig.UnknownKey
        : key.UpdateMode == ConfigUpdateMode.ReadOnly ? "the key can be set only in the properties file"
        : key.UpdateMode == ConfigUpdateMode.PerBroker && isForAll ? "the key can be set only for one broker"
        : !key.TryParse(value, out _, out var fault) ? fault!.Reason
        : Protection.WhyRefused(name, value) is not null ? "FastLog does not support the key"
        : null;

    private static IEnumerable<string> ConflictsInKafka(BrokerConfig config)
    {
        const string BufferKey = "log.cleaner.dedupe.buffer.size";
        var topics = config.TopicDefaults;
        (string Unit, long Local, long Total)[] retentions =
        [
            ("ms", topics.LocalRetentionMs, topics.RetentionMs),
            ("bytes", topics.LocalRetentionBytes, topics.RetentionBytes),
        ];
        foreach (var (unit, local, total) in retentions)
        {
            if (total >= 0 && (local < 0 || local > total))
            {
                yield return $"log.local.retention.{unit} ({Text(local)}) must not keep more than "
                    + $"log.retention.{unit} ({Text(total)}).";
            }
        }

        var (bytes, threads) = (config.Cleaner.DedupeBufferBytes, Math.Max(config.Cleaner.ThreadsCount, 1));
        if (config.Values.Get(BufferKey).Source is ConfigSource.DynamicBroker or ConfigSource.DynamicDefaultBroker
            && bytes / threads <= 1024 * 1024)
        {
            yield return $"{BufferKey} ({Text(bytes)}) must be more than 1 MiB for each of {Text(threads)} thread(s).";
        }
    }

    private static long Number(BrokerConfigValues values, string name) =>
        (long)BrokerConfigDefinitions.Catalog[name].Parse(values.Get(name).Value!);

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
