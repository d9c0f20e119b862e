using System.Collections.Frozen;
using FastLog.Configs.Spelling;
using FastLog.Configs.Stored;

namespace FastLog.Configs;

/// <summary>
/// The values of a broker's keys as text, in layers: set at run time for this broker, set at run time for all
/// brokers, given at start, default. Immutable; every value in it has passed its key's own validator.
/// </summary>
public sealed class BrokerConfigValues
{
    private static readonly FrozenDictionary<string, string> None = FrozenDictionary<string, string>.Empty;

    // Keys that say the same in other units: the strongest first, as in Kafka.
    private static readonly FrozenDictionary<string, string[]> Synonyms = new[]
    {
        new[] { "log.roll.ms", "log.roll.hours" },
        ["log.roll.jitter.ms", "log.roll.jitter.hours"],
        ["log.flush.interval.ms", "log.flush.scheduler.interval.ms"],
        ["log.retention.ms", "log.retention.minutes", "log.retention.hours"],
    }.ToFrozenDictionary(names => names[0]);

    private readonly (ConfigSource Source, IReadOnlyDictionary<string, string> Values)[] _layers;

    private BrokerConfigValues(
        IReadOnlyDictionary<string, string> dynamicBroker,
        IReadOnlyDictionary<string, string> dynamicDefault,
        IReadOnlyDictionary<string, string> fixedAtStart) =>
        _layers =
        [
            (ConfigSource.DynamicBroker, dynamicBroker),
            (ConfigSource.DynamicDefaultBroker, dynamicDefault),
            (ConfigSource.Static, fixedAtStart),
        ];

    /// <summary>Nothing but defaults.</summary>
    public static BrokerConfigValues Defaults { get; } = new(None, None, None);

    /// <summary>The keys that are set at run time for all brokers.</summary>
    public IEnumerable<string> NamesSetForAllBrokers => _layers[1].Values.Keys;

    /// <summary>The keys of single listeners that are set.</summary>
    public IEnumerable<string> NamesOfListeners =>
        Set.Select(pair => pair.Key).Where(name => ListenerPrefix.IsOn(name))
            .Distinct();

    /// <summary>Where the values given at start came from that are not lines of the file.</summary>
    private IReadOnlyDictionary<string, ConfigOrigin> Origins { get; init; } =
        FrozenDictionary<string, ConfigOrigin>.Empty;

    /// <summary>What was given at start, with the keys of config providers, which no catalogue has.</summary>
    internal IReadOnlyDictionary<string, string> Written { get; private init; } = None;

    /// <summary>The defaults that count in place of the catalogue's on this node.</summary>
    public IReadOnlyDictionary<string, string> OwnDefaults { get; private init; } = None;

    /// <summary>The values set at run time that were left out, this broker's first.</summary>
    public IReadOnlyList<UnusableConfig> Unusable { get; private init; } = [];

    /// <summary>Those of them that would count, because no usable value overrides them.</summary>
    public IEnumerable<UnusableConfig> Missed => Unusable.Where(one => !_layers.Any(
        layer => layer.Source <= one.Source && layer.Values.ContainsKey(StrongestSynonymOf(one.Name))));

    /// <summary>All that is set, in the file or at run time.</summary>
    internal IEnumerable<KeyValuePair<string, string>> Set => _layers.SelectMany(layer => layer.Values);

    /// <summary>
    /// The values given at start; keys that nobody knows are left out. Older names count for newer ones:
    /// <c>broker.id</c> for <c>node.id</c> (and the other way round), <c>log.dir</c> for <c>log.dirs</c>.
    /// </summary>
    /// <exception cref="ConfigException">A value is of another type, or not allowed.</exception>
    public static BrokerConfigValues FromStatic(
        IReadOnlyDictionary<string, string> values, IReadOnlyDictionary<string, ConfigOrigin>? origins = null)
    {
        var named = new Dictionary<string, string>(values, StringComparer.Ordinal);
        CopyIfAbsent(named, "log.dir", "log.dirs");
        if (!named.TryGetValue("broker.id", out var brokerId) || brokerId.Trim() != "-1")
        {
            CopyIfAbsent(named, "broker.id", "node.id");
            CopyIfAbsent(named, "node.id", "broker.id");
        }

        var sources = origins?.ToDictionary() ?? [];
        (string, string)[] copies = [("log.dir", "log.dirs"), ("broker.id", "node.id"), ("node.id", "broker.id")];
        foreach (var (from, to) in copies)
        {
            if (!values.ContainsKey(to) && sources.TryGetValue(from, out var origin))
            {
                sources[to] = origin;
            }
        }

        return new BrokerConfigValues(None, None, Checked(named)) { Origins = sources, Written = named };
    }

