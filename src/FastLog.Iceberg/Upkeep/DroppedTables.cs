using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Files;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.State;

namespace FastLog.Iceberg.Upkeep;

/// <summary>
/// Deletes the files of dropped tables: at once, and again when no writer that missed the drop can add any. Every
/// step may be repeated, by any number of workers.
/// </summary>
internal sealed class DroppedTables(TableLedger ledger, OwnCatalog catalog, ITableFiles files, TimeProvider time)
{
    private const int FilesPerDeletion = 500;

    public async Task DeleteAsync(LedgerState state, CancellationToken cancellation)
    {
        await ledger.DeleteAsync(state.VoidPointers, cancellation);

        // The right to write to the ledger must not become the right to delete whatever a worker can reach.
        foreach (var drop in state.Drops.Values.Where(drop => catalog.IsFolderOf(drop.Table, drop.Folder)))
        {
            var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
            if (drop.EmptiedMs is not { } emptiedMs)
            {
                await EmptyAsync(drop.Folder, cancellation);
                await ledger.PutAsync(drop with { EmptiedMs = nowMs }, cancellation);
            }
            else if (nowMs - emptiedMs >= TableUpkeep.UncommittedAgeMax.TotalMilliseconds)
            {
                await EmptyAsync(drop.Folder, cancellation);
                await ledger.DeleteAsync(drop, cancellation);
            }
        }
    }

    private async Task EmptyAsync(string folder, CancellationToken cancellation)
    {
        var own = files.ListAsync(folder, cancellation).Where(path => TablePaths.CreatedAt(path) is not null);
        await foreach (var some in own.Chunk(FilesPerDeletion))
        {
            await files.DeleteAsync(some, cancellation);
        }
    }
}
