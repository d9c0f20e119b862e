using FastLog.Iceberg.Files;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Snapshots;

/// <summary>
/// Reads what a snapshot consists of. An Avro file that lacks its last blocks looks complete, and the next commit
/// would make that loss permanent. So FastLog's own files are checked against the counts stored with their names.
/// </summary>
internal sealed class SnapshotReader(ITableFiles files)
{
    /// <summary>The manifests of a snapshot, or none for null.</summary>
    public async Task<List<Manifest>> ReadManifestsAsync(
        TableMetadata table, Snapshot? snapshot, CancellationToken cancellation)
    {
        if (snapshot is null)
        {
            return [];
        }

        var manifests = await ReadAsync(snapshot.ManifestList, ManifestListFile.Read, cancellation);
        CheckRows(table, snapshot.ManifestList, SnapshotSummary.RowsOf(manifests), snapshot.TotalRecords);
        return manifests;
    }

    /// <summary>The live entries of a manifest of data files.</summary>
    public async Task<List<ManifestEntry>> ReadEntriesAsync(
        TableMetadata table, Manifest manifest, CancellationToken cancellation)
    {
        var spec = table.Partitionings.FirstOrDefault(known => known.SpecId == manifest.SpecId)
            ?? throw new InvalidDataException($"{manifest.Path} has the unknown partition spec {manifest.SpecId}.");
        var entries = await ReadAsync(manifest.Path, bytes => ManifestFile.Read(bytes, manifest, spec), cancellation);
        entries.RemoveAll(entry => !entry.IsLive);
        CheckRows(table, manifest.Path, entries.Sum(entry => entry.File.RecordCount), manifest.LiveRows);
        return entries;
    }

    private static void CheckRows(TableMetadata table, string path, long found, long? written)
    {
        if (written is not null && found != written && TablePaths.OwnId(table, path) is not null)
        {
            throw new InvalidDataException($"{path} is damaged: it accounts for {found} rows instead of {written}.");
        }
    }

    private async Task<T> ReadAsync<T>(string path, Func<ReadOnlyMemory<byte>, T> parse, CancellationToken cancellation)
    {
        var bytes = await files.ReadAsync(path, cancellation);
        try
        {
            return parse(bytes);
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException($"{path} cannot be read. {e.Message}", e);
        }
    }
}
