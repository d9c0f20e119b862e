using System.Globalization;
using FastLog.Configs.Stored;

namespace FastLog.Configs;

/// <summary>The effective configuration of one topic: its own values over the broker's. Immutable.</summary>
public sealed class TopicConfig
{
    private readonly BrokerConfigValues _broker;
    private readonly IReadOnlyDictionary<string, string> _overrides;
    private readonly Dictionary<string, string> _standIns;

    /// <summary>Lays a topic's own values over the broker's; keys that nobody knows are left out.</summary>
    /// <param name="broker">The broker's values.</param>
    /// <param name="overrides">The topic's own values by key.</param>
    /// <exception cref="ConfigException">
    /// A value is of another type or not allowed; call <see cref="Validate(string, string?)"/> before storing one.
    /// </exception>
    public TopicConfig(BrokerConfigValues broker, IReadOnlyDictionary<string, string> overrides)
        : this(broker, OwnValuesOf(overrides))
    {
        foreach ((var name, var value) in overrides)
        {
            TopicConfigDefinitions.Catalog.Find(name)?.Parse(value);
        }
    }

    private TopicConfig(BrokerConfigValues broker, StoredValues own)
    {
        (_broker, _overrides, Unusable) = (broker, own.Usable, own.Unusable);
        _standIns = StandIn.ValuesFor(
            own.Unusable.Concat(broker.Missed.Where(one => !_overrides.ContainsKey(StandIn.TopicKeyOf(one.Name)))));
        Settings = ReadSettings();
    }

    /// <summary>The typed values.</summary>
    public TopicSettings Settings { get; }

    /// <summary>The topic's own values that are not in force.</summary>
    internal IReadOnlyList<UnusableConfig> Unusable { get; }

    /// <summary>Decides whether a topic may set a key to a value.</summary>
    /// <returns>Null when it may, otherwise the reason to send with INVALID_CONFIG.</returns>
    public static string? Validate(string name, string? value)
    {
        if (!TopicConfigDefinitions.TryGet(name, out var definition))
        {
            return $"Unknown topic config name: {Quoted.Plain(name)}";
        }

        if (value is null)
        {
            return $"Null value not supported for topic configs: {name}";
        }

        return definition.WhyRefused(value);
    }

    /// <summary>Decides whether a topic may have a set of own values, each alone and all of them together.</summary>
    /// <returns>Null when it may, otherwise the reason to send with INVALID_CONFIG.</returns>
    public static string? Validate(BrokerConfigValues broker, IReadOnlyDictionary<string, string?> overrides)
    {
        foreach ((var name, var value) in overrides.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if (Validate(name, value) is { } reason)
            {
                return reason;
            }
        }

        return OfStored(broker, overrides.ToDictionary(pair => pair.Key, pair => pair.Value!)).Conflicts()
            .FirstOrDefault();
    }

    /// <summary>The effective value of a key, with the key and the place it comes from.</summary>
    /// <exception cref="InvalidOperationException">No topic configuration is named so.</exception>
    public ConfigSynonym Get(string name) => _standIns.TryGetValue(name, out var safe) && !_overrides.ContainsKey(name)
        ? GetUsable(name) with { Value = safe }
        : GetUsable(name);

    /// <summary>Every place that has a value for the key, the strongest first, as DescribeConfigs lists them.</summary>
    public IReadOnlyList<ConfigSynonym> SynonymsOf(string name)
    {
        var brokerKey = TopicConfigDefinitions.Catalog[name].BrokerKey;
        var fromBroker = brokerKey is null ? [] : _broker.SynonymsOf(brokerKey);
        return _overrides.ContainsKey(name) ? [Get(name), .. fromBroker] : fromBroker;
    }

    /// <summary>The configuration of a topic that exists. No value makes this fail: see <see cref="StandIn"/>.
    /// </summary>
    public static TopicConfig OfStored(BrokerConfigValues broker, IReadOnlyDictionary<string, string> stored) =>
        new(broker, OwnValuesOf(stored));

    /// <summary>Judges each of a topic's own values.</summary>
    public static StoredValues OwnValuesOf(IReadOnlyDictionary<string, string> stored) =>
        new(TopicConfigDefinitions.Catalog, stored, ConfigSource.Topic);

    /// <summary>Null when a topic's own values may change so. What was wrong before is no reason against it.</summary>
    public static string? WhyNotChanged(
        BrokerConfigValues broker,
        IReadOnlyDictionary<string, string> before,
        IReadOnlyDictionary<string, string> after)
    {
        var now = OfStored(broker, before);
        return StoredValues.OnlyDeletes(now.Unusable, before, after)
            ? null
            : StoredValues.Changed(before, after).Select(pair => Validate(pair.Key, pair.Value)).OfType<string>()
                .Concat(OfStored(broker, after).Conflicts().Except(now.Conflicts()))
                .FirstOrDefault();
    }

