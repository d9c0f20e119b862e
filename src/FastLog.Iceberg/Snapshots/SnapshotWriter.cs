using FastLog.Iceberg.Files;
using FastLog.Iceberg.Format;
using FastLog.Records;

namespace FastLog.Iceberg.Snapshots;

/// <summary>
/// Writes the manifests and the list of a table's next snapshot, and returns the change that commits it. After a
/// conflict, the caller asks again with the table's new version.
/// </summary>
internal sealed class SnapshotWriter(ITableFiles files, TimeProvider time)
{
    /// <summary>Adds data files, or none, with further entries for the snapshot's summary.</summary>
    public async Task<TableChange> AppendAsync(
        TableMetadata table,
        IReadOnlyList<DataFile> added,
        IReadOnlyDictionary<string, string> summary,
        CancellationToken cancellation)
    {
        var draft = await SnapshotDraft.BeginAsync(files, table, time.GetUtcNow(), cancellation);
        await draft.MergeManifestsAsync(cancellation);
        await draft.AddAsync(added, cancellation);
        return await draft.FinishAsync(summary, cancellation);
    }

    /// <summary>
    /// Replaces files by one with the same rows, and keeps the writers' entries in the summary. Null if one of the
    /// files has left the table, because its rows would then appear twice.
    /// </summary>
    public async Task<TableChange?> ReplaceAsync(
        TableMetadata table, IReadOnlyList<DataFile> removed, DataFile merged, CancellationToken cancellation)
    {
        Invariant.Check(removed.Sum(file => file.RecordCount) == merged.RecordCount, "a merge keeps every row");
        var draft = await SnapshotDraft.BeginAsync(files, table, time.GetUtcNow(), cancellation);
        if (table.CurrentSnapshot is not { } parent || !await draft.TryRemoveAsync(removed, cancellation))
        {
            return null;
        }

        await draft.MergeManifestsAsync(cancellation);
        await draft.AddAsync([merged], cancellation);
        var own = parent.Summary.Where(entry => entry.Key.StartsWith(Snapshot.OwnKeyPrefix, StringComparison.Ordinal));
        return await draft.FinishAsync(own, cancellation);
    }
}
