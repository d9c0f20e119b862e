using FastLog.Iceberg.Files;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Upkeep;

/// <summary>
/// Deletes old metadata files without waiting for <see cref="OrphanSweep"/>. Each holds all snapshots, so a day of them
/// could take more room than the rows. A file must have been out of date in two sweeps in a row.
/// </summary>
internal sealed class VersionSweep(ITableFiles files, TimeProvider time)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(30);

    private long? _lastSweep;
    private (Guid Table, long Version, long ListedVersionMax) _seen;

    /// <summary>Sweeps if that is due.</summary>
    public async Task RunAsync(TableMetadata table, CancellationToken cancellation)
    {
        if ((_lastSweep is { } last && time.GetElapsedTime(last) < Interval)
            || TablePaths.VersionOf(table, table.MetadataLocation ?? "") is not { } current)
        {
            return;
        }

        _lastSweep = time.GetTimestamp();

        // Later versions than a failed commit explains are those of another cluster, which may need the earlier ones.
        var mayDelete = _seen.Table == table.Uuid && _seen.ListedVersionMax <= current + 1;
        var logged = table.MetadataLog.Select(entry => TablePaths.VersionOf(table, entry.Path)).Min() ?? current;
        var (keptFrom, versionMax) = (mayDelete ? Math.Min(_seen.Version, logged) : 0, 0L);
        List<string> old = [];
        await foreach (var path in files.ListAsync($"{table.Location}/metadata", cancellation))
        {
            var version = TablePaths.VersionOf(table, path);
            versionMax = Math.Max(versionMax, version ?? 0);
            if (version < keptFrom)
            {
                old.Add(path);
            }
        }

        _seen = (table.Uuid, current, versionMax);
        await files.DeleteAsync(old, cancellation);
    }
}
