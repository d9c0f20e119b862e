using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Upkeep;

/// <summary>Which snapshots expire, and which data files are merged.</summary>
internal static class UpkeepRules
{
    /// <summary>Every commit writes all snapshots again, and every query reads them.</summary>
    public const long HistoryBytesMax = 5_000_000;

    /// <summary>A merged file is built in memory.</summary>
    public const long MergedBytesMax = 32 * 1024 * 1024;

    public const int MergedFilesMax = 256;
    public const int SimilarFilesMin = 8;

    // A commit's memory grows with the snapshots, so only the operator's choice keeps more.
    private const int DefaultSnapshotsMax = 100;

    // About what JSON adds to a snapshot's texts: its numbers, its entry in the log, and punctuation.
    private const int SnapshotOverheadBytes = 400;

    /// <summary>A partition without a new file for this long is probably complete.</summary>
    public static readonly TimeSpan PartitionIdleTime = TimeSpan.FromHours(1);

    /// <summary>How many snapshots, from the current one back, were current within the retention time.</summary>
    public static int CountRetained(IReadOnlyList<Snapshot> ancestry, long? retentionMs, long nowMs) =>
        retentionMs is null
            ? Math.Min(DefaultSnapshotsMax, CountRetained(ancestry, TimeSpan.MillisecondsPerHour, nowMs))
            : Math.Min(ancestry.Count, ancestry.TakeWhile(one => nowMs - one.TimestampMs < retentionMs).Count() + 1);

    /// <summary>How many snapshots, from the current one back, a table's metadata has room for.</summary>
    public static int CountFitting(IReadOnlyList<Snapshot> ancestry)
    {
        var sizeBytes = 0L;
        return Math.Max(1, ancestry.TakeWhile(snapshot => (sizeBytes += SizeOf(snapshot)) <= HistoryBytesMax).Count());
    }

    /// <summary>Any two small files fit into a merged one.</summary>
    public static bool IsSmall(DataFile file) => file.SizeBytes < MergedBytesMax / 2;

    /// <summary>The next files to merge: none, or at least two of one partition, oldest first.</summary>
    public static List<DataFile> ChooseMerge(IEnumerable<DataFile> files, DateTimeOffset now)
    {
        var most = files
            .Where(IsSmall)
            .OrderBy(file => TablePaths.CreatedAt(file.Path))
            .GroupBy(file => file.Partition)
            .SelectMany(partition => FindMergeable([.. partition], now))
            .MaxBy(mergeable => mergeable.Count) ?? [];
        var sizeBytes = 0L;
        return [.. most.Take(MergedFilesMax).TakeWhile(file => (sizeBytes += file.SizeBytes) <= MergedBytesMax)];
    }

    private static int SizeOf(Snapshot snapshot) => SnapshotOverheadBytes + snapshot.ManifestList.Length
        + snapshot.Summary.Sum(entry => entry.Key.Length + entry.Value.Length);

    // While a partition grows, only files of similar size are merged, so that a row is rewritten only a few times.
    private static List<List<DataFile>> FindMergeable(List<DataFile> partition, DateTimeOffset now)
    {
        if (partition.Count > 1 && now - TablePaths.CreatedAt(partition[^1].Path) >= PartitionIdleTime)
        {
            return [partition];
        }

        var tiers = partition.GroupBy(file => (int)Math.Log(file.SizeBytes, SimilarFilesMin));
        return [.. tiers.Select(tier => tier.ToList()).Where(tier => tier.Count >= SimilarFilesMin)];
    }
}
