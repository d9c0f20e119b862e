using System.Globalization;
using System.Text;
using FastLog.Configs;
using FastLog.Configs.Stored;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;

namespace FastLog.Metadata.Control;

/// <summary>What one resource may be called and how it may be configured.</summary>
internal sealed class ConfigResourceRules(LiveBrokerConfig config, MetadataImage image, ConfigResource resource)
{
    /// <summary>What is set on the resource now.</summary>
    public IReadOnlyDictionary<string, string> Current => resource.Type == ConfigResourceType.Topic
        ? image.FindTopic(resource.Name)?.Overrides ?? TopicImage.NoOverrides
        : image.FindConfigs(resource);

    /// <summary>The keys that it can have.</summary>
    public ConfigCatalog Catalog => CatalogOf(resource.Type);

    /// <summary>The keys that a kind of resource can have.</summary>
    public static ConfigCatalog CatalogOf(ConfigResourceType type) => type switch
    {
        ConfigResourceType.Topic => TopicConfigDefinitions.Catalog,
        ConfigResourceType.Broker => BrokerConfigDefinitions.Catalog,
        ConfigResourceType.Group => GroupConfig.Catalog,
        _ => ClientMetricsConfig.Catalog,
    };

    /// <summary>Null when there may be such a resource.</summary>
    public Refusal? CheckName() => resource.Type switch
    {
        ConfigResourceType.Topic => CheckTopicName(),
        ConfigResourceType.Broker => CheckBrokerName(),
        ConfigResourceType.Group => NotEmpty("Default group resources are not allowed."),
        ConfigResourceType.ClientMetrics => NotEmpty("Subscription name can't be empty"),
        _ => Invalid($"Unknown resource type {(sbyte)resource.Type}"),
    };

    /// <summary>Null when it may change to these values and no others. A topic has to exist by then.</summary>
    public Refusal? CheckValues(IReadOnlyDictionary<string, string> values)
    {
        // No request carries such a value, but appending to a list can make one.
        if (values.FirstOrDefault(pair => Encoding.UTF8.GetByteCount(pair.Value) > short.MaxValue).Key is { } tooLong)
        {
            return new Refusal(
                ErrorCode.InvalidConfig, $"The value of {tooLong} would be longer than {short.MaxValue} bytes.");
        }
        if (resource.Type == ConfigResourceType.Broker)
        {
            return CheckStoreClaim(values) ?? CheckBroker(values);
        }
        var reason = resource.Type switch
        {
            ConfigResourceType.Topic => TopicConfig.WhyNotChanged(config.In(image).Values, Current, values)
                ?? (SchemaValidation.IsAskedBy(Current) ? null : WhyNoSchemaValidation(image, values))
                ?? ControllerState.WhyNoTiering(image, resource.Name, values),
            ConfigResourceType.Group => GroupConfig.WhyNotChanged(config.In(image).Values, Current, values),
            _ => ClientMetricsConfig.Validate(StoredValues.Changed(Current, values).ToDictionary()),
        };
        if (reason is not null)
        {
            return new Refusal(ErrorCode.InvalidConfig, reason);
        }
        return resource.Type == ConfigResourceType.Topic && image.FindTopic(resource.Name) is null
            ? new Refusal(ErrorCode.UnknownTopicOrPartition, $"The topic '{resource.Name}' does not exist.")
            : null;
    }

    /// <summary>Null unless a topic asks for validation that a broker would not do as its leader.</summary>
    public static string? WhyNoSchemaValidation(MetadataImage image, IReadOnlyDictionary<string, string> values) =>
        SchemaValidation.IsAskedBy(values) && Array.Find(image.Brokers.ToArray(), one => !one.KnowsSchemas) is { } old
            ? $"Broker {old.Id} cannot validate schema ids: it runs Kafka or an earlier FastLog. Upgrade it, or "
                + "unregister it if it is gone."
            : null;

