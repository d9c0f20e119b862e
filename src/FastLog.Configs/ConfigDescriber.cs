using FastLog.Configs.Stored;

namespace FastLog.Configs;

/// <summary>
/// What DescribeConfigs answers about topics and brokers. Asked for no names (null or an empty list) it tells all;
/// names that nobody knows are passed over, as in Kafka.
/// </summary>
public static class ConfigDescriber
{
    /// <summary>The configuration of a topic.</summary>
    public static IReadOnlyList<ConfigEntry> DescribeTopic(TopicConfig topic, IReadOnlyCollection<string>? names)
    {
        var entries = new List<ConfigEntry>();
        foreach (var definition in TopicConfigDefinitions.All)
        {
            // Tools copy what they are shown to Kafka, which would refuse the keys that it does not know.
            var isShown = definition.Importance != ConfigImportance.Internal || names is { Count: > 0 }
                || topic.SynonymsOf(definition.Name).Count > 0;
            if (isShown && IsAsked(names, definition.Name))
            {
                var value = topic.Get(definition.Name).Value;
                entries.Add(Entry(definition, value, isReadOnly: false, topic.SynonymsOf(definition.Name)));
            }
        }

        return WithUnusable(entries, topic.Unusable, TopicConfigDefinitions.Catalog.Find, names);
    }

    /// <summary>The configuration of a broker; keys internal to Kafka only when they are set.</summary>
    public static IReadOnlyList<ConfigEntry> DescribeBroker(
        BrokerConfigValues values, IReadOnlyCollection<string>? names)
    {
        var entries = new List<ConfigEntry>();
        foreach (var definition in BrokerConfigDefinitions.All)
        {
            var isShown = definition.Importance != ConfigImportance.Internal || values.IsSet(definition.Name);
            if (isShown && IsAsked(names, definition.Name))
            {
                var value = values.Get(definition.Name).Value is { } text ? definition.Normalize(text) : null;
                entries.Add(BrokerEntry(values, definition, value));
            }
        }

        foreach (var name in values.NamesOfListeners.Where(name => IsAsked(names, name)).Order(StringComparer.Ordinal))
        {
            var definition = BrokerConfigDefinitions.Find(name)!;
            entries.Add(BrokerEntry(values, definition, definition.Normalize(values.SynonymsOf(name)[0].Value!)));
        }

        return WithUnusable(entries, values.Missed, BrokerConfigDefinitions.Find, names);
    }

    /// <summary>What is set at run time for all brokers: the broker resource with the empty name.</summary>
    public static IReadOnlyList<ConfigEntry> DescribeAllBrokers(
        BrokerConfigValues values, IReadOnlyCollection<string>? names)
    {
        var entries = new List<ConfigEntry>();
        foreach (var name in values.NamesSetForAllBrokers.Order(StringComparer.Ordinal))
        {
            if (IsAsked(names, name))
            {
                var definition = BrokerConfigDefinitions.Find(name)!;
                ConfigSynonym[] synonyms =
                [
                    .. values.SynonymsOf(name).Where(place => place.Source == ConfigSource.DynamicDefaultBroker),
                ];
                var value = definition.Normalize(synonyms[0].Value ?? "");
                entries.Add(Entry(definition, value, IsReadOnly(definition), synonyms));
            }
        }

        var unusable = values.Unusable.Where(one => one.Source == ConfigSource.DynamicDefaultBroker);
        return WithUnusable(entries, unusable, BrokerConfigDefinitions.Find, names);
    }

    /// <summary>The configuration of a group.</summary>
    /// <param name="values">The broker's values.</param>
    /// <param name="overrides">The group's own values.</param>
    /// <param name="names">What is asked for.</param>
    public static IReadOnlyList<ConfigEntry> DescribeGroup(
        BrokerConfigValues values, IReadOnlyDictionary<string, string> overrides, IReadOnlyCollection<string>? names) =>
        DescribeOwn(
            GroupConfig.Catalog,
            overrides,
            ConfigSource.Group,
            definition => definition.BrokerKey is { } brokerKey ? values.Get(brokerKey).Value : definition.Default,
            names);

