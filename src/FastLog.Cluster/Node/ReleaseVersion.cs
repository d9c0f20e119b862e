using FastLog.Metadata.Images;

namespace FastLog.Cluster;

/// <summary>Kafka's names for the levels of metadata.version, and what a new cluster of a release begins
/// with.</summary>
public static class ReleaseVersion
{
    private const short Oldest = 7;
    private const short OldestWithConsumerGroups = 22;
    private const short OldestWithTransactionVersions = 24;
    private const short OldestWithShareGroups = 28;
    private const short OldestWithStreamsGroups = 29;
    private const short OldestWithDeadLetters = 31;

    // By level, from the oldest on.
    private static readonly string[] Names =
    [
        "3.3-IV3", "3.4-IV0", "3.5-IV0", "3.5-IV1", "3.5-IV2", "3.6-IV0", "3.6-IV1", "3.6-IV2", "3.7-IV0", "3.7-IV1",
        "3.7-IV2", "3.7-IV3", "3.7-IV4", "3.8-IV0", "3.9-IV0", "4.0-IV0", "4.0-IV1", "4.0-IV2", "4.0-IV3", "4.1-IV0",
        "4.1-IV1", "4.2-IV0", "4.2-IV1", "4.3-IV0", "4.4-IV0", "4.4-IV1", "4.4-IV2",
    ];

    /// <summary>The level that a name as 4.0-IV3 stands for; 4.0 alone, or 4.0.1, means its last one.</summary>
    /// <exception cref="FormatException">There is no such release, or it is not supported.</exception>
    public static short Parse(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        var index = Array.IndexOf(Names, name);
        if (index < 0 && name.Split('.') is [var major, var minor, ..]
            && !minor.Contains('-', StringComparison.Ordinal))
        {
            index = Array.FindLastIndex(
                Names, known => known.StartsWith($"{major}.{minor}-", StringComparison.Ordinal));
        }

        return index >= 0
            ? (short)(Oldest + index)
            : throw new FormatException(
                $"'{name}' is not a release from {Names[0]} to {Names[^1]}, such as 4.0 or 4.0-IV3");
    }

    /// <summary>The name of a level; the level itself where it has none here.</summary>
    public static string NameOf(short level) =>
        level >= Oldest && level < Oldest + Names.Length ? Names[level - Oldest] : $"level {level}";

    /// <summary>The levels of features that a new cluster gets by default.</summary>
    /// <param name="metadataVersion">Its level of metadata.version.</param>
    public static IReadOnlyDictionary<string, short> DefaultFeatures(short metadataVersion) =>
        new Dictionary<string, short>(StringComparer.Ordinal)
        {
            [FeatureLevels.MetadataVersion] = metadataVersion,
            [FeatureLevels.GroupVersion] = metadataVersion >= OldestWithConsumerGroups ? (short)1 : (short)0,
            [FeatureLevels.TransactionVersion] = metadataVersion >= OldestWithTransactionVersions ? (short)2 : (short)0,
            [FeatureLevels.EligibleLeaderReplicasVersion] =
                metadataVersion >= FeatureLevels.OldestEqualMetadataVersion ? (short)1 : (short)0,
            [FeatureLevels.ShareVersion] = metadataVersion switch
            {
                >= OldestWithDeadLetters => 2,
                >= OldestWithShareGroups => 1,
                _ => 0,
            },
            [FeatureLevels.StreamsVersion] = metadataVersion >= OldestWithStreamsGroups ? (short)1 : (short)0,
        };
}