    /// <summary>The same values, with other defaults for some keys.</summary>
    public BrokerConfigValues WithDefaults(IReadOnlyDictionary<string, string> defaults) =>
        new(_layers[0].Values, _layers[1].Values, _layers[^1].Values)
        {
            Origins = Origins,
            OwnDefaults = defaults,
            Unusable = Unusable,
            Written = Written,
        };

    /// <summary>The default of a key on this node; null for none.</summary>
    public string? DefaultOf(string name) =>
        OwnDefaults.GetValueOrDefault(name) ?? BrokerConfigDefinitions.Catalog.Find(name)?.Default;

    /// <summary>
    /// The same values, but those of another file for the keys that may change at run time. What was set at run time is
    /// left out.
    /// </summary>
    /// <param name="given">The values given anew.</param>
    public BrokerConfigValues WithGiven(BrokerConfigValues given)
    {
        ArgumentNullException.ThrowIfNull(given);
        var kept = _layers[^1].Values.Where(pair => !MayChange(pair.Key));
        var taken = given._layers[^1].Values.Where(pair => MayChange(pair.Key));
        var origins = Origins.Where(pair => !MayChange(pair.Key))
            .Concat(given.Origins.Where(pair => MayChange(pair.Key)));
        return new(None, None, kept.Concat(taken).ToFrozenDictionary(StringComparer.Ordinal))
        {
            Origins = origins.ToDictionary(),
            OwnDefaults = OwnDefaults,
            Written = Written,
        };

        static bool MayChange(string name) =>
            BrokerConfigDefinitions.Find(name) is { UpdateMode: not ConfigUpdateMode.ReadOnly };
    }

    /// <summary>Where a key's value at start came from; null for the properties file, or when it had none.</summary>
    public ConfigOrigin? OriginOf(string name) => Origins.GetValueOrDefault(name);

    /// <summary>Whether a key's value is never shown: a password, or a text from where secrets are kept.</summary>
    public bool IsSecret(ConfigDefinition definition)
    {
        ArgumentNullException.ThrowIfNull(definition);
        return definition.IsSensitive
            || (OriginOf(definition.Name)?.IsSecret == true && !definition.IsNumber
                && definition.Type != ConfigType.Boolean);
    }

    /// <summary>True when somebody set this very key, in the file or at run time.</summary>
    public bool IsSet(string name) => _layers.Any(layer => layer.Values.ContainsKey(name));

    /// <summary>The value of this very key, synonyms left aside; null when it is not set and has no default.</summary>
    public ConfigSynonym Get(string name)
    {
        foreach ((var source, var values) in _layers)
        {
            if (values.TryGetValue(name, out var value))
            {
                return new ConfigSynonym(name, Plain(name, value), source);
            }
        }

        var usual = BrokerConfigDefinitions.Catalog[name].Default;
        return new ConfigSynonym(name, OwnDefaults.GetValueOrDefault(name) ?? usual, ConfigSource.Default);
    }

    /// <summary>The value of a key for one listener, or for one of its mechanisms: its own, or else that of all; null
    /// when there is neither and no default.</summary>
    /// <param name="listener">The listener's name.</param>
    /// <param name="key">The key without its prefix.</param>
    /// <param name="mechanism">A SASL mechanism, or null.</param>
    public string? GetFor(string listener, string key, string? mechanism = null)
    {
        string?[] mechanisms = mechanism is null ? [null] : [mechanism, null];
        foreach (var name in mechanisms.Select(part => ListenerPrefix.Of(listener, key, part)))
        {
            foreach (var (_, values) in _layers)
            {
                if (values.TryGetValue(name, out var value))
                {
                    return Plain(key, value);
                }
            }
        }

        return Get(key).Value;
    }

