using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Snapshots;

/// <summary>A new snapshot's summary. Engines count rows by its totals, so each is exact or left out.</summary>
internal static class SnapshotSummary
{
    public static long RowsOf(IEnumerable<Manifest> manifests) =>
        manifests.Where(manifest => !manifest.HoldsDeletes).Sum(manifest => manifest.LiveRows);

    public static Dictionary<string, string> Of(
        Snapshot? parent,
        IReadOnlyList<Manifest> manifests,
        IReadOnlyList<DataFile> added,
        IReadOnlyList<DataFile> removed)
    {
        var addedBytes = added.Sum(file => file.SizeBytes);
        var removedBytes = removed.Sum(file => file.SizeBytes);
        var summary = new Dictionary<string, string> { ["operation"] = removed.Count > 0 ? "replace" : "append" };
        Put("added-data-files", added.Count);
        Put("added-records", added.Sum(file => file.RecordCount));
        Put("added-files-size", addedBytes);
        if (removed.Count > 0)
        {
            Put("deleted-data-files", removed.Count);
            Put("deleted-records", removed.Sum(file => file.RecordCount));
            Put("removed-files-size", removedBytes);
        }

        Put("changed-partition-count", added.Concat(removed).DistinctBy(file => file.Partition).Count());
        Put("total-records", RowsOf(manifests));
        Put("total-data-files", manifests.Sum(manifest => manifest.HoldsDeletes ? 0 : manifest.LiveFiles));
        Put("total-delete-files", manifests.Sum(manifest => manifest.HoldsDeletes ? manifest.LiveFiles : 0));
        Inherit("total-files-size", addedBytes - removedBytes);
        Inherit("total-position-deletes", 0);
        Inherit("total-equality-deletes", 0);
        return summary;

        void Put(string key, long count) => summary[key] = $"{count}";

        void Inherit(string key, long change)
        {
            if ((parent is null ? 0 : parent.FindCount(key)) is { } before)
            {
                Put(key, before + change);
            }
        }
    }
}
