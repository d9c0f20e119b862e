using FastLog.Configs.Spelling;

namespace FastLog.Configs;

/// <summary>Kafka's rules for a dead letter topic that was named by Kafka's key (KIP-1191).</summary>
/// <param name="CopiesRecords"><c>errors.deadletterqueue.copy.record.enable</c>.</param>
/// <param name="TopicPrefix"><c>errors.deadletterqueue.topic.name.prefix</c>.</param>
/// <param name="CreatesTopic"><c>errors.deadletterqueue.auto.create.topics.enable</c>.</param>
public sealed record DeadLetterQueue(bool CopiesRecords, string TopicPrefix, bool CreatesTopic)
{
    /// <summary>The group's key that names the topic.</summary>
    public const string TopicKey = "errors.deadletterqueue.topic.name";

    /// <summary>The group's key that gives dead letters the key and value of their record.</summary>
    public const string CopyKey = "errors.deadletterqueue.copy.record.enable";

    /// <summary>The topic's key that lets dead letters in.</summary>
    public const string EnableKey = "errors.deadletterqueue.group.enable";

    internal const string PrefixKey = "errors.deadletterqueue.topic.name.prefix";

    /// <summary>Null when dead letters may be written to a topic.</summary>
    /// <param name="topic">Its name.</param>
    /// <param name="overrides">Its own values; null while it does not exist.</param>
    public string? WhyRefused(string topic, IReadOnlyDictionary<string, string>? overrides) =>
        !topic.StartsWith(TopicPrefix, StringComparison.Ordinal)
            ? $"its name does not begin with '{TopicPrefix}' ({PrefixKey})"
        : overrides is null || JavaText.IsTrue(overrides.GetValueOrDefault(EnableKey)) ? null
        : $"it does not have {EnableKey}=true";
}