    /// <summary>
    /// The value that counts among a key and its synonyms: a set one before any default, and the stronger key first.
    /// </summary>
    public ConfigSynonym Resolve(string name)
    {
        ReadOnlySpan<string> names = NamesOf(name);
        foreach (var synonym in names)
        {
            if (IsSet(synonym))
            {
                return Get(synonym);
            }
        }

        foreach (var synonym in names)
        {
            if (DefaultOf(synonym) is { } value)
            {
                return new ConfigSynonym(synonym, value, ConfigSource.Default);
            }
        }

        return new ConfigSynonym(name, null, ConfigSource.Default);
    }

    /// <summary>
    /// Every place that has a value for the key, the strongest first, as DescribeConfigs lists them. Kafka leaves
    /// out what stands before the first place with the key's own name, so an age given only in hours is not listed
    /// for the key in milliseconds; so do we.
    /// </summary>
    public IReadOnlyList<ConfigSynonym> SynonymsOf(string name)
    {
        var places = new List<ConfigSynonym>();
        var names = NamesOf(name);
        foreach ((var source, var values) in _layers)
        {
            places.AddRange(
                from synonym in names
                where values.ContainsKey(synonym)
                select new ConfigSynonym(synonym, values[synonym], source));
        }

        places.AddRange(
            from synonym in names
            let value = DefaultOf(synonym)
            where value is not null
            select new ConfigSynonym(synonym, value, ConfigSource.Default));
        places.RemoveRange(0, Math.Max(0, places.FindIndex(place => place.Name == name)));
        return places.Count > 0 && places[0].Name == name ? places : [];
    }

    /// <summary>The key in milliseconds for one in hours or minutes; any other key itself.</summary>
    internal static string StrongestSynonymOf(string name) =>
        Synonyms.Values.FirstOrDefault(names => names.Contains(name))?[0] ?? name;

    /// <summary>The same values given at start, with other values set at run time. It knows which stored values were
    /// left out.</summary>
    /// <exception cref="ConfigException">A value is of another type, or not allowed.</exception>
    public BrokerConfigValues WithStored(
        IReadOnlyDictionary<string, string> forAllBrokers,
        IReadOnlyDictionary<string, string> forThisBroker,
        IEnumerable<UnusableConfig> unusable) =>
        new(Checked(forThisBroker), Checked(forAllBrokers), _layers[^1].Values)
        {
            Origins = Origins,
            OwnDefaults = OwnDefaults,
            Unusable = [.. unusable.OrderBy(one => one.Source).ThenBy(one => one.Name, StringComparer.Ordinal)],
            Written = Written,
        };

    /// <summary>A value from elsewhere, with its placeholders filled by this node's config providers.</summary>
    /// <exception cref="FormatException">One cannot be filled; the message holds no secret.</exception>
    public string FillPlaceholders(string key, string value) =>
        Written.ContainsKey(ConfigProviders.Key) || !ConfigProviders.HasPlaceholder(value)
            ? new ConfigProviders(Written.GetValueOrDefault, Environment.GetEnvironmentVariable).Fill(key, value)
            : throw new FormatException(
                $"{key} has a placeholder (set {ConfigProviders.Key} in the properties of every broker)");

    private static string[] NamesOf(string name) => Synonyms.TryGetValue(name, out var names) ? names : [name];

    // A value is stored as it was typed. Its readers need not know Java's spellings.
    private static string Plain(string name, string value) =>
        BrokerConfigDefinitions.Catalog.Find(name) is { } key && (key.IsNumber || key.Type == ConfigType.Boolean)
            ? key.Normalize(value)
            : JavaText.Trim(value);

    private static void CopyIfAbsent(Dictionary<string, string> values, string from, string to)
    {
        if (values.TryGetValue(from, out var value))
        {
            values.TryAdd(to, value);
        }
    }

    private static FrozenDictionary<string, string> Checked(IReadOnlyDictionary<string, string> values)
    {
        var known = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach ((var name, var value) in values)
        {
            if (BrokerConfigDefinitions.TryGet(name, out var definition))
            {
                definition.Parse(value);
                known[definition.Name] = value;
            }
        }

        return known.ToFrozenDictionary(StringComparer.Ordinal);
    }
}
