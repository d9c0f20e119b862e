using System.Runtime.CompilerServices;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Files;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Snapshots;

namespace FastLog.Iceberg.Upkeep;

/// <summary>Replaces small data files by larger ones. It leaves all deleting to <see cref="OrphanSweep"/>.</summary>
internal sealed class SmallFileMerge(ICatalog catalog, ITableFiles files, TimeProvider time)
{
    private const int CommitAttemptsMax = 8;

    private readonly SnapshotReader _reader = new(files);
    private readonly SnapshotWriter _writer = new(files, time);

    // The inputs of a failed merge are left alone, so that one damaged file does not stop all merging.
    private readonly HashSet<string> _unmergeable = [];

    // Manifests never change, so a run reads only the new ones.
    private Dictionary<string, List<DataFile>> _smallFilesByManifest = [];

    /// <summary>Does one merge if any is due, and returns whether it was committed.</summary>
    public async Task<bool> RunAsync(string name, TableMetadata table, CancellationToken cancellation)
    {
        await FindSmallFilesAsync(table, cancellation);
        var small = _smallFilesByManifest.Values.SelectMany(ofManifest => ofManifest);
        var inputs = UpkeepRules.ChooseMerge(small.ExceptBy(_unmergeable, file => file.Path), time.GetUtcNow());
        if (inputs.Count == 0)
        {
            return false;
        }

        var merged = await WriteMergedAsync(table, inputs, cancellation);
        for (var attempt = 0; attempt < CommitAttemptsMax; attempt++)
        {
            // ClickHouse expects a file to have the schema of the snapshot that adds it.
            if (await catalog.LoadAsync(name, cancellation) is not { } latest
                || latest.Schema.Id != table.Schema.Id
                || await _writer.ReplaceAsync(latest, inputs, merged, cancellation) is not { } change
                || time.GetUtcNow() - TablePaths.CreatedAt(merged.Path) > TableUpkeep.UncommittedAgeMax)
            {
                break;
            }

            try
            {
                await catalog.CommitAsync(name, change, cancellation);
                return true;
            }
            catch (CommitConflictException)
            {
                // The merged file stays valid as long as its inputs are in the table.
            }
        }

        return false;
    }

    private async Task FindSmallFilesAsync(TableMetadata table, CancellationToken cancellation)
    {
        var found = new Dictionary<string, List<DataFile>>();
        foreach (var manifest in await _reader.ReadManifestsAsync(table, table.CurrentSnapshot, cancellation))
        {
            if (!_smallFilesByManifest.TryGetValue(manifest.Path, out var small))
            {
                var entries = await _reader.ReadEntriesAsync(table, manifest, cancellation);
                small = [.. entries.Select(entry => entry.File with { Columns = [] }).Where(UpkeepRules.IsSmall)];
            }

            found[manifest.Path] = small;
        }

        _smallFilesByManifest = found;
    }

    private async Task<DataFile> WriteMergedAsync(
        TableMetadata table, List<DataFile> inputs, CancellationToken cancellation)
    {
        var parquet = await MergeAsync(table.Schema, inputs, cancellation);
        var partition = inputs[0].Partition;
        var path = TablePaths.NewDataFile(table, partition, time.GetUtcNow());
        await files.WriteAsync(path, parquet.Bytes, cancellation);
        return new DataFile(path, partition, parquet.RowCount, parquet.Bytes.Length, parquet.Columns);
    }

    private async Task<ParquetFile> MergeAsync(
        TableSchema schema, List<DataFile> inputs, CancellationToken cancellation)
    {
        try
        {
            var rows = inputs.Sum(file => file.RecordCount);
            var parquet = await ParquetFile.MergeAsync(schema, ReadAsync(inputs, cancellation), cancellation);
            return parquet.RowCount == rows
                ? parquet
                : throw new InvalidDataException($"They have {parquet.RowCount} rows instead of {rows}.");
        }
        catch (Exception e) when (e is InvalidDataException or FileNotFoundException)
        {
            _unmergeable.UnionWith(inputs.Select(file => file.Path));
            throw new InvalidDataException(
                $"The {inputs.Count} files from {inputs[0].Path} on cannot be merged. {e.Message}", e);
        }
    }

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        List<DataFile> inputs, [EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (var input in inputs)
        {
            yield return await files.ReadAsync(input.Path, cancellation);
        }
    }
}
