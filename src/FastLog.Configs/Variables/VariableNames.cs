using System.Text.RegularExpressions;
using FastLog.Security.Authentication;

namespace FastLog.Configs.Variables;

/// <summary>Tells from a variable's name what it is for.</summary>
internal static partial class VariableNames
{
    /// <summary>How the variables of Bitnami's image begin.</summary>
    public const string BitnamiPrefix = "KAFKA_CFG_";

    /// <summary>How FastLog's own begin.</summary>
    public const string OwnPrefix = "FASTLOG_";

    /// <summary>The format of Bitnami's stores. It asks for no TLS by itself.</summary>
    public const string TlsType = "KAFKA_TLS_TYPE";

    private const string ListenerKeys = "listener.name.";

    // The weakest first. Bitnami's image, too, lets KAFKA_LISTENERS win over KAFKA_CFG_LISTENERS.
    private static readonly string[] Prefixes = [BitnamiPrefix, "KAFKA_", OwnPrefix];

    private static readonly string[] Mechanisms = [.. SaslMechanism.All.Select(Small)];

    /// <summary>The key that a variable sets; null for one that is for something else.</summary>
    /// <param name="name">The variable.</param>
    /// <param name="isBitnami">Whether the environment was written for Bitnami's image, which has older names
    /// too.</param>
    public static string? KeyOf(string name, bool isBitnami) => name switch
    {
        "CLUSTER_ID" or "KAFKA_KRAFT_CLUSTER_ID" => "cluster.id",
        "KAFKA_LOGS_DIRS" when isBitnami => "log.dirs",
        "KAFKA_SEGMENT_BYTES" when isBitnami => "log.segment.bytes",
        "KAFKA_MAX_MESSAGE_BYTES" when isBitnami => "message.max.bytes",
        _ when Array.Find(Prefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal)) is { } prefix
            && !IsOfJava(name) && !IsRule(name) && !OfOthers().IsMatch(name) =>
            Small(name[prefix.Length..]).Replace('_', '.').Replace("...", "-", StringComparison.Ordinal)
                .Replace("..", "_", StringComparison.Ordinal),
        _ => null,
    };

    /// <summary>Of two variables for one key, the one with the greater strength counts.</summary>
    public static int StrengthOf(string name, bool isBitnami) => name switch
    {
        "KAFKA_KRAFT_CLUSTER_ID" => -1,
        "CLUSTER_ID" => isBitnami ? -2 : 3,
        _ => 2 * Array.FindIndex(Prefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal)),
    };

    /// <summary>Whether it tunes the JVM or its logging.</summary>
    public static bool IsOfJava(string name) => OfJava().IsMatch(name);

    /// <summary>Whether it is no key, but an image's start script derives keys or users from it.</summary>
    public static bool IsRule(string name) => IsBitnamiLogin(name) || IsBitnamiTls(name) || OtherRule().IsMatch(name);

    /// <summary>Whether it gives Bitnami's image users or passwords.</summary>
    public static bool IsBitnamiLogin(string name) => BitnamiLogin().IsMatch(name);

    /// <summary>Whether it tells Bitnami's image about certificates.</summary>
    public static bool IsBitnamiTls(string name) =>
        name == "KAFKA_CERTIFICATE_PASSWORD" || name.StartsWith("KAFKA_TLS_", StringComparison.Ordinal);

    /// <summary>The NAME of KAFKA_TLS_NAME_CLIENT_AUTH; null for another variable.</summary>
    public static string? ListenerOfClientAuth(string name) =>
        ClientAuth().Match(name) is { Success: true } match ? match.Groups["listener"].Value : null;

    /// <summary>
    /// A key of one listener as it was meant. Few write SASL__SSL or SCRAM___SHA___256, and Bitnami's image does not
    /// know that notation, so one underscore is enough where it makes the name of a listener or a mechanism.
    /// </summary>
    public static string WithListenerName(string key, IEnumerable<string> listeners)
    {
        var meant =
            from listener in listeners.OrderBy(name => name.Length)
            from mechanism in Mechanisms.Prepend(null)
            let prefix = ListenerPrefix.Of(listener, "", mechanism)
            where Dotted(key).StartsWith(Dotted(prefix), StringComparison.Ordinal)
                && BrokerConfigDefinitions.Catalog.Find(key[prefix.Length..]) is not null
            select prefix + key[prefix.Length..];
        return key.StartsWith(ListenerKeys, StringComparison.Ordinal) ? meant.FirstOrDefault(key) : key;

        static string Dotted(string text) => text.Replace('_', '.').Replace('-', '.');
    }

    private static string Small(string text) => text.ToLowerInvariant();

    [GeneratedRegex(
        "^(KAFKA_(.*_)?OPTS|KAFKA_(JMX|LOG4J|TOOLS_LOG4J)_.*|KAFKA_DEBUG|JMX_PORT|EXTRA_ARGS|JAVA_TOOL_OPTIONS"
        + "|_JAVA_OPTIONS)$")]
    private static partial Regex OfJava();

    [GeneratedRegex("^KAFKA_(CLIENT_(USERS|PASSWORDS)|(BROKER|INTER_BROKER|CONTROLLER)_(USER|PASSWORD))$")]
    private static partial Regex BitnamiLogin();

    [GeneratedRegex("^KAFKA_TLS_(?<listener>.+)_CLIENT_AUTH$")]
    private static partial Regex ClientAuth();

    [GeneratedRegex(
        "^(KAFKA_SSL_(KEY|KEYSTORE|TRUSTSTORE)_(FILENAME|CREDENTIALS)|(KAFKA|FASTLOG)_INITIAL_CONTROLLERS"
        + "|KAFKA_MOUNTED_CONF_DIR)$")]
    private static partial Regex OtherRule();

    // What Kubernetes makes for a service, what the images keep for themselves, and what the command line reads.
    [GeneratedRegex(
        @"^(.*_SERVICE_(HOST|PORT(_.*)?)|.*_PORT_\d+_(TCP|UDP|SCTP)(_.*)?"
        + "|KAFKA_(HOME|VERSION|ENABLE_KRAFT|SKIP_KRAFT_STORAGE_INIT|KRAFT_BOOTSTRAP_SCRAM_USERS|VOLUME_DIR"
        + "|CLIENT_(LISTENER|LISTENER_NAME|SASL_MECHANISM))"
        + "|FASTLOG_(FROM_ENVIRONMENT|BOOTSTRAP_SERVER|COMMAND_CONFIG|PROFILE|SCHEMA_REGISTRY|SECURITY_PROTOCOL"
        + "|SSL_(KEY_PASSWORD|(KEY|TRUST)STORE_(TYPE|LOCATION|PASSWORD)|KEYSTORE_(KEY|CERTIFICATE_CHAIN)"
        + "|TRUSTSTORE_CERTIFICATES|PROTOCOL|ENABLED_PROTOCOLS|CIPHER_SUITES|ENDPOINT_IDENTIFICATION_ALGORITHM"
        + "|ENGINE_FACTORY_CLASS)"
        + "|SASL_(MECHANISM|JAAS_CONFIG|OAUTHBEARER_TOKEN_ENDPOINT_URL)))$")]
    private static partial Regex OfOthers();
}
