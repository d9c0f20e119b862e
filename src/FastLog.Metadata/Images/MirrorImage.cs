using System.Collections.Immutable;
using FastLog.Configs;
using FastLog.Security;

namespace FastLog.Metadata.Images;

/// <summary>A link to another cluster, whose topics are copied offset for offset. Immutable.</summary>
/// <param name="Id">Tells it from an earlier mirror of its name.</param>
/// <param name="Name">What operators call it.</param>
/// <param name="BootstrapServers">Brokers of the source, as HOST:PORT with commas between them.</param>
/// <param name="SourceClusterId">The only cluster that it copies from.</param>
public sealed record MirrorImage(Guid Id, string Name, string BootstrapServers, string SourceClusterId)
{
    internal static ImmutableSortedDictionary<string, string> NoValues { get; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>The properties of a client of the source, with their placeholders. They may hold secrets.</summary>
    public ImmutableSortedDictionary<string, string> Properties { get; init; } = NoValues;

    /// <summary>What each broker may copy; 0 for no limit.</summary>
    public long BytesPerSecond { get; init; }

    /// <summary>Whether an operator has stopped the copying for now.</summary>
    public bool IsPaused { get; init; }

    /// <summary>What the commands and the sync of topics, groups and ACLs keep with the mirror.</summary>
    public ImmutableSortedDictionary<string, string> Notes { get; init; } = NoValues;

    /// <summary>Whether a property is known to be no secret.</summary>
    public static bool MayShow(string property) => property is "security.protocol" or "sasl.mechanism"
        || BrokerConfigDefinitions.Find(property) is { IsSensitive: false };

    /// <summary>How a broker connects to the source. Only its own config providers fill placeholders: a request must
    /// not decide which of its files and variables may be read.</summary>
    /// <exception cref="FormatException">A property cannot be used; the message names it.</exception>
    public ClientSecurity SecurityOn(BrokerConfig broker) => ClientSecurity.Read(key =>
    {
        if (!Properties.TryGetValue(key, out var written))
        {
            return null;
        }

        var value = broker.Values.FillPlaceholders(key, written);
        var isProvided = value != written && written.StartsWith("${", StringComparison.Ordinal)
            && written.IndexOf('}', StringComparison.Ordinal) == written.Length - 1;
        return isProvided || !SendsFile(key, value)
            ? value
            : throw new FormatException(
                $"{key}: a mirror may not name a file that brokers send elsewhere (let one of their config providers "
                + "give the whole value, as in ${env:SOURCE_TOKEN_FILE})");
    });

    private static bool SendsFile(string key, string value) => key == "sasl.oauthbearer.token.endpoint.url"
        ? !value.StartsWith("http", StringComparison.OrdinalIgnoreCase)
        : key.EndsWith(".file", StringComparison.Ordinal);
}
