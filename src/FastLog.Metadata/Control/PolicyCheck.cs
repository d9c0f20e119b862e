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
    public Refusal? OfRenamed(TopicImage topic, string name) => IsSpared(topic.Name)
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

        var changed = BrokerWith(after);
        return changed.TopicPolicy.CheckConfigs(BrokerWith(before).TopicDefaults, changed.TopicDefaults) is { } broken
            ? new(ErrorCode.PolicyViolation, $"A topic with this default would break the rule {broken}.")
            : null;

        BrokerConfig BrokerWith(IReadOnlyDictionary<string, string> values) => resource == ConfigResource.AllBrokers
            ? StoredBrokerConfig.Read(options.Config.Given, values, TopicImage.NoOverrides)
            : options.Config.WithOwn(image, values);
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

    private bool IsSpared(string topic) => SystemTopic.Find(topic) is not null || _rules.Exempts(topic);

    private Refusal? Refuse(string topic, string? broken) =>
        broken is null || IsSpared(topic)
            ? null
            : new(ErrorCode.PolicyViolation, $"Topic '{topic}' breaks the rule {broken}.");
}
