using FastLog.Configs;
using FastLog.Metadata.Images;

namespace FastLog.Metadata.Configs;

/// <summary>
/// The configuration in force: a function of what the broker was given at start and of what the metadata says, so that
/// whoever has an image has the configuration that goes with it. Thread-safe; the last answer is remembered.
/// </summary>
/// <param name="atStart">The configuration given at start.</param>
public sealed class LiveBrokerConfig(BrokerConfig atStart)
{
    private static readonly BrokerConfig DefaultConfig = BrokerConfig.Parse(ServerProperties.Empty, "localhost").Config;

    private BrokerConfig _given = atStart;
    private Remembered _last = new(atStart, TopicImage.NoOverrides, TopicImage.NoOverrides, atStart);

    /// <summary>What a broker with nothing but defaults has: a new one each time, as each can be reloaded.</summary>
    public static LiveBrokerConfig Defaults => new(DefaultConfig);

    /// <summary>The configuration given at start, or since by <see cref="Reload"/>.</summary>
    public BrokerConfig Given => Volatile.Read(ref _given);

    /// <summary>The resource of what is set for this broker.</summary>
    public ConfigResource ThisBroker { get; } = new(
        ConfigResourceType.Broker, atStart.NodeId.ToString(System.Globalization.CultureInfo.InvariantCulture));

    /// <summary>
    /// The broker's configuration. A value in the metadata that cannot be used is left out, and affects no other
    /// key: see <see cref="FaultsIn"/>.
    /// </summary>
    public BrokerConfig In(MetadataImage image)
    {
        ArgumentNullException.ThrowIfNull(image);
        var forAll = image.FindConfigs(ConfigResource.AllBrokers);
        var forThis = image.FindConfigs(ThisBroker);
        var given = Given;
        var last = Volatile.Read(ref _last);
        if (!ReferenceEquals(last.ForAll, forAll) || !ReferenceEquals(last.ForThis, forThis)
            || !ReferenceEquals(last.Given, given))
        {
            last = new Remembered(given, forAll, forThis, StoredBrokerConfig.Read(given, forAll, forThis));
            Volatile.Write(ref _last, last);
        }

        return last.Config;
    }

    /// <summary>What the broker's configuration would be if these were the values set for it alone.</summary>
    public BrokerConfig WithOwn(MetadataImage image, IReadOnlyDictionary<string, string> values)
    {
        ArgumentNullException.ThrowIfNull(image);
        return StoredBrokerConfig.Read(Given, image.FindConfigs(ConfigResource.AllBrokers), values);
    }

    /// <summary>
    /// Takes over what another configuration was given for the keys that may change at run time. What was set at run
    /// time stays stronger.
    /// </summary>
    /// <param name="image">The metadata of now.</param>
    /// <param name="given">The other configuration.</param>
    /// <returns>What differs from what was given before.</returns>
    /// <exception cref="ConfigException">Its values cannot be used with the others; nothing has changed.</exception>
    public IReadOnlyList<ConfigChange> Reload(MetadataImage image, BrokerConfig given)
    {
        ArgumentNullException.ThrowIfNull(given);
        const string BatchKey = "message.max.bytes";
        var before = Given;
        if (given.Values.Get(BatchKey).Value is var bytes && bytes != before.Values.Get(BatchKey).Value
            && MemoryDefaults.WhyBatchesDoNotFit(before, BatchKey, bytes) is { } reason)
        {
            throw new ConfigException(reason);
        }

        Volatile.Write(ref _given, before.WithGiven(given));
        return ConfigChange.Between(before.Values, given.Values, inForce: In(image).Values);
    }

    /// <summary>The effective configuration of a topic with these own values.</summary>
    public TopicConfig TopicIn(MetadataImage image, IReadOnlyDictionary<string, string> overrides) =>
        TopicConfig.OfStored(In(image).Values, overrides);

    /// <summary>The typed configuration of a topic with these own values.</summary>
    public TopicSettings TopicSettingsIn(MetadataImage image, IReadOnlyDictionary<string, string> overrides)
    {
        ArgumentNullException.ThrowIfNull(overrides);
        return overrides.Count == 0 ? In(image).TopicDefaults : TopicIn(image, overrides).Settings;
    }

    /// <summary>Whether a log directory of this broker gets no new replicas.</summary>
    public bool IsCordoned(MetadataImage image, string directory) =>
        Cordons.AreByDirectory(image) && In(image).CordonedLogDirs
            .Any(entry => entry == BalanceConfig.AllDirectories || Cordons.IsSame(entry, directory));

    /// <summary>What a consumer group is told.</summary>
    public GroupSettings GroupSettingsIn(MetadataImage image, string groupId)
    {
        ArgumentNullException.ThrowIfNull(image);
        var own = image.FindConfigs(new ConfigResource(ConfigResourceType.Group, groupId));
        // Every heartbeat asks, and few groups have values of their own.
        return own.Count == 0 ? In(image).GroupDefaults : GroupConfig.SettingsOf(In(image).Values, own);
    }

    /// <summary>What holds for a share group.</summary>
    public ShareGroupSettings ShareSettingsIn(MetadataImage image, string groupId) =>
        GroupConfig.ShareSettingsOf(
            In(image).Values, image.FindConfigs(new ConfigResource(ConfigResourceType.Group, groupId)));

    /// <summary>What holds for a streams group.</summary>
    public StreamsGroupSettings StreamsSettingsIn(MetadataImage image, string groupId) =>
        GroupConfig.StreamsSettingsOf(
            In(image).Values, image.FindConfigs(new ConfigResource(ConfigResourceType.Group, groupId)));

    /// <summary>Why values in the metadata are left out, one line each.</summary>
    public IReadOnlyList<string> FaultsIn(MetadataImage image) =>
        [.. In(image).Values.Unusable.Select(one => one.ToString())];

    private sealed record Remembered(
        BrokerConfig Given,
        IReadOnlyDictionary<string, string> ForAll,
        IReadOnlyDictionary<string, string> ForThis,
        BrokerConfig Config);
}
