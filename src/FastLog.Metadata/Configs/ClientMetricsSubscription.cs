using FastLog.Configs;
using FastLog.Metadata.Images;

namespace FastLog.Metadata.Configs;

/// <summary>What somebody wants to know of clients (KIP-714). Immutable.</summary>
/// <param name="Name">The subscription's name.</param>
/// <param name="Metrics">Beginnings of metric names; <c>*</c> for all of them; empty for none.</param>
/// <param name="IntervalMs"><c>interval.ms</c>: how often clients push.</param>
/// <param name="Matches">What a client has to match, all of it.</param>
public sealed record ClientMetricsSubscription(
    string Name, IReadOnlyList<string> Metrics, int IntervalMs, IReadOnlyList<ClientMatch> Matches)
{
    /// <summary>How often clients ask again that nobody wants to know anything of.</summary>
    public const int IntervalMsDefault = 300_000;

    /// <summary>The subscriptions of a cluster, by name. No client matches a pattern that cannot be used.</summary>
    public static IReadOnlyList<ClientMetricsSubscription> All(MetadataImage image)
    {
        ArgumentNullException.ThrowIfNull(image);
        return
        [
            .. image.Configs
                .Where(pair => pair.Key.Type == ConfigResourceType.ClientMetrics)
                .OrderBy(pair => pair.Key.Name, StringComparer.Ordinal)
                .Select(pair => From(pair.Key.Name, ClientMetricsConfig.OwnValuesOf(pair.Value).InForce())),
        ];
    }

    /// <summary>Whether a client is meant.</summary>
    public bool Includes(in ClientTraits client)
    {
        foreach (ClientMatch match in Matches)
        {
            if (!match.Includes(client))
            {
                return false;
            }
        }

        return true;
    }

    private static ClientMetricsSubscription From(string name, Dictionary<string, string> values) => new(
        name,
        ClientMetricsConfig.Words(values.GetValueOrDefault("metrics", "")),
        values.TryGetValue("interval.ms", out string? interval)
            ? (int)(long)ClientMetricsConfig.Catalog["interval.ms"].Parse(interval)
            : IntervalMsDefault,
        ClientMetricsConfig.MatchesOf(values.GetValueOrDefault("match", "")));
}
