using FastLog.Configs;
using FastLog.Configs.Stored;

namespace FastLog.Metadata.Configs;

/// <summary>Lays the stored values of a broker over those of its file, and leaves out only those that cannot be used.
/// </summary>
public static class StoredBrokerConfig
{
    /// <summary>The configuration in force. No stored value makes this fail.</summary>
    public static BrokerConfig Read(
        BrokerConfig given, IReadOnlyDictionary<string, string> forAll, IReadOnlyDictionary<string, string> forThis)
    {
        List<Entry> stored =
        [
            .. Entry.All(forThis, ConfigSource.DynamicBroker),
            .. Entry.All(forAll, ConfigSource.DynamicDefaultBroker),
        ];
        Dictionary<Entry, string> leftOut = [];
        foreach (var one in stored)
        {
            var reason = DynamicBrokerRules.WhyUnusable(one.Name, one.Value, one.IsForAll)
                ?? Protection.WhyUnfilled(one.Name, one.Value, given.Values, forThis.Concat(forAll));
            if (reason is not null)
            {
                leftOut[one] = reason;
            }
        }

        List<Entry> usable = [.. stored.Except(leftOut.Keys)];
        try
        {
            return Build(given, usable, leftOut);
        }
        catch (ConfigException)
        {
            LeaveOutConflicts(given, usable, leftOut);
            return Build(given, usable, leftOut);
        }
    }

    /// <summary>Null when a broker may start with this configuration.</summary>
    public static string? WhyNotStart(BrokerConfig config)
    {
        var allowed = (IReadOnlyList<string>)BrokerConfigDefinitions.Catalog[Protection.AllowedKey]
            .Parse(config.Values.Get(Protection.AllowedKey).Value!);
        var missing = config.Values.Missed.Where(one => one.Protects).ToList();
        return missing.TrueForAll(one => allowed.Contains(one.Name))
            ? null
            : $"a stored broker config cannot be used: {string.Join("; ", missing)}. Remove it with 'fastlog config "
                + "delete' through another node, or after a start with "
                + $"--override {Protection.AllowedKey}={string.Join(',', missing.Select(one => one.Name).Distinct())}";
    }

    // Some values are valid only together, such as a keystore and its type, so none can be tried alone.
    private static void LeaveOutConflicts(BrokerConfig given, List<Entry> usable, Dictionary<Entry, string> leftOut)
    {
        List<Entry> suspects = [];
        while (usable.Count > 0 && WhyInvalid(given, usable) is { } reason)
        {
            var likely = usable.OrderBy(one => one.PlaceIn(reason)).ToList();
            var suspect = likely.Find(one => WhyInvalid(given, usable.Except([one])) != reason) ?? likely[0];
            usable.Remove(suspect);
            suspects.Add(suspect);
            leftOut[suspect] = reason.StartsWith($"{suspect.Name}: ", StringComparison.Ordinal)
                ? reason[(suspect.Name.Length + 2)..]
                : reason;
        }

        // One may have been taken out for the fault of a later one.
        while (suspects.Find(one => WhyInvalid(given, usable.Append(one)) is null) is { } cleared)
        {
            suspects.Remove(cleared);
            leftOut.Remove(cleared);
            usable.Add(cleared);
        }
    }

    private static string? WhyInvalid(BrokerConfig given, IEnumerable<Entry> entries)
    {
        try
        {
            Build(given, [.. entries], []);
            return null;
        }
        catch (ConfigException exception)
        {
            return exception.Message;
        }
    }

    private static BrokerConfig Build(BrokerConfig given, List<Entry> usable, Dictionary<Entry, string> leftOut) =>
        given.With(given.Values.WithStored(
            usable.Where(one => one.IsForAll).ToDictionary(one => one.Name, one => one.Value),
            usable.Where(one => !one.IsForAll).ToDictionary(one => one.Name, one => one.Value),
            leftOut.Select(one => new UnusableConfig(one.Key.Name, one.Key.Value, one.Key.Source, one.Value)
            {
                Protects = Protects(given, one.Key),
            })));

    // Only what Kafka would act on, and what the file does not say anyway, is a protection that goes missing.
    private static bool Protects(BrokerConfig given, Entry entry)
    {
        if (BrokerConfigDefinitions.Find(entry.Name) is not { } key)
        {
            return false;
        }

        // With the file's listeners, one that was closed or encrypted at run time would be open again.
        var isListeners = entry.Name is "listeners" or "listener.security.protocol.map";
        var isOfListener = BrokerConfigDefinitions.Catalog.Find(entry.Name) is null;
        var countsInKafka = key.UpdateMode == ConfigUpdateMode.ClusterWide
            || (!entry.IsForAll && (key.UpdateMode == ConfigUpdateMode.PerBroker || isOfListener || isListeners));
        var inFile = given.Values.SynonymsOf(key.Name) is [{ Value: { } value }, ..] ? value : key.Default ?? "";
        return countsInKafka && (isListeners || key.WithoutProtection is not null)
            && (isListeners
                ? !ItemsOf(entry.Value).SetEquals(ItemsOf(inFile))
                : key.Normalize(entry.Value) != key.Normalize(inFile));

        // Neither the order of listeners nor the case of their names, hosts and protocols opens anything.
        static HashSet<string> ItemsOf(string list) => new(
            string.Concat(list.Where(c => c > ' ')).Split(',', StringSplitOptions.RemoveEmptyEntries),
            StringComparer.OrdinalIgnoreCase);
    }

    private sealed record Entry(string Name, string Value, ConfigSource Source)
    {
        public bool IsForAll => Source == ConfigSource.DynamicDefaultBroker;

        // In the order of the names, so that every run leaves out the same.
        public static IEnumerable<Entry> All(IReadOnlyDictionary<string, string> values, ConfigSource source) =>
            values.OrderBy(pair => pair.Key, StringComparer.Ordinal)
                .Select(pair => new Entry(pair.Key, pair.Value, source));

        /// <summary>How early a message names this key, the longest of several names first.</summary>
        public (uint, int) PlaceIn(string message) =>
            (unchecked((uint)message.IndexOf(Name, StringComparison.Ordinal)), -Name.Length);
    }
}
