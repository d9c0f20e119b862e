using FastLog.Iceberg.Format;
using FastLog.Iceberg.Snapshots;

namespace FastLog.Iceberg.Tests;

internal static class DataFiles
{
    /// <summary>All data files of the current snapshot.</summary>
    public static async Task<List<DataFile>> ReadDataFilesAsync(
        this SnapshotReader reader, TableMetadata table, CancellationToken cancellation)
    {
        var found = new List<DataFile>();
        var manifests = await reader.ReadManifestsAsync(table, table.CurrentSnapshot, cancellation);
        foreach (var manifest in manifests.Where(manifest => !manifest.HoldsDeletes))
        {
            var entries = await reader.ReadEntriesAsync(table, manifest, cancellation);
            found.AddRange(entries.Select(entry => entry.File));
        }

        return found;
    }
}