    /// <summary>The configuration of a subscription to client metrics.</summary>
    /// <param name="overrides">The subscription's own values.</param>
    /// <param name="names">What is asked for.</param>
    public static IReadOnlyList<ConfigEntry> DescribeClientMetrics(
        IReadOnlyDictionary<string, string> overrides, IReadOnlyCollection<string>? names) =>
        DescribeOwn(
            ClientMetricsConfig.Catalog, overrides, ConfigSource.ClientMetrics, definition => definition.Default,
            names);

    private static List<ConfigEntry> DescribeOwn(
        ConfigCatalog catalog,
        IReadOnlyDictionary<string, string> overrides,
        ConfigSource source,
        Func<ConfigDefinition, string?> defaultOf,
        IReadOnlyCollection<string>? names)
    {
        var entries = new List<ConfigEntry>();
        foreach (var definition in catalog.All.Where(definition => IsAsked(names, definition.Name)))
        {
            var name = definition.Name;
            List<ConfigSynonym> places = [new ConfigSynonym(name, defaultOf(definition), ConfigSource.Default)];
            if (overrides.TryGetValue(name, out var own))
            {
                places.Insert(0, new ConfigSynonym(name, definition.Normalize(own), source));
            }

            entries.Add(Entry(definition, places[0].Value, isReadOnly: false, places));
        }

        return WithUnusable(entries, new StoredValues(catalog, overrides, source).Unusable, catalog.Find, names);
    }

    /// <summary>Shows what is stored and not in force under its key, so that an operator can find and delete it.
    /// </summary>
    private static List<ConfigEntry> WithUnusable(
        List<ConfigEntry> entries,
        IEnumerable<UnusableConfig> unusable,
        Func<string, ConfigDefinition?> find,
        IReadOnlyCollection<string>? names)
    {
        foreach (var one in unusable.Where(one => IsAsked(names, one.Name)).DistinctBy(one => one.Name))
        {
            // A broker's unknown key may be the password of a plug-in.
            var key = find(one.Name);
            var isSecret = key?.IsSensitive
                ?? one.Source is ConfigSource.DynamicBroker or ConfigSource.DynamicDefaultBroker;
            var value = isSecret ? null : one.Value;
            entries.RemoveAll(entry => entry.Name == one.Name);
            entries.Add(new ConfigEntry(
                one.Name,
                value,
                IsReadOnly: false,
                one.Source,
                isSecret,
                [new(one.Name, value, one.Source)],
                key?.Type ?? ConfigType.String,
                one.Documentation));
        }

        return entries;
    }

    private static bool IsAsked(IReadOnlyCollection<string>? names, string name) =>
        names is null || names.Count == 0 || names.Contains(name);

    private static bool IsReadOnly(ConfigDefinition definition) => definition.UpdateMode == ConfigUpdateMode.ReadOnly;

    private static ConfigEntry BrokerEntry(BrokerConfigValues values, ConfigDefinition definition, string? value)
    {
        var entry = Entry(
            definition, value, IsReadOnly(definition), values.SynonymsOf(definition.Name), values.IsSecret(definition));
        return entry.Source == ConfigSource.Static && values.OriginOf(definition.Name) is { } origin
            ? entry with { Documentation = origin.AddedTo(entry.Documentation) }
            : entry;
    }

    private static ConfigEntry Entry(
        ConfigDefinition definition,
        string? value,
        bool isReadOnly,
        IReadOnlyList<ConfigSynonym> synonyms,
        bool isSecret = false)
    {
        var isSensitive = definition.IsSensitive || isSecret;
        return new ConfigEntry(
            definition.Name,
            isSensitive ? null : value,
            isReadOnly,
            synonyms.Count > 0 ? synonyms[0].Source : ConfigSource.Default,
            isSensitive,
            isSensitive ? [.. synonyms.Select(synonym => synonym with { Value = null })] : synonyms,
            definition.Type,
            definition.Documentation);
    }
}
