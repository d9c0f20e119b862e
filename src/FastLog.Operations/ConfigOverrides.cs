using System.Globalization;
using FastLog.Client;
using FastLog.Security.Authorization;

namespace FastLog.Operations;

/// <summary>What applies to a config if the value that is set at run time is deleted.</summary>
/// <param name="Value">The value, with a unit where that is exact.</param>
/// <param name="Source">Where it comes from.</param>
public sealed record InheritedValue(string Value, ConfigSource Source);

/// <summary>Tells the values that were set for a resource from those that it inherits.</summary>
public static class ConfigOverrides
{
    /// <summary>Whether a value was set at run time for the very resource, so that deleting it there has an effect.
    /// </summary>
    public static bool IsOwn(ConfigResourceType type, string name, ConfigEntry config) => config.Source == type switch
    {
        ConfigResourceType.Topic => ConfigSource.DynamicTopic,
        ConfigResourceType.Broker => name.Length == 0 ? ConfigSource.DynamicDefaultBroker : ConfigSource.DynamicBroker,
        ConfigResourceType.Group => ConfigSource.Group,
        ConfigResourceType.ClientMetrics => ConfigSource.ClientMetrics,
        _ => ConfigSource.DynamicBrokerLogger,
    };

    /// <summary>A resource's configs, each with what it overrides. That is null if it is not known.</summary>
    /// <exception cref="KafkaException">No broker answers, or the user may not describe the configs.</exception>
    public static async Task<IReadOnlyList<(ConfigEntry Config, InheritedValue? Overridden)>> ReadAsync(
        AdminClient admin, ConfigResourceType type, string name, CancellationToken cancellationToken)
    {
        var configs = await admin.DescribeConfigsAsync(type, name, withSynonyms: true, cancellationToken)
            .ConfigureAwait(false);

        // As Kafka does, brokers name no synonym for a topic's key if theirs is given in hours or minutes.
        var ofBroker = configs.Any(config => config.Overridden is null && CoarseKeysOf(config).Length > 0)
            ? await BestEffort.ReadAsync(token => ReadBrokerAsync(admin, token), cancellationToken)
                .ConfigureAwait(false)
            : null;
        return [.. configs.Select(config => (config, Show(Behind(config))))];

        // In place of the brokers' minimum of 1, the controller may give a topic its default of 2.
        ConfigEntry? Behind(ConfigEntry config) =>
            config is { Source: ConfigSource.DynamicTopic, Overridden: { Name: "min.insync.replicas", Value: "1" } }
                ? null
                : config.Overridden ?? InFile(config) ?? BuiltIn(config);

        ConfigEntry? InFile(ConfigEntry config) => CoarseKeysOf(config)
            .Select(key => ofBroker?.FirstOrDefault(one => one.Name == key && one.Value is not null))
            .FirstOrDefault(one => one is not null);
    }

    /// <summary>The keys among some deletions that the resource does not set, as far as the user may know.</summary>
    public static async Task<IReadOnlyList<string>> FindNotSetAsync(
        AdminClient admin,
        ConfigResourceType type,
        string name,
        IEnumerable<ConfigChange> changes,
        CancellationToken cancellationToken)
    {
        var keys = changes.Where(change => change.Kind == ConfigChangeKind.Delete).Select(one => one.Name).ToList();
        var configs = keys is [] ? null : await BestEffort
            .ReadAsync(token => admin.DescribeConfigsAsync(type, name, token), cancellationToken).ConfigureAwait(false);

        // All brokers are described by what is set for them, and other resources by all their keys.
        return configs is null ? [] : keys.FindAll(key => configs.FirstOrDefault(one => one.Name == key) is { } config
            ? !IsOwn(type, name, config)
            : type == ConfigResourceType.Broker && name.Length == 0);
    }

    private static string[] CoarseKeysOf(ConfigEntry config) => (config.Source, config.Name) switch
    {
        (ConfigSource.DynamicTopic, "retention.ms") => ["log.retention.minutes", "log.retention.hours"],
        (ConfigSource.DynamicTopic, "segment.ms") => ["log.roll.hours"],
        (ConfigSource.DynamicTopic, "segment.jitter.ms") => ["log.roll.jitter.hours"],
        _ => [],
    };

    // A topic's key that no broker's key stands behind has no synonym either.
    private static ConfigEntry? BuiltIn(ConfigEntry config) => config.Source == ConfigSource.DynamicTopic
        && Configs.TopicConfigDefinitions.Catalog.Find(config.Name) is { BrokerKey: null } key
            ? config with { Value = key.Default, Source = ConfigSource.Default }
            : null;

    private static InheritedValue? Show(ConfigEntry? config) =>
        config?.Value is { } value ? new(ConfigAmounts.Show(config.Name, value), config.Source) : null;

    // Asking without the right would put a denial into the audit log each time.
    private static async Task<IReadOnlyList<ConfigEntry>> ReadBrokerAsync(AdminClient admin, CancellationToken token)
    {
        if (!await admin.MayOnClusterAsync(AclOperation.DescribeConfigs, token).ConfigureAwait(false)
            || (await admin.DescribeClusterAsync(token).ConfigureAwait(false)).Brokers is not [var broker, ..])
        {
            return [];
        }

        var id = broker.NodeId.ToString(CultureInfo.InvariantCulture);
        return await admin.DescribeConfigsAsync(ConfigResourceType.Broker, id, token).ConfigureAwait(false);
    }
}