    private Refusal? CheckTopicName() =>
        NotEmpty("Default topic resources are not allowed.")
        ?? (TopicNames.Check(resource.Name) is { } fault ? new Refusal(ErrorCode.InvalidTopicException, fault) : null);

    private Refusal? CheckBrokerName()
    {
        if (resource == ConfigResource.AllBrokers || resource == config.ThisBroker)
        {
            return null;
        }
        if (!int.TryParse(resource.Name, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var id))
        {
            return Invalid($"Node id must be an integer, but it is: {resource.Name}");
        }
        // What is stored for a broker that is gone can still be deleted.
        return image.FindBroker(id) is not null || Current.Count > 0
            ? null
            : Invalid($"Unexpected broker id, expected {config.ThisBroker.Name}, but received {resource.Name}");
    }

    private Refusal? CheckStoreClaim(IReadOnlyDictionary<string, string> values)
    {
        const string key = TieringConfig.ClaimKey;
        var (before, after) = (Current.GetValueOrDefault(key), values.GetValueOrDefault(key));
        var why = before == after ? null
            : resource != ConfigResource.AllBrokers ? $"{key} cannot be set for one broker."
            : StoreClaim.WhyNotChanged(before, after, usesStore: image.ClusterFolder is not null);
        return why is null ? null : new Refusal(ErrorCode.InvalidConfig, why);
    }

    private Refusal? CheckBroker(IReadOnlyDictionary<string, string> values)
    {
        var isForAll = resource == ConfigResource.AllBrokers;
        foreach (var (name, value) in StoredValues.Changed(Current, values))
        {
            if (DynamicBrokerRules.CheckChange(name, value, isForAll) is { } refusal)
            {
                return refusal;
            }

            var logDirs = resource == config.ThisBroker ? config.Given.LogDirs : null;
            if (name == BalanceConfig.CordonKey && Cordons.WhyRefused(image, value, logDirs) is { } why)
            {
                return new Refusal(ErrorCode.InvalidConfig, why);
            }

            // Else turning it off for the cluster would not count while that node is the active controller.
            if (!isForAll
                && (name == LeaderPreference.Key || name.StartsWith(BalanceConfig.Prefix, StringComparison.Ordinal)
                    || name.StartsWith(TopicPolicy.Prefix, StringComparison.Ordinal)))
            {
                return Invalid($"{name} cannot be set for one broker. Set it for all brokers.");
            }
        }
        // Only a node knows its own file: another one has judged the values together with it.
        if (!isForAll && resource != config.ThisBroker)
        {
            return null;
        }
        var before = config.In(image);
        var source = isForAll ? ConfigSource.DynamicDefaultBroker : ConfigSource.DynamicBroker;
        if (StoredValues.OnlyDeletes(before.Values.Unusable.Where(one => one.Source == source), Current, values))
        {
            return null;
        }
        var after = isForAll
            ? StoredBrokerConfig.Read(config.Given, values, image.FindConfigs(config.ThisBroker))
            : config.WithOwn(image, values);
        var broken = after.Values.Unusable
            .ExceptBy(before.Values.Unusable.Select(Identity), Identity)
            .FirstOrDefault(one => one.Reason != UnusableConfig.UnknownKey);
        if (broken is not null)
        {
            return new Refusal(ErrorCode.InvalidConfig, $"{broken.Name}: {broken.Reason}");
        }
        // A node that is only a controller does not have the brokers' files, and so their counts of threads.
        return isForAll && !before.IsBroker
            ? null
            : DynamicBrokerRules.CheckSteps(before.Values, after.Values)
                ?? DynamicBrokerRules.CheckReadBack(before, after);

        static (ConfigSource, string, string) Identity(UnusableConfig one) => (one.Source, one.Name, one.Value);
    }

    private Refusal? NotEmpty(string otherwise) => resource.Name.Length == 0 ? Invalid(otherwise) : null;

    private static Refusal Invalid(string message) => new(ErrorCode.InvalidRequest, message);
}
