namespace FastLog.Configs.Spelling;

/// <summary>
/// Finds what FastLog can read and Kafka cannot. Such a value works in a file and where it is stored already, but is
/// not stored anew: Kafka must be able to take the directory back.
/// </summary>
public static class KafkaReadBack
{
    private static readonly string[] ReadAsTyped =
    [
        "follower.replication.throttled.replicas", "leader.replication.throttled.replicas", "min.insync.replicas",
        "remote.storage.enable", "unclean.leader.election.enable",
    ];

    /// <summary>Null when Kafka can read a value, otherwise the reason.</summary>
    /// <param name="key">The key.</param>
    /// <param name="text">The value as given.</param>
    /// <param name="value">The same, parsed.</param>
    public static string? WhyNot(ConfigDefinition key, string text, object value) => (key.Name, value) switch
    {
        _ when HasOtherSpaces(key, text) => "Value must not contain spaces other than those of ASCII",
        (_, double.PositiveInfinity or double.NegativeInfinity)
            when text.Contains("inf", StringComparison.OrdinalIgnoreCase)
                && !text.Contains("Infinity", StringComparison.Ordinal) => "Not a number of type DOUBLE",
        (_, < 0L) when ReplicationConfig.ThrottleKeys.Contains(key.Name) => "Value must be at least 0",
        (var name, 0L) when name.EndsWith("max.connections", StringComparison.Ordinal)
            || name.EndsWith("max.connection.creation.rate", StringComparison.Ordinal) => "Value must be at least 1",
        ("leader.replication.throttled.replicas" or "follower.replication.throttled.replicas", string[] pairs)
            when Array.Exists(pairs, ThrottledReplicaList.IsTooLarge) =>
            "Partitions and broker ids must be no more than 2147483647",
        ("metrics" or "match", string[] items) when items.Contains("") => "The list must have no empty item",
        ("match", string[] patterns) when Array.Exists(patterns, one => one.TrimEnd('=').Count(c => c == '=') != 1) =>
            @"A pattern must not be empty, and must have \x3D in place of an equals sign",
        (PerIpOverrides.Key, string list) when list.AsSpan().ContainsAny('[', ']') =>
            "An IPv6 address must have no brackets",
        (PerIpOverrides.Key, string list)
            when list.TrimEnd(',', ' ').Split(',', StringSplitOptions.TrimEntries) is { Length: > 1 } entries
                && entries.Contains("") =>
            "The list must have no empty item",
        _ => null,
    };

    /// <summary>
    /// The text to store. Kafka accepts spaces and empty items for a few keys that it later reads without its parser.
    /// With a space around <c>min.insync.replicas</c>, its controller fails whenever a leader changes.
    /// </summary>
    /// <param name="catalog">The keys of the resource.</param>
    /// <param name="name">The key.</param>
    /// <param name="text">The value as given. One that will be refused comes back unchanged.</param>
    public static string ToStore(ConfigCatalog catalog, string name, string text) =>
        (ReadAsTyped.Contains(name) || ReplicationConfig.ThrottleKeys.Contains(name))
        && catalog.Find(name) is { } key && key.WhyRefused(text) is null
            ? string.Join(',', text.Split(',').Select(JavaText.Trim).Where(item => item.Length > 0))
            : text;

    // Java takes them for part of the value. Free text may have them.
    private static bool HasOtherSpaces(ConfigDefinition key, string text) =>
        (key.IsNumber || key.Type == ConfigType.Boolean || key.Validator.Expected is not null
            || key.Name == PerIpOverrides.Key)
        && text.Any(c => c > ' ' && char.IsWhiteSpace(c));
}
