using FastLog.Configs.Catalogue;
using FastLog.Configs.Spelling;
using FastLog.Configs.Stored;

namespace FastLog.Configs;

/// <summary>The configuration of subscriptions to client metrics (KIP-714).</summary>
public static class ClientMetricsConfig
{
    /// <summary>Every key that a subscription can have, with Kafka's names and defaults.</summary>
    public static ConfigCatalog Catalog { get; } = new(ClientMetricsKeys.All);

    /// <summary>Decides whether a subscription may have a set of values.</summary>
    /// <returns>Null when it may, otherwise the reason to send with INVALID_CONFIG.</returns>
    public static string? Validate(IReadOnlyDictionary<string, string> values)
    {
        foreach ((var name, var value) in values.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if (!Catalog.TryGet(name, out var definition))
            {
                return $"Unknown client metrics configuration: {Quoted.Plain(name)}";
            }

            if (definition.WhyRefused(value) is { } reason)
            {
                return name == "match" && Array.Find(Words(value), one => ClientMatch.TryParse(one) is null) is { } bad
                    ? $"Illegal client matching pattern: {Quoted.Plain(bad)}"
                    : reason;
            }
        }

        return null;
    }

    /// <summary>Judges each of a subscription's values.</summary>
    public static StoredValues OwnValuesOf(IReadOnlyDictionary<string, string> stored) =>
        new(Catalog, stored, ConfigSource.ClientMetrics);

    /// <summary>What a checked value of <c>match</c> asks for. Of two patterns for one trait the last counts, as in
    /// Kafka.</summary>
    public static List<ClientMatch> MatchesOf(string list) =>
    [
        .. Words(list).GroupBy(pair => pair.Split('=')[0].Trim())
            .Select(same => ClientMatch.TryParse(same.Last())).OfType<ClientMatch>(),
    ];

    /// <summary>The items of a value that is a list.</summary>
    public static string[] Words(string list) =>
        JavaText.Trim(list).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
