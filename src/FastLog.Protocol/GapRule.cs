namespace FastLog.Protocol;

/// <summary>Says by a topic's configs whether empty answers to long fetches can mean that compaction has removed its
/// last offsets. Those of a tiered topic cannot: a broker also sends nothing when its object store is slow.</summary>
public static class GapRule
{
    private const string Policy = "cleanup.policy";

    private static readonly string[] TieringKeys = ["remote.storage.enable", "redpanda.remote.read"];

    /// <summary>The configs that the rule goes by.</summary>
    public static IEnumerable<string> Keys => TieringKeys.Append(Policy);

    /// <summary>Whether a topic is compacted and not tiered.</summary>
    /// <param name="valueOf">Gives the value of a key; null for one that the broker does not show.</param>
    public static bool Allows(Func<string, string?> valueOf) =>
        valueOf(Policy)?.Contains("compact", StringComparison.Ordinal) == true
        && !TieringKeys.Any(key => string.Equals(valueOf(key), "true", StringComparison.OrdinalIgnoreCase));
}
