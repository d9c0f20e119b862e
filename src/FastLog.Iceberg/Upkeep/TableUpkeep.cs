using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Files;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Upkeep;

/// <summary>
/// Keeps one table of the built-in catalog quick to open, which no other engine can do there. An instance serves one
/// caller at a time and should live long, because it deletes only what it has found unused twice. Instances in several
/// processes waste work, but do no harm.
/// </summary>
internal sealed class TableUpkeep(ICatalog catalog, ITableFiles files, long? snapshotRetentionMs, TimeProvider time)
{
    /// <summary>Nobody may commit an older file, or put it into an outbox: a sweep could be deleting it.</summary>
    public static readonly TimeSpan UncommittedAgeMax = TimeSpan.FromHours(1);

    private readonly OrphanSweep _sweep = new(files, time);
    private readonly VersionSweep _versions = new(files, time);
    private readonly SmallFileMerge _merge = new(catalog, files, time);

    /// <summary>Whether snapshots have ever expired before their time, because they took too much room.</summary>
    public bool HasExpiredEarly { get; private set; }

    /// <summary>Does a bounded amount of work, and returns whether more may be waiting.</summary>
    /// <param name="name">The table.</param>
    /// <param name="pendingFiles">The files that an outbox held for this table just before the call.</param>
    /// <param name="cancellation">May stop the work at any point.</param>
    public async Task<bool> RunAsync(
        string name, IReadOnlyCollection<string> pendingFiles, CancellationToken cancellation)
    {
        if (await catalog.LoadAsync(name, cancellation) is not { } table)
        {
            return false;
        }

        await ExpireSnapshotsAsync(name, table, cancellation);
        var hasOrphansLeft = await _sweep.RunAsync(table, pendingFiles, cancellation);
        await _versions.RunAsync(table, cancellation);
        return await _merge.RunAsync(name, table, cancellation) || hasOrphansLeft;
    }

    private async Task ExpireSnapshotsAsync(string name, TableMetadata table, CancellationToken cancellation)
    {
        var ancestry = table.Ancestry.ToList();
        var retained =
            UpkeepRules.CountRetained(ancestry, snapshotRetentionMs, time.GetUtcNow().ToUnixTimeMilliseconds());
        var kept = Math.Min(retained, UpkeepRules.CountFitting(ancestry));
        HasExpiredEarly |= kept < retained;
        if (ancestry.Skip(kept).Select(snapshot => snapshot.Id).ToList() is not [_, ..] expired)
        {
            return;
        }

        try
        {
            await catalog.CommitAsync(name, TableChange.Of(table).WithoutSnapshots(expired), cancellation);
        }
        catch (CommitConflictException)
        {
            // The next run chooses these snapshots again.
        }
    }
}
