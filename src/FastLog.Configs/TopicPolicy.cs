using System.Text.RegularExpressions;
using FastLog.Configs.Catalogue;
using FastLog.Security.Patterns;
using static System.FormattableString;

namespace FastLog.Configs;

/// <summary>
/// The rules for topics, which take the place of Kafka's policy classes. Each check gives null, or the rule that is
/// broken and why, to be read after "breaks the rule".
/// </summary>
public sealed partial record TopicPolicy(
    int ReplicasMin,
    int InSyncMin,
    int PartitionsMax,
    long RetentionMsMin,
    long RetentionMsMax,
    long RetentionBytesMax,
    string NamePattern,
    string ExemptPattern)
{
    /// <summary>How the keys of the rules begin.</summary>
    public const string Prefix = "topic.rules.";

    internal const string ReplicasKey = "topic.rules.min.replicas";
    internal const string InSyncKey = "topic.rules.min.insync.replicas";
    internal const string PartitionsKey = "topic.rules.max.partitions";
    internal const string ShortestKey = "topic.rules.min.retention.ms";
    internal const string LongestKey = "topic.rules.max.retention.ms";
    internal const string BytesKey = "topic.rules.max.retention.bytes";
    internal const string NameKey = "topic.rules.name.pattern";
    internal const string ExemptKey = "topic.rules.exempt.pattern";

    private readonly JavaPattern? _names = Parse(NameKey, NamePattern);
    private readonly JavaPattern? _exempt = Parse(ExemptKey, ExemptPattern);

    /// <summary>Whether any rule is about a topic's configs.</summary>
    public bool LimitsConfigs => InSyncMin > 1 || RetentionMsMin > 0 || RetentionMsMax >= 0 || RetentionBytesMax >= 0;

    /// <summary>The rules among a broker's configs.</summary>
    /// <exception cref="ConfigException">A pattern cannot be used, or no topic could keep both bounds of retention.
    /// </exception>
    public static TopicPolicy Of(BrokerConfigValues values)
    {
        var rules = new TopicPolicy(
            (int)(long)Read(ReplicasKey),
            (int)(long)Read(InSyncKey),
            (int)(long)Read(PartitionsKey),
            (long)Read(ShortestKey),
            (long)Read(LongestKey),
            (long)Read(BytesKey),
            (string)Read(NameKey),
            (string)Read(ExemptKey));
        return rules.RetentionMsMax >= 0 && rules.RetentionMsMin > rules.RetentionMsMax
            ? throw ConfigException.About(ShortestKey, $"must not be greater than {LongestKey}")
            : rules;

        object Read(string key) => BrokerConfigDefinitions.Catalog[key].Parse(values.Get(key).Value!);
    }

    /// <summary>The key of the rule that a refusal names; null for another refusal.</summary>
    public static string? FindKeyIn(string message) =>
        Array.Find(RuleKeys.All, key => message.Contains($" {key.Name}=", StringComparison.Ordinal))?.Name;

    /// <summary>Null unless a value is a pattern of a rule that has lost its square brackets. The option --add-config
    /// of Kafka's tool removes them all, so that [a-z]+ arrives as a-z+, which is valid and matches no usual name.
    /// </summary>
    public static string? WhyNotMeant(string key, string value) =>
        key is NameKey or ExemptKey && !value.Contains('[', StringComparison.Ordinal)
        && BareRange().Match(value) is { Success: true } found && found.Groups["range"].Value is var range
            ? $"The pattern has {range} without square brackets, which kafka-configs --add-config removes. Use its "
                + $"--add-config-file, or: fastlog config set --brokers '{key}=[{range}]+'. If you mean the very "
                + $@"text {range}, write {range[0]}\-{range[2]}."
            : null;

    /// <summary>Whether no rule applies to a topic.</summary>
    public bool Exempts(string topic) => _exempt?.Matches(topic) == true;

    /// <summary>Checks the name of a new topic.</summary>
    public string? CheckName(string topic) =>
        _names?.Matches(topic) == false
            ? $"{NameKey}={NamePattern}: its name does not match"
                + (WhyNotMeant(NameKey, NamePattern) is { } why ? $". {why.TrimEnd('.')}" : "")
            : null;

    /// <summary>Checks a number of partitions.</summary>
    public string? CheckPartitions(int count) => PartitionsMax > 0 && count > PartitionsMax
        ? Invariant($"{PartitionsKey}={PartitionsMax}: it would have {count} partitions")
        : null;

    /// <summary>Checks a replication factor. A minimum of in-sync replicas counts only up to the replicas that a
    /// partition has, so that rule limits the factor too.</summary>
    public string? CheckReplicas(int count) =>
        count < ReplicasMin ? Invariant($"{ReplicasKey}={ReplicasMin}: it would have {count} replica(s)")
        : count < InSyncMin ? Invariant($"{InSyncKey}={InSyncMin}: it would have only {count} replica(s)")
        : null;

    /// <summary>Checks the values in force that differ from those before; null stands for a new topic.</summary>
    public string? CheckConfigs(TopicSettings? before, TopicSettings after)
    {
        var (inSync, (ms, bytes)) = (after.InsyncReplicasMin, RetentionOf(after));
        var (msBefore, bytesBefore) = RetentionOf(before);
        return inSync != before?.InsyncReplicasMin && inSync < InSyncMin
                ? Invariant($"{InSyncKey}={InSyncMin}: its min.insync.replicas would be {inSync}")
            : ms != msBefore && ms >= 0 && ms < RetentionMsMin
                ? Invariant($"{ShortestKey}={RetentionMsMin}: its retention.ms would be {ms}")
            : ms != msBefore && Exceeds(ms, RetentionMsMax)
                ? Invariant($"{LongestKey}={RetentionMsMax}: its retention.ms would be {Show(ms)}")
            : bytes != bytesBefore && Exceeds(bytes, RetentionBytesMax)
                ? Invariant($"{BytesKey}={RetentionBytesMax}: its retention.bytes would be {Show(bytes)}")
            : null;

        static bool Exceeds(long? value, long max) => max >= 0 && (value < 0 || value > max);

        static string Show(long? value) => value < 0 ? "unlimited" : Invariant($"{value}");
    }

    // Retention means nothing to a topic that is only compacted. One with an empty cleanup.policy keeps everything.
    private static (long? Ms, long? Bytes) RetentionOf(TopicSettings? topic) => topic switch
    {
        { IsDeleted: true } => (topic.RetentionMs, topic.RetentionBytes),
        { IsCompacted: false } => (-1, -1),
        _ => (null, null),
    };

    // A range that is repeated or stands alone, and not the middle of a name such as data-zone.
    [GeneratedRegex(@"(?<range>a-z|A-Z|0-9)(?:[-_.\\]*[+*{]|(?<!\w...)(?:a-z|A-Z|0-9)*\b)")]
    private static partial Regex BareRange();

    // Clients choose the names, and the controller must not backtrack over them.
    private static JavaPattern? Parse(string key, string pattern)
    {
        try
        {
            return pattern.Length == 0 ? null : JavaPattern.ParseLinear(pattern);
        }
        catch (FormatException e)
        {
            throw ConfigException.About(key, $"the regular expression cannot be used: {e.Message}");
        }
    }
}
