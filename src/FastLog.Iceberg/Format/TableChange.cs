using System.Text.Json.Nodes;
using FastLog.Records;

namespace FastLog.Iceberg.Format;

/// <summary>One commit: a catalog applies all its updates if all its requirements hold, and otherwise none.</summary>
public sealed record TableChange(IReadOnlyList<TableRequirement> Requirements, IReadOnlyList<TableUpdate> Updates)
{
    public const int MetadataLogEntriesMax = 10;

    public Snapshot? AddedSnapshot => Updates.OfType<TableUpdate.AddSnapshot>().LastOrDefault()?.Snapshot;

    /// <summary>Changes nothing yet, and fails on another table of the same name.</summary>
    public static TableChange Of(TableMetadata table) => new([new TableRequirement.HasUuid(table.Uuid)], []);

    /// <summary>Makes these columns current. New fields must have ids above the table's last.</summary>
    public TableChange WithSchema(TableMetadata table, StructType root)
    {
        var requirements = Requirements
            .Append(new TableRequirement.HasSchema(table.Schema.Id))
            .Append(new TableRequirement.HasLastColumnId(table.LastColumnId));
        var guarded = this with { Requirements = [.. requirements] };
        var added = table.Schema with { Id = table.Schemas.Max(schema => schema.Id) + 1, Root = root };

        // Catalogs do not add a schema that they already have, as after a rename is undone.
        if (table.Schemas.FirstOrDefault(schema => schema == added with { Id = schema.Id }) is { } known)
        {
            return guarded.With(new TableUpdate.SetCurrentSchema(known.Id));
        }

        return guarded
            .With(new TableUpdate.AddSchema(added, Math.Max(table.LastColumnId, added.HighestFieldId)))
            .With(new TableUpdate.SetCurrentSchema(TableUpdate.SetCurrentSchema.LastAdded));
    }

    /// <summary>Makes the snapshot current, if its parent still is.</summary>
    public TableChange WithSnapshot(Snapshot snapshot, BranchRetention retention = default) =>
        new TableChange([.. Requirements, new TableRequirement.IsAtSnapshot(snapshot.ParentId)], Updates)
            .With(new TableUpdate.AddSnapshot(snapshot))
            .With(new TableUpdate.SetCurrentSnapshot(snapshot.Id, retention));

    public TableChange WithoutSnapshots(IReadOnlyList<long> ids) => With(new TableUpdate.RemoveSnapshots(ids));

    public TableChange WithProperties(IReadOnlyDictionary<string, string> properties) =>
        With(new TableUpdate.SetProperties(properties));

    public TableChange WithoutProperties(IReadOnlyList<string> keys) => With(new TableUpdate.RemoveProperties(keys));

    /// <summary>Why the change does not apply to this version of the table, or null if it does.</summary>
    public string? FindConflict(TableMetadata table) =>
        Requirements.FirstOrDefault(requirement => !requirement.HoldsFor(table))?.Conflict;

    /// <summary>The table's next version, which has no file yet.</summary>
    public TableMetadata ApplyTo(TableMetadata table, long nowMs)
    {
        Invariant.Check(FindConflict(table) is null, "a change is applied only if its requirements hold");
        var next = Updates.Aggregate(table, (version, update) => update.ApplyTo(version));
        Invariant.Check(next.CurrentSnapshot?.Id == next.CurrentSnapshotId, "a table keeps its current snapshot");
        return next with
        {
            // Readers refuse a history that goes back in time, and the writers' clocks differ.
            LastUpdatedMs = Math.Max(Math.Max(nowMs, table.LastUpdatedMs), next.CurrentSnapshot?.TimestampMs ?? 0),
            MetadataLog = table.MetadataLocation is { } path
                ? [.. table.MetadataLog.TakeLast(MetadataLogEntriesMax - 1), (table.LastUpdatedMs, path)]
                : table.MetadataLog,
            MetadataLocation = null,
        };
    }

    /// <summary>The request to a REST catalog.</summary>
    public JsonObject ToJson() => new()
    {
        ["requirements"] = Requirements.ToJsonArray(requirement => requirement.ToJson()),
        ["updates"] = Updates.ToJsonArray(update => update.ToJson()),
    };

    private TableChange With(TableUpdate update) => this with { Updates = [.. Updates, update] };
}
