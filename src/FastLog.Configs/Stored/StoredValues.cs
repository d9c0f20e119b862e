namespace FastLog.Configs.Stored;

/// <summary>What is stored for a topic, a group or a subscription, with each value judged alone.</summary>
public sealed class StoredValues
{
    private readonly Dictionary<string, string> _usable = new(StringComparer.Ordinal);
    private readonly List<UnusableConfig> _unusable = [];

    /// <summary>Reads the values; none makes that fail.</summary>
    /// <param name="catalog">The keys that the resource can have.</param>
    /// <param name="stored">Its values.</param>
    /// <param name="source">What DescribeConfigs calls the resource.</param>
    public StoredValues(ConfigCatalog catalog, IReadOnlyDictionary<string, string> stored, ConfigSource source)
    {
        foreach (var (name, value) in stored)
        {
            if (!catalog.TryGet(name, out var key))
            {
                _unusable.Add(new(name, value, source, UnusableConfig.UnknownKey));
            }
            else if (key.TryParse(value, out _, out var fault))
            {
                _usable[name] = value;
            }
            else
            {
                _unusable.Add(new(name, value, source, fault!.Reason));
            }
        }
    }

    /// <summary>The values that are understood.</summary>
    public IReadOnlyDictionary<string, string> Usable => _usable;

    /// <summary>The others.</summary>
    public IReadOnlyList<UnusableConfig> Unusable => _unusable;

    /// <summary>The usable values, with the stand-ins for the others.</summary>
    public Dictionary<string, string> InForce() =>
        StandIn.ValuesFor(_unusable).UnionBy(_usable, pair => pair.Key).ToDictionary(StringComparer.Ordinal);

    /// <summary>The values that a change sets anew, by name. Only these are judged: what is stored unchanged may come
    /// from Kafka or from another release, and must not block the other keys.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Changed(
        IReadOnlyDictionary<string, string> before, IReadOnlyDictionary<string, string> after) =>
        after.Where(pair => before.GetValueOrDefault(pair.Key) != pair.Value)
            .OrderBy(pair => pair.Key, StringComparer.Ordinal);

    /// <summary>Whether a change does nothing but delete unusable values, which is always allowed.</summary>
    public static bool OnlyDeletes(
        IEnumerable<UnusableConfig> unusable,
        IReadOnlyDictionary<string, string> before,
        IReadOnlyDictionary<string, string> after) =>
        !Changed(before, after).Any() && !before.Keys.Except(after.Keys).Except(unusable.Select(one => one.Name)).Any();
}
