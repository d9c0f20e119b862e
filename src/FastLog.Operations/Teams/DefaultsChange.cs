using FastLog.Configs;
using FastLog.Configs.Stored;

namespace FastLog.Operations.Teams;

/// <summary>
/// Judges the states that a topic passes when a run changes both its configs and the brokers' defaults. These are two
/// requests, and brokers validate each only against the state before the run. The states are worked out with the
/// brokers' own code, from the properties of one of them.
/// </summary>
internal sealed class DefaultsChange
{
    private readonly BrokerConfigValues _before;
    private readonly BrokerConfigValues _after;
    private readonly TopicPolicy? _rules;

    /// <summary>Works out the defaults and rules before and after these changes of the brokers' configs.</summary>
    public DefaultsChange(TeamFile present, IReadOnlyList<TeamChange> changes)
    {
        var given = BrokerConfigValues.FromStatic(Usable(present.ConfigsInForce
            .Where(config => config.StaticValue is not null).ToDictionary(one => one.Name, one => one.StaticValue!)));
        (_before, _after) = (With(present.BrokerConfigs!), With(Apply(present.BrokerConfigs!, changes)));
        try
        {
            _rules = TopicPolicy.Of(_after);
        }
        catch (ConfigException)
        {
            // FastLog's validation names rules that cannot be used, and Kafka enforces none.
        }

        BrokerConfigValues With(IReadOnlyDictionary<string, string> defaults) =>
            given.WithStored(Usable(defaults), new Dictionary<string, string>(), []);

        // Kafka takes values that FastLog does not, and the brokers' validation names a wrong one of the file.
        static IReadOnlyDictionary<string, string> Usable(IReadOnlyDictionary<string, string> values) =>
            new StoredValues(BrokerConfigDefinitions.Catalog, values, ConfigSource.Static).Usable;
    }

    /// <summary>Why a topic must not change before the defaults do, or after them; null if it may.</summary>
    /// <param name="topic">The topic as the cluster has it.</param>
    /// <param name="changes">The changes of its configs.</param>
    /// <param name="isFirst">Whether it changes before the defaults.</param>
    public string? WhyNot(TeamTopic topic, IReadOnlyList<TeamChange> changes, bool isFirst)
    {
        var own = Apply(topic.Configs, changes);
        var (start, end) = (TopicConfig.OfStored(_before, topic.Configs), TopicConfig.OfStored(_after, own));
        var between = isFirst ? TopicConfig.OfStored(_before, own) : TopicConfig.OfStored(_after, topic.Configs);
        var strange = changes.Select(change => change.Setting!).FirstOrDefault(
            key => TopicConfigDefinitions.TryGet(key, out _)
                && between.Get(key).Value is var value && value != start.Get(key).Value && value != end.Get(key).Value);
        var losesRecords = LimitsOf(between).Zip(LimitsOf(start), LimitsOf(end))
            .Any(limit => limit.First < Math.Min(limit.Second, limit.Third));
        return WhyBroken(topic.Name, between, end) ?? (strange is not null || losesRecords
            ? $"topic {topic.Name} would for a moment have a wrong {strange ?? "retention"}, whether it changes before "
                + "or after the brokers' defaults: apply the file without --prune configs first"
            : null);
    }

    /// <summary>Why the defaults cannot change once a new topic is there; null if they can.</summary>
    public string? WhyNot(TeamTopic added) => WhyBroken(
        added.Name, TopicConfig.OfStored(_before, added.Configs), TopicConfig.OfStored(_after, added.Configs));

    private static Dictionary<string, string> Apply(
        IReadOnlyDictionary<string, string> configs, IReadOnlyList<TeamChange> changes) =>
        changes.Select(change => KeyValuePair.Create(change.Setting!, change.After!)).UnionBy(configs, one => one.Key)
            .Where(one => one.Value is not null).ToDictionary();

    // How much a topic keeps, by age, by size and from compaction. As unsigned numbers, Kafka's -1 is the largest.
    private static ulong[] LimitsOf(TopicConfig topic) =>
    [
        unchecked((ulong)(topic.Settings.IsDeleted ? topic.Settings.RetentionMs : -1)),
        unchecked((ulong)(topic.Settings.IsDeleted ? topic.Settings.RetentionBytes : -1)),
        unchecked((ulong)(topic.Settings.IsCompacted ? topic.Settings.CompactionLagMsMin : -1)),
    ];

    private string? WhyBroken(string topic, TopicConfig before, TopicConfig after) =>
        _rules?.Exempts(topic) == false && _rules.CheckConfigs(before.Settings, after.Settings) is { } broken
            ? $"with the file's brokerConfigs, topic {topic} would break the rule {broken}"
            : null;
}
