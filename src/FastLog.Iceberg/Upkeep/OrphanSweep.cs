using FastLog.Iceberg.Files;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Snapshots;

namespace FastLog.Iceberg.Upkeep;

/// <summary>
/// Deletes what expired snapshots, old versions and failed commits have left. A file must be FastLog's own for this
/// table, a day old, and unused in two sweeps in a row. The time between those is on the monotonic clock. It lets
/// running queries end, and protects a commit under way even if a clock shows the wrong day.
/// </summary>
internal sealed class OrphanSweep(ITableFiles files, TimeProvider time)
{
    public static readonly TimeSpan AgeMin = TimeSpan.FromDays(1);
    public static readonly TimeSpan Interval = TimeSpan.FromHours(3);

    private const int SuspectsMax = 100_000;
    private const int DeletionsPerRun = 500;

    private readonly SnapshotReader _reader = new(files);
    private Queue<string[]> _deletions = [];
    private HashSet<string> _suspects = [];
    private long? _lastSweep;
    private long _listedVersionMax;

    /// <summary>Sweeps if that is due, deletes some orphans, and returns whether any are left.</summary>
    public async Task<bool> RunAsync(
        TableMetadata table, IReadOnlyCollection<string> pendingFiles, CancellationToken cancellation)
    {
        if (_deletions.Count == 0 && (_lastSweep is not { } last || time.GetElapsedTime(last) >= Interval))
        {
            try
            {
                await SweepAsync(table, await FindUsedAsync(table, pendingFiles, cancellation), cancellation);
            }
            finally
            {
                // A sweep that keeps failing must not hold up the rest of the upkeep.
                _lastSweep = time.GetTimestamp();
            }
        }

        if (_deletions.TryDequeue(out var orphans))
        {
            await files.DeleteAsync(orphans, cancellation);
        }

        return _deletions.Count > 0;
    }

    // Ids take less memory than paths, and stay equal if a listing spells a location differently.
    private async Task<HashSet<Guid>> FindUsedAsync(
        TableMetadata table, IReadOnlyCollection<string> pendingFiles, CancellationToken cancellation)
    {
        var used = new HashSet<Guid>();
        Use([table.MetadataLocation ?? throw new ArgumentException("The table has no file.", nameof(table))]);
        Use(table.MetadataLog.Select(entry => entry.Path));
        Use(table.Snapshots.Select(snapshot => snapshot.ManifestList));
        Use(pendingFiles);
        var visited = new HashSet<string>();
        foreach (var snapshot in table.Snapshots)
        {
            foreach (var manifest in await _reader.ReadManifestsAsync(table, snapshot, cancellation))
            {
                if (visited.Add(manifest.Path))
                {
                    var entries = await _reader.ReadEntriesAsync(table, manifest, cancellation);
                    Use(entries.Select(entry => entry.File.Path).Append(manifest.Path));
                }
            }
        }

        return used;

        void Use(IEnumerable<string> paths) =>
            used.UnionWith(paths.Select(path => TablePaths.OwnId(table, path)).OfType<Guid>());
    }

    private async Task SweepAsync(TableMetadata table, HashSet<Guid> used, CancellationToken cancellation)
    {
        var createdBy = time.GetUtcNow() - AgeMin;
        var suspects = new HashSet<string>();
        var orphans = new List<string>();
        var versionMax = 0L;
        await foreach (var path in files.ListAsync(table.Location, cancellation))
        {
            versionMax = Math.Max(versionMax, TablePaths.VersionOf(table, path) ?? 0);

            // An unfinished write has the id of the file that its retry completed.
            var isUnused = TablePaths.OwnId(table, path) is { } id
                && (!used.Contains(id) || path.EndsWith(".tmp", StringComparison.Ordinal));
            if (isUnused && _suspects.Contains(path))
            {
                orphans.Add(path);
            }
            else if (isUnused && suspects.Count < SuspectsMax && TablePaths.CreatedAt(path) <= createdBy)
            {
                suspects.Add(path);
            }
        }

        // The last listing is older than the table's version, and a failed commit was at most one ahead.
        var isCatalogBehind = _listedVersionMax > TablePaths.VersionOf(table, table.MetadataLocation!) + 1;
        (_suspects, _listedVersionMax) = (suspects, versionMax);
        if (isCatalogBehind)
        {
            throw new InvalidDataException(
                $"{table.Location} has later versions than the catalog, so no files are deleted. If this cluster "
                + "runs on a copy of another's disks, pause its tables.");
        }

        _deletions = new Queue<string[]>(orphans.Chunk(DeletionsPerRun));
    }
}
