using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using static System.FormattableString;

namespace FastLog.Metadata.Control;

/// <summary>Says for the history which value a resource had before a key was first set for it, and from where.
/// </summary>
/// <param name="given">This node's file.</param>
/// <param name="image">The cluster before the change.</param>
internal sealed class InheritedValues(BrokerConfig given, MetadataImage image)
{
    // The file of a dedicated controller says nothing about the brokers.
    private readonly BrokerConfigValues _file = (given.IsBroker ? given : LiveBrokerConfig.Defaults.Given).Values;
    private TopicConfig? _topicByFile;

    /// <summary>Such as "2592000000, from all brokers"; null if it had no value, or a secret one.</summary>
    public string? Describe(ConfigResource resource, ConfigDefinition key)
    {
        var brokerKey = resource.Type == ConfigResourceType.Broker ? key.Name : key.BrokerKey;
        if (brokerKey is null)
        {
            var isNew = resource.Type == ConfigResourceType.ClientMetrics && image.FindConfigs(resource).Count == 0;
            return isNew || key.Default is null or "" ? null : $"{key.Default}, by default";
        }

        var shared = image.FindConfigs(ConfigResource.AllBrokers).GetValueOrDefault(brokerKey) is { } forAll
            ? $"{forAll}, from all brokers"
            : InFile(resource, brokerKey);
        if (resource.Type == ConfigResourceType.Broker)
        {
            return shared;
        }

        // Each replica goes by its own broker, so a topic can have had several values.
        var values = image.Brokers.ToArray().Select(broker =>
            image.FindConfigs(Cordons.ResourceOf(broker.Id)).GetValueOrDefault(brokerKey) is { } own
                ? Invariant($"{own}, from broker {broker.Id}")
                : shared);
        return string.Join(", or ", values.OfType<string>().Distinct()) is { Length: > 0 } all ? all : shared;
    }

    private string? InFile(ConfigResource resource, string brokerKey)
    {
        if (BrokerConfigDefinitions.Catalog.Find(brokerKey) is not { } key || _file.IsSecret(key))
        {
            return null;
        }

        // A topic has in milliseconds what a file may give in hours.
        var (_, value, source) = TopicConfigDefinitions.All.FirstOrDefault(one => one.BrokerKey == brokerKey) is { } own
            ? (_topicByFile ??= TopicConfig.OfStored(_file, TopicImage.NoOverrides)).Get(own.Name)
            : _file.Get(brokerKey);
        var isOfAnotherBroker = resource.Type == ConfigResourceType.Broker && resource != ConfigResource.AllBrokers
            && resource != Cordons.ResourceOf(given.NodeId);
        return value is null or "" || (isOfAnotherBroker && source == ConfigSource.Static) ? null
            : source == ConfigSource.Static ? Invariant($"{value}, from the file of broker {given.NodeId}")
            : given.IsBroker && !isOfAnotherBroker ? $"{value}, by default"
            : $"{value}, by default, unless a broker's file sets it";
    }
}
