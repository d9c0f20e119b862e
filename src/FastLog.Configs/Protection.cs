namespace FastLog.Configs;

/// <summary>
/// Refuses what asks for a protection that FastLog does not have. A broker that started all the same would be open
/// where its owner thinks that it is not. A value that asks for nothing, an empty one or Kafka's default, is
/// no such thing.
/// </summary>
public static class Protection
{
    /// <summary>What Bitnami's image and chart write into sasl.enabled.mechanisms for everybody.</summary>
    public const string BitnamiMechanisms = "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512";

    /// <summary>The key that names the stored protections without which a broker may start.</summary>
    public const string AllowedKey = "fastlog.allow.unusable.configs";

    // What Java and Kafka come with: each does what FastLog does anyway.
    private static readonly string[] StockOfJava =
    [
        "SunX509", "NewSunX509", "PKIX", "SunPKIX", "X509", "SunJSSE",
        "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory",
    ];

    /// <exception cref="ConfigException">Keys ask for it; the message names all of them.</exception>
    public static void Check(ServerProperties properties)
    {
        // All at once, by what they are about: who wanted TLS has written half a dozen keys.
        string[] refused =
        [
            .. from name in properties.Names
               let without = Missing(name, properties.Values[name])
               where without is not null
               group Quoted.Plain(name) by without into keys
               select Reason(string.Join(", ", keys), keys.Count(), keys.Key),
        ];
        if (refused.Length > 0)
        {
            throw new ConfigException(string.Join("; ", refused));
        }
    }

    /// <summary>Null when a key may have the value, otherwise the reason.</summary>
    public static string? WhyRefused(string name, string value) =>
        Missing(name, value) is { } without ? Reason(name, 1, without) : null;

    /// <summary>Null unless a secret that is set at run time has a placeholder, otherwise the reason.</summary>
    public static string? WhyPlaceholderRefused(string name, string value) =>
        BrokerConfigDefinitions.Find(name)?.IsSensitive == true && ConfigProviders.HasPlaceholder(value)
            ? $"{name}: config providers are not used at run time (write the real value in place of ${{...}})"
            : null;

    /// <summary>Null unless Kafka would fill in a stored secret, otherwise the reason. Taken as it is, the
    /// placeholder's text would be the password.</summary>
    /// <param name="name">The key.</param>
    /// <param name="value">Its stored value.</param>
    /// <param name="file">The values of the broker's file.</param>
    /// <param name="stored">All that is stored for the broker, which in Kafka may name more providers.</param>
    public static string? WhyUnfilled(
        string name, string value, BrokerConfigValues file, IEnumerable<KeyValuePair<string, string>> stored) =>
        WhyPlaceholderRefused(name, value) is not null
        && file.Written.Concat(stored).Where(pair => pair.Key == ConfigProviders.Key)
            .SelectMany(pair => pair.Value.Split(',', StringSplitOptions.TrimEntries))
            .Any(provider => value.Contains($"${{{provider}:", StringComparison.Ordinal))
            ? "config providers fill placeholders only in the properties file"
            : null;

    /// <summary>Whether a value asks for anything.</summary>
    public static bool Asks(ConfigDefinition definition, string value) =>
        value.Trim().Length > 0 && definition.Normalize(value) != definition.Default;

    private static string Reason(string names, int count, string without)
    {
        var keys = count == 1 ? "key" : "keys";
        return $"{names}: FastLog does not support this protection (remove the {keys}, and {without})";
    }

    // What holds without the protection that is asked for and not there; null when there is none.
    private static string? Missing(string name, string value) =>
        BrokerConfigDefinitions.Find(name) is { WithoutProtection: { } without, InUse: false } definition
        && Asks(definition, value) && !StockOfJava.Contains(value.Trim(), StringComparer.OrdinalIgnoreCase)
            ? without
            : null;
}
