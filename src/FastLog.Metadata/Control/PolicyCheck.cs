using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;

namespace FastLog.Metadata.Control;

/// <summary>
/// Holds requests against the rules for topics. It judges only what a request changes, so a topic that is older than a
/// rule can still be managed. The cluster's own topics are spared.
/// </summary>
internal sealed class PolicyCheck(ControllerOptions options, MetadataImage image)
{
    private readonly TopicPolicy _rules = options.Config.In(image).TopicPolicy;

    public Refusal? OfNewTopic(
        string topic, int partitionsCount, int replicasCount, IReadOnlyDictionary<string, string> overrides) => Refuse(
        topic,
        _rules.CheckName(topic)
            ?? _rules.CheckPartitions(partitionsCount)
            ?? _rules.CheckReplicas(replicasCount)
            ?? CheckConfigs(null, overrides));

    /// <summary>A deleted topic comes back under another name. If its old name spared it, it is new to all rules.
    /// </summary>
    public Refusal? OfRenamed(TopicImage topic, string name) => IsSpared(topic.Name, _rules)
        ? OfNewTopic(
            name, topic.PartitionsCount, topic.Partitions.ToArray().Min(one => one.ReplicationFactor), topic.Overrides)
        : Refuse(name, _rules.CheckName(name));

    public Refusal? OfPartitions(string topic, int count) => Refuse(topic, _rules.CheckPartitions(count));

    /// <summary>A partition with too few replicas may still be moved, and may get more.</summary>
    public Refusal? OfReplicas(string topic, int countBefore, int count) =>
        count < countBefore ? Refuse(topic, _rules.CheckReplicas(count)) : null;

    /// <summary>Judges a topic's own configs, or the defaults that topics get from brokers.</summary>
    public Refusal? OfConfigs(
        ConfigResource resource, IReadOnlyDictionary<string, string> before, IReadOnlyDictionary<string, string> after)
    {
        if (resource.Type == ConfigResourceType.Topic)
        {
            return Refuse(resource.Name, CheckConfigs(before, after));
        }

        if (resource.Type != ConfigResourceType.Broker || !_rules.LimitsConfigs)
        {
            return null;
        }

        if (resource != ConfigResource.AllBrokers)
        {
            return OfDefaults(options.Config.WithOwn(image, before), options.Config.WithOwn(image, after));
        }

        // A broker's own cleanup policy or retention meets the new defaults too.
        return image.Brokers.ToArray().Select(broker => image.FindConfigs(Cordons.ResourceOf(broker.Id)))
            .Where(own => own.Count > 0).Prepend(TopicImage.NoOverrides)
            .Select(own => (Before: Read(before, own), After: Read(after, own)))
            .DistinctBy(broker => (RetentionOf(broker.Before), RetentionOf(broker.After)))
            .Select(broker => OfDefaults(broker.Before, broker.After))
            .FirstOrDefault(refusal => refusal is not null);

        BrokerConfig Read(IReadOnlyDictionary<string, string> forAll, IReadOnlyDictionary<string, string> own) =>
            StoredBrokerConfig.Read(options.Config.Given, forAll, own);
    }

    /// <summary>Topics give up a default minimum for one that is chosen for all brokers, even for the 1 that all
    /// brokers have already.</summary>
    /// <param name="after">What is stored for all brokers after the choice.</param>
    public Refusal? OfChosenMinimum(IReadOnlyDictionary<string, string> after)
    {
        var broker = StoredBrokerConfig.Read(options.Config.Given, after, TopicImage.NoOverrides);
        var (rules, chosen) = (broker.TopicPolicy, broker.TopicDefaults);
        var topic = image.Topics.FirstOrDefault(one =>
            one.HasDefaultMinimum && one.Overrides.ContainsKey(ReplicaKeys.Minimum) && !IsSpared(one.Name, rules));
        return topic is null ? null : RefuseDefault(topic, rules.CheckConfigs(
            chosen with { InsyncReplicasMin = InForce(topic.Overrides).InsyncReplicasMin }, chosen));
    }

    private static Refusal? RefuseDefault(TopicImage topic, string? broken) => broken is null
        ? null
        : new(ErrorCode.PolicyViolation, $"With this default, topic '{topic.Name}' would break the rule {broken}.");

    private static bool IsSpared(string topic, TopicPolicy rules) =>
        SystemTopic.Find(topic) is not null || rules.Exempts(topic);

    private static (bool, bool, long, long) RetentionOf(BrokerConfig broker)
    {
        var defaults = broker.TopicDefaults;
        return (defaults.IsDeleted, defaults.IsCompacted, defaults.RetentionMs, defaults.RetentionBytes);
    }

    private Refusal? OfDefaults(BrokerConfig before, BrokerConfig after)
    {
        var rules = after.TopicPolicy;
        if (rules.CheckConfigs(before.TopicDefaults, after.TopicDefaults) is { } byDefault)
        {
            return new(ErrorCode.PolicyViolation, $"A topic with this default would break the rule {byDefault}.");
        }

        if (RetentionOf(before) == RetentionOf(after))
        {
            return null;
        }

        // A topic may take its cleanup policy from the defaults and have its own retention, or the other way round.
        // There may be very many topics, and few of them differ in that.
        var different = image.Topics.Where(topic => !IsSpared(topic.Name, rules)).DistinctBy(topic => (
            topic.Overrides.GetValueOrDefault("cleanup.policy"),
            topic.Overrides.GetValueOrDefault("retention.ms"),
            topic.Overrides.GetValueOrDefault("retention.bytes")));
        foreach (var topic in different)
        {
            if (rules.CheckConfigs(SettingsOf(topic, before), SettingsOf(topic, after)) is { } broken)
            {
                return RefuseDefault(topic, broken);
            }
        }

        return null;

        static TopicSettings SettingsOf(TopicImage topic, BrokerConfig broker) =>
            TopicConfig.OfStored(broker.Values, topic.Overrides).Settings;
    }

    private string? CheckConfigs(
        IReadOnlyDictionary<string, string>? before, IReadOnlyDictionary<string, string> after) =>
        _rules.LimitsConfigs ? _rules.CheckConfigs(before is null ? null : InForce(before), InForce(after)) : null;

    // A dedicated controller does not have the brokers' files, but they register the minimum that those set.
    private TopicSettings InForce(IReadOnlyDictionary<string, string> overrides)
    {
        var config = options.Config.TopicIn(image, overrides);
        return config.Get(ReplicaKeys.Minimum).Source == ConfigSource.Default
            && new ReplicaDefaults(options, image).InFiles(ReplicaKeys.Minimum) is { } inFiles
                ? config.Settings with { InsyncReplicasMin = inFiles }
                : config.Settings;
    }

    private Refusal? Refuse(string topic, string? broken) =>
        broken is null || IsSpared(topic, _rules)
            ? null
            : new(ErrorCode.PolicyViolation, $"Topic '{topic}' breaks the rule {broken}.");
}
