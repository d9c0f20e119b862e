using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Upkeep;

/// <summary>Which snapshots expire, and which data files are merged.</summary>
internal static class UpkeepRules
{
    /// <summary>Every commit writes all snapshots again, and every query reads them.</summary>
    public const int SnapshotsMax = 100;

    /// <summary>A merged file is built in memory.</summary>
    public const long MergedBytesMax = 32 * 1024 * 1024;

    public const int MergedFilesMax = 256;
    public const int SimilarFilesMin = 8;

    public static readonly TimeSpan SnapshotRetention = TimeSpan.FromHours(1);

    /// <summary>A partition without a new file for this long is probably complete.</summary>
    public static readonly TimeSpan PartitionIdleTime = TimeSpan.FromHours(1);

    /// <summary>The snapshots that were not current within the retention time, or that are too many.</summary>
    public static List<long> ChooseExpired(TableMetadata table, DateTimeOffset now)
    {
        var sinceMs = (now - SnapshotRetention).ToUnixTimeMilliseconds();
        var history = table.Ancestry.ToList();
        var kept = history.TakeWhile(snapshot => snapshot.TimestampMs > sinceMs).Count() + 1;
        return [.. history.Skip(Math.Min(kept, SnapshotsMax)).Select(snapshot => snapshot.Id)];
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
