using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Snapshots;

namespace FastLog.Iceberg.Upkeep;

/// <summary>
/// Keeps a table of the user's catalog below that catalog's limit for metadata, beyond which not even its owner could
/// expire snapshots. It removes only the oldest, and deletes no file.
/// </summary>
internal static class MetadataRelief
{
    private const int SnapshotsPerRun = 1_000;

    public static async Task RunAsync(Lake lake, string name, long nowMs, CancellationToken cancellation)
    {
        if (await lake.Catalog.LoadAsync(name, cancellation) is not { } table
            || !lake.Limits.IsPressing(table.SizeBytes) || Choose(table, nowMs) is not [_, ..] expired)
        {
            return;
        }

        try
        {
            // Catalogs on older Java libraries take one id in each update.
            var change = expired.Aggregate(TableChange.Of(table), (before, id) => before.WithoutSnapshots([id]));
            await lake.Catalog.CommitAsync(name, change, cancellation);
        }
        catch (CommitConflictException)
        {
            // The next run chooses these snapshots again.
        }
    }

    /// <summary>
    /// An unbroken run from the start of the history. Iceberg's Java library would take a snapshot that stays before a
    /// hole for one that was rolled back, and delete its files although the table still has them.
    /// </summary>
    private static List<long> Choose(TableMetadata table, long nowMs)
    {
        if (bool.TryParse(table.Properties.GetValueOrDefault("gc.enabled"), out var isAllowed) && !isAllowed)
        {
            return [];
        }

        // The newest of FastLog's own has the table's offsets.
        var older = table.Ancestry.SkipWhile(snapshot => !IsOwn(snapshot)).Skip(1).Reverse().ToList();
        var run = older.TakeWhile(snapshot => !table.NamedSnapshotIds.Contains(snapshot.Id)
            && nowMs - snapshot.TimestampMs >= UpkeepRules.SnapshotRetention.TotalMilliseconds);
        return [.. run.Take(Math.Min(older.Count / 5, SnapshotsPerRun)).Select(snapshot => snapshot.Id)];
    }

    private static bool IsOwn(Snapshot snapshot) =>
        snapshot.Summary.Keys.Any(key => key.StartsWith(SnapshotWriter.OwnKeyPrefix, StringComparison.Ordinal));
}
