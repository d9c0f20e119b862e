namespace FastLog.Configs;

/// <summary>Tells the owner of a properties file which of its keys do nothing.</summary>
internal static class KeyWarnings
{
    /// <summary>The key of a broker from before KRaft.</summary>
    public const string ZooKeeperKey = "zookeeper.connect";

    private static readonly string[] Keeping =
    [
        "log.retention.ms", "log.retention.minutes", "log.retention.hours", "log.retention.bytes", "log.cleanup.policy",
        "offsets.retention.minutes",
    ];

    /// <summary>One line for all of Kafka's keys that are not used, one line per key that nobody knows.</summary>
    public static List<string> For(IEnumerable<string> names)
    {
        var unused = new List<string>();
        var warnings = new List<string>();
        foreach (var name in names.Where(name => !name.StartsWith(ConfigProviders.Key, StringComparison.Ordinal)))
        {
            if (name == ZooKeeperKey)
            {
                warnings.Add(
                    $"{name}: FastLog does not use ZooKeeper; configure a cluster with the controller.quorum.* keys");
            }
            else if (!BrokerConfigDefinitions.TryGet(name, out var definition))
            {
                if (BrokerConfigDefinitions.HasKnownPrefix(name))
                {
                    unused.Add(Quoted.Plain(name));
                }
                else
                {
                    warnings.Add(Unknown(name));
                }
            }
            else if (name == BalanceConfig.CordonKey)
            {
                // The controller places replicas, and below that level it learns nothing of a broker's file.
                warnings.Add(
                    $"{name} has no effect in a properties file while metadata.version is below 30: "
                    + "use 'fastlog cluster cordon'");
            }
            else if (!definition.InUse)
            {
                unused.Add(definition.WhyWithoutEffect is { } why ? $"{name} ({why})" : name);
            }
        }

        if (unused.Count > 0)
        {
            warnings.Insert(0, "Kafka keys that FastLog ignores: " + string.Join(", ", unused));
        }

        return warnings;
    }

    /// <summary>Refuses an unknown key that was meant to say how long records stay. Its default would delete them.
    /// </summary>
    /// <exception cref="ConfigException">There is one, and the key that was meant is not set.</exception>
    public static void RefuseMisspeltRetention(IEnumerable<string> names)
    {
        foreach (var name in names.Where(name => !BrokerConfigDefinitions.TryGet(name, out _)))
        {
            if (MeantBy(name) is { } meant && Keeping.Contains(meant) && !names.Contains(meant))
            {
                throw new ConfigException(
                    $"{Unknown(name)} Correct or remove it, because the default of {meant} may delete what you "
                    + "meant to keep");
            }
        }
    }

    private static string? MeantBy(string name) => TopicConfigDefinitions.TryGet(name, out var ofTopic)
        ? ofTopic.BrokerKey
        : BrokerConfigDefinitions.Catalog.Nearest(name);

    private static string Unknown(string name) =>
        $"{Quoted.Plain(name)}: unknown key"
        + (TopicConfigDefinitions.TryGet(name, out _) ? " for a broker; it is a topic config" : "")
        + (MeantBy(name) is { } meant ? $" (did you mean {meant}?)" : "");
}
