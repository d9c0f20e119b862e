using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Snapshots;

namespace FastLog.Iceberg.Upkeep;

/// <summary>
/// Keeps a table of the user's catalog below that catalog's limit for metadata, beyond which not even its owner could
/// expire snapshots. It removes only the oldest of FastLog's own, and deletes no file.
/// </summary>
internal static class MetadataRelief
{
    private const int SnapshotsPerRun = 1_000;

    public static async Task RunAsync(Lake lake, string name, CancellationToken cancellation)
    {
        if (await lake.Catalog.LoadAsync(name, cancellation) is not { } table
            || !lake.Limits.IsPressing(table.SizeBytes) || Choose(table) is not [_, ..] expired)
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

    private static List<long> Choose(TableMetadata table)
    {
        var own = table.Snapshots.Where(IsOwn).OrderBy(snapshot => snapshot.SequenceNumber)
            .Select(snapshot => snapshot.Id).ToList();

        // After a rollback, the snapshot with the table's offsets may be any of them.
        var offsets = table.Ancestry.Where(IsOwn).Take(1).Select(snapshot => snapshot.Id);
        return [.. own.Except(table.NamedSnapshotIds.Concat(offsets)).Take(Math.Min(own.Count / 5, SnapshotsPerRun))];
    }

    private static bool IsOwn(Snapshot snapshot) =>
        snapshot.Summary.Keys.Any(key => key.StartsWith(SnapshotWriter.OwnKeyPrefix, StringComparison.Ordinal));
}
