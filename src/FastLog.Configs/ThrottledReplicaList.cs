using System.Globalization;

namespace FastLog.Configs;

/// <summary>The replicas that <c>leader</c> or <c>follower.replication.throttled.replicas</c> names (KIP-73).</summary>
public sealed class ThrottledReplicaList
{
    private const string All = "*";

    private readonly HashSet<(int Partition, int BrokerId)>? _named;

    private ThrottledReplicaList(HashSet<(int Partition, int BrokerId)>? named) => _named = named;

    /// <summary>No replica.</summary>
    public static ThrottledReplicaList None { get; } = new([]);

    /// <summary>Reads a list of partition:broker pairs, or * for all; it has been checked.</summary>
    public static ThrottledReplicaList Parse(IReadOnlyCollection<string> pairs)
    {
        ArgumentNullException.ThrowIfNull(pairs);
        if (pairs.Count == 0)
        {
            return None;
        }

        return pairs.Contains(All)
            ? new ThrottledReplicaList(null)
            : new ThrottledReplicaList([.. pairs.Select(ParsePair).OfType<(int, int)>()]);
    }

    /// <summary>Whether a partition's replica on a broker is among them.</summary>
    public bool Includes(int partition, int brokerId) => _named is null || _named.Contains((partition, brokerId));

    /// <summary>Whether a checked item has a number that no partition or broker can have.</summary>
    internal static bool IsTooLarge(string pair) => pair is not ("" or All) && ParsePair(pair) is null;

    // Kafka stores empty items and numbers of any length. They name no replica.
    private static (int Partition, int BrokerId)? ParsePair(string pair) =>
        pair.Split(':') is [var first, var second]
        && int.TryParse(first, CultureInfo.InvariantCulture, out var partition)
        && int.TryParse(second, CultureInfo.InvariantCulture, out var brokerId)
            ? (partition, brokerId)
            : null;
}