    /// <summary>The rules that its values break together.</summary>
    private IEnumerable<string> Conflicts()
    {
        var (lagMsMin, lagMsMax) = (UsableLong("min.compaction.lag.ms"), UsableLong("max.compaction.lag.ms"));
        if (lagMsMin > lagMsMax)
        {
            yield return string.Create(
                CultureInfo.InvariantCulture,
                $"min.compaction.lag.ms ({lagMsMin}) is greater than max.compaction.lag.ms ({lagMsMax})");
        }

        if (TieringRules.AsksForSnapshots(_overrides) && !Settings.IsCompacted)
        {
            yield return $"{TieringRules.SnapshotKey}=true needs compact in cleanup.policy. For a topic that is not "
                + "compacted, use remote.storage.enable=true instead.";
        }

        foreach (var reason in TieringRules.IsAskedBy(_overrides) ? TieringRules.WhyRefused(Settings) : [])
        {
            yield return reason;
        }

        long UsableLong(string name) => (long)TopicConfigDefinitions.Catalog[name].Parse(GetUsable(name).Value!);
    }

    private ConfigSynonym GetUsable(string name)
    {
        var definition = TopicConfigDefinitions.Catalog[name];
        if (_overrides.TryGetValue(name, out var own))
        {
            return new ConfigSynonym(name, definition.Normalize(own), ConfigSource.Topic);
        }

        ConfigSynonym fromBroker = definition.BrokerKey is { } brokerKey ? _broker.Resolve(brokerKey) : default;
        return fromBroker.Value is { } value
            ? fromBroker with { Value = definition.Normalize(BrokerDuration.InMs(fromBroker.Name, value)) }
            : new ConfigSynonym(name, definition.Default, ConfigSource.Default);
    }

    private TopicSettings ReadSettings() => new()
    {
        SegmentBytes = Int("segment.bytes"),
        SegmentMs = Long("segment.ms"),
        IsSegmentMsSet = GetUsable("segment.ms").Source != ConfigSource.Default,
        SegmentJitterMs = Long("segment.jitter.ms"),
        SegmentIndexBytes = Int("segment.index.bytes"),
        IndexIntervalBytes = Int("index.interval.bytes"),
        MessageBytesMax = Int("max.message.bytes"),
        FlushMessages = Long("flush.messages"),
        FlushMs = Long("flush.ms"),
        RetentionMs = Long("retention.ms"),
        RetentionBytes = Long("retention.bytes"),
        LocalRetentionMs = LocalOr("local.retention.ms", "retention.ms"),
        LocalRetentionBytes = LocalOr("local.retention.bytes", "retention.bytes"),
        IsRemoteCopyDisabled = Flag("remote.log.copy.disable"),
        IsDeleted = List("cleanup.policy").Contains("delete"),
        IsCompacted = List("cleanup.policy").Contains("compact"),
        Compression = Enum.Parse<TopicCompression>(Text("compression.type"), ignoreCase: true),
        CompressionGzipLevel = Int("compression.gzip.level"),
        CompressionLz4Level = Int("compression.lz4.level"),
        CompressionZstdLevel = Int("compression.zstd.level"),
        IsLogAppendTime = Text("message.timestamp.type") == "LogAppendTime",
        MessageTimestampBeforeMsMax = Long("message.timestamp.before.max.ms"),
        MessageTimestampAfterMsMax = Long("message.timestamp.after.max.ms"),
        Preallocate = Flag("preallocate"),
        FileDeleteDelayMs = Long("file.delete.delay.ms"),
        DeleteRetentionMs = Long("delete.retention.ms"),
        CompactionLagMsMin = Long("min.compaction.lag.ms"),
        CompactionLagMsMax = Long("max.compaction.lag.ms"),
        CleanableDirtyRatioMin = (double)Read("min.cleanable.dirty.ratio"),
        InsyncReplicasMin = Int("min.insync.replicas"),
        LeaderThrottledReplicas = ThrottledReplicaList.Parse(List("leader.replication.throttled.replicas")),
        FollowerThrottledReplicas = ThrottledReplicaList.Parse(List("follower.replication.throttled.replicas")),
        SchemaValidation = SchemaValidation.Of(_standIns.UnionBy(_overrides, pair => pair.Key).ToDictionary()),
        IsUncleanElectionEnabled = Flag("unclean.leader.election.enable"),
    };

    private object Read(string name)
    {
        var value = _standIns.GetValueOrDefault(name) ?? GetUsable(name).Value
            ?? throw new InvalidOperationException($"{name} has neither value nor default.");
        return TopicConfigDefinitions.Catalog[name].Parse(value);
    }

    private long LocalOr(string local, string total) =>
        Long(local) is not TieringRules.SameAsTotal and var value ? value : Long(total);

    private int Int(string name) => (int)(long)Read(name);

    private long Long(string name) => (long)Read(name);

    private bool Flag(string name) => (bool)Read(name);

    private string Text(string name) => (string)Read(name);

    private IReadOnlyList<string> List(string name) => (IReadOnlyList<string>)Read(name);
}
