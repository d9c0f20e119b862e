using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Snapshots;

/// <summary>
/// Which manifests a commit merges. They are of similar size, so an entry is rewritten only a few times. They are
/// FastLog's own, because those of other engines may have fields that would be lost. And they have one schema, because
/// ClickHouse reads a file by its manifest's schema once the snapshot that added it has expired.
/// </summary>
internal static class ManifestMerging
{
    public const int SimilarManifestsMin = 8;

    // A merge holds all entries in memory, at about 150 bytes for each of their columns.
    private const int ColumnMetricsMax = 100_000;

    public static (TableSchema Schema, List<Manifest> Manifests)? Choose(
        TableMetadata table, IEnumerable<Manifest> manifests)
    {
        foreach (var ofSchema in manifests.GroupBy(manifest => TablePaths.SchemaOf(table, manifest.Path)?.Id))
        {
            if (table.Schemas.FirstOrDefault(known => known.Id == ofSchema.Key) is not { } schema)
            {
                continue;
            }

            var filesMax = ColumnMetricsMax / schema.AllFields.Count();
            var similar = ofSchema
                .Where(manifest => manifest.LiveFiles <= filesMax / 2)
                .GroupBy(manifest => (int)Math.Log(manifest.LiveFiles, SimilarManifestsMin))
                .FirstOrDefault(tier => tier.Count() >= SimilarManifestsMin);
            if (similar is not null)
            {
                var files = 0L;
                return (schema, similar.TakeWhile(manifest => (files += manifest.LiveFiles) <= filesMax).ToList());
            }
        }

        return null;
    }
}
