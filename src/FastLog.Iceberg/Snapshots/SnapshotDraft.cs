using FastLog.Iceberg.Files;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Snapshots;

/// <summary>A snapshot that is being written. It begins with the manifests of the table's current one.</summary>
internal sealed class SnapshotDraft(
    ITableFiles files, TableMetadata table, DateTimeOffset now, List<Manifest> inherited)
{
    private readonly SnapshotReader _reader = new(files);
    private readonly long _id = Random.Shared.NextInt64(1, long.MaxValue);
    private readonly List<Manifest> _written = [];
    private readonly List<DataFile> _added = [];
    private readonly List<DataFile> _removed = [];

    private long SequenceNumber => table.LastSequenceNumber + 1;

    public static async Task<SnapshotDraft> BeginAsync(
        ITableFiles files, TableMetadata table, DateTimeOffset now, CancellationToken cancellation)
    {
        var inherited = await new SnapshotReader(files).ReadManifestsAsync(table, table.CurrentSnapshot, cancellation);
        inherited.RemoveAll(manifest => manifest.LiveFiles == 0 && TablePaths.OwnId(table, manifest.Path) is not null);
        return new SnapshotDraft(files, table, now, inherited);
    }

    public async Task AddAsync(IReadOnlyList<DataFile> added, CancellationToken cancellation)
    {
        if (added.Count > 0)
        {
            _added.AddRange(added);
            var entries = added.Select(
                file => new ManifestEntry(EntryStatus.Added, _id, SequenceNumber, SequenceNumber, file));
            await WriteManifestAsync(table.Schema, [.. entries], cancellation);
        }
    }

    /// <summary>False unless all of the files were found.</summary>
    public async Task<bool> TryRemoveAsync(IReadOnlyList<DataFile> removed, CancellationToken cancellation)
    {
        _removed.AddRange(removed);
        var wanted = removed.Select(file => file.Path).ToHashSet();
        foreach (var manifest in inherited.FindAll(manifest => removed.Any(file => manifest.MayHold(file.Partition))))
        {
            if (wanted.Count == 0 || TablePaths.SchemaOf(table, manifest.Path) is not { } schema)
            {
                continue;
            }

            var entries = (await ReadExistingAsync(manifest, cancellation)).ConvertAll(DeleteIfWanted);
            if (entries.Exists(entry => !entry.IsLive))
            {
                inherited.Remove(manifest);
                await WriteManifestAsync(schema, entries, cancellation);
            }
        }

        return wanted.Count == 0;

        ManifestEntry DeleteIfWanted(ManifestEntry entry) =>
            wanted.Remove(entry.File.Path) ? entry with { Status = EntryStatus.Deleted, SnapshotId = _id } : entry;
    }

    /// <summary>One merge is enough to keep up, since a commit adds only one manifest.</summary>
    public async Task MergeManifestsAsync(CancellationToken cancellation)
    {
        if (ManifestMerging.Choose(table, inherited) is not { } merge)
        {
            return;
        }

        var entries = new List<ManifestEntry>();
        foreach (var manifest in merge.Manifests)
        {
            entries.AddRange(await ReadExistingAsync(manifest, cancellation));
            inherited.Remove(manifest);
        }

        await WriteManifestAsync(merge.Schema, entries, cancellation);
    }

    public async Task<TableChange> FinishAsync(
        IEnumerable<KeyValuePair<string, string>> summary, CancellationToken cancellation)
    {
        List<Manifest> manifests = [.. inherited, .. _written];
        var parent = table.CurrentSnapshot;
        var counts = SnapshotSummary.Of(parent, manifests, _added, _removed);
        var snapshot = new Snapshot(
            _id,
            parent?.Id,
            SequenceNumber,
            // Catalogs refuse a history that goes back in time, and the writers' clocks differ.
            Math.Max(now.ToUnixTimeMilliseconds(), Math.Max(table.LastUpdatedMs, parent?.TimestampMs ?? 0)),
            TablePaths.NewManifestList(table, _id, now),
            counts.UnionBy(summary, entry => entry.Key).ToDictionary(),
            table.Schema.Id);
        await files.WriteAsync(snapshot.ManifestList, ManifestListFile.Write(snapshot, manifests), cancellation);
        return TableChange.Of(table).WithSnapshot(snapshot, table.Retention);
    }

    private static (long Files, long Rows) Count(IEnumerable<ManifestEntry> entries, EntryStatus status)
    {
        var rows = entries.Where(entry => entry.Status == status).Select(entry => entry.File.RecordCount).ToList();
        return (rows.Count, rows.Sum());
    }

    private async Task<List<ManifestEntry>> ReadExistingAsync(Manifest manifest, CancellationToken cancellation)
    {
        var entries = await _reader.ReadEntriesAsync(table, manifest, cancellation);
        return entries.ConvertAll(entry => entry with { Status = EntryStatus.Existing });
    }

    private async Task WriteManifestAsync(
        TableSchema schema, List<ManifestEntry> entries, CancellationToken cancellation)
    {
        var bytes = ManifestFile.Write(schema, table.Partitioning, entries);
        var partitions = entries.ConvertAll(entry => entry.File.Partition);
        var manifest = new Manifest
        {
            Path = TablePaths.NewManifest(table, schema, now),
            SizeBytes = bytes.Length,
            SpecId = table.Partitioning.SpecId,
            SequenceNumber = SequenceNumber,
            SequenceNumberMin = entries.Min(entry => entry.IsLive ? entry.SequenceNumber : SequenceNumber),
            SnapshotId = _id,
            Added = Count(entries, EntryStatus.Added),
            Existing = Count(entries, EntryStatus.Existing),
            Deleted = Count(entries, EntryStatus.Deleted),
            Partitions =
                table.Partitioning.HasField ? [PartitionBounds.Between(partitions.Min(), partitions.Max())] : [],
        };
        await files.WriteAsync(manifest.Path, bytes, cancellation);
        _written.Add(manifest);
    }
}
