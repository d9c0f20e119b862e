using FastLog.Configs.Spelling;

namespace FastLog.Configs;

/// <summary>Under which subject the schema of a record's key or value must be registered.</summary>
public enum SubjectStrategy
{
    /// <summary>Under none: it is not validated.</summary>
    None,

    /// <summary><c>TOPIC-key</c> or <c>TOPIC-value</c>.</summary>
    TopicName,

    /// <summary>The full name of its record type.</summary>
    RecordName,

    /// <summary>The topic, a hyphen, and that name.</summary>
    TopicRecordName,
}

/// <summary>What a topic asks of the schema ids in its records, by Confluent's keys.</summary>
/// <param name="Key">Of keys.</param>
/// <param name="Value">Of values.</param>
public sealed record SchemaValidation(SubjectStrategy Key, SubjectStrategy Value)
{
    internal const string KeyFlag = "confluent.key.schema.validation";
    internal const string ValueFlag = "confluent.value.schema.validation";
    internal const string KeyStrategy = "confluent.key.subject.name.strategy";
    internal const string ValueStrategy = "confluent.value.subject.name.strategy";

    private const string Package = "io.confluent.kafka.serializers.subject.";
    private const string Suffix = "Strategy";

    /// <summary>The classes that Confluent names the strategies by, the default first.</summary>
    internal static string[] Strategies { get; } =
        [Package + "TopicName" + Suffix, Package + "RecordName" + Suffix, Package + "TopicRecordName" + Suffix];

    /// <summary>Whether a topic's own values turn it on.</summary>
    public static bool IsAskedBy(IReadOnlyDictionary<string, string> overrides) =>
        IsTrue(overrides, KeyFlag) || IsTrue(overrides, ValueFlag);

    /// <summary>What a topic's own values ask for; null for nothing.</summary>
    internal static SchemaValidation? Of(IReadOnlyDictionary<string, string> overrides)
    {
        return IsAskedBy(overrides) ? new(Read(KeyFlag, KeyStrategy), Read(ValueFlag, ValueStrategy)) : null;

        SubjectStrategy Read(string flag, string strategy) => IsTrue(overrides, flag)
            ? Enum.Parse<SubjectStrategy>(
                JavaText.Trim(overrides.GetValueOrDefault(strategy, Strategies[0]))[Package.Length..^Suffix.Length])
            : SubjectStrategy.None;
    }

    private static bool IsTrue(IReadOnlyDictionary<string, string> overrides, string key) =>
        JavaText.IsTrue(overrides.GetValueOrDefault(key));
}
