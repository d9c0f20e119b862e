using System.Text.Json.Nodes;

namespace FastLog.Iceberg.Format;

/// <summary>One step of a <see cref="TableChange"/>: applied by the built-in catalog, sent to any other.</summary>
public abstract record TableUpdate
{
    public abstract TableMetadata ApplyTo(TableMetadata table);

    public abstract JsonObject ToJson();

    public sealed record AddSchema(TableSchema Schema, int LastColumnId) : TableUpdate
    {
        public override TableMetadata ApplyTo(TableMetadata table) => table with
        {
            Schemas = [.. table.Schemas, Schema with { Id = table.Schemas.Max(schema => schema.Id) + 1 }],
            LastColumnId = LastColumnId,
        };

        public override JsonObject ToJson() =>
            new() { ["action"] = "add-schema", ["schema"] = Schema.ToJson(), ["last-column-id"] = LastColumnId };
    }

    public sealed record SetCurrentSchema(int Id) : TableUpdate
    {
        /// <summary>The schema that this change adds, whichever id the catalog gives it.</summary>
        public const int LastAdded = -1;

        public override TableMetadata ApplyTo(TableMetadata table) =>
            table with { Schema = table.Schemas.Last(schema => Id == LastAdded || schema.Id == Id) };

        public override JsonObject ToJson() => new() { ["action"] = "set-current-schema", ["schema-id"] = Id };
    }

    public sealed record AddSnapshot(Snapshot Snapshot) : TableUpdate
    {
        public override TableMetadata ApplyTo(TableMetadata table) =>
            table with { Snapshots = [.. table.Snapshots, Snapshot], LastSequenceNumber = Snapshot.SequenceNumber };

        public override JsonObject ToJson() => new() { ["action"] = "add-snapshot", ["snapshot"] = Snapshot.ToJson() };
    }

    public sealed record SetCurrentSnapshot(long Id, BranchRetention Retention) : TableUpdate
    {
        public override TableMetadata ApplyTo(TableMetadata table) => table with { CurrentSnapshotId = Id };

        public override JsonObject ToJson() => new JsonObject
        {
            ["action"] = "set-snapshot-ref",
            ["ref-name"] = TableMetadata.MainBranch,
            ["type"] = "branch",
            ["snapshot-id"] = Id,
            ["min-snapshots-to-keep"] = Retention.SnapshotsMin,
            ["max-snapshot-age-ms"] = Retention.SnapshotAgeMsMax,
        }.WithoutNulls();
    }

    public sealed record RemoveSnapshots(IReadOnlyList<long> Ids) : TableUpdate
    {
        public override TableMetadata ApplyTo(TableMetadata table) =>
            table with { Snapshots = [.. table.Snapshots.ExceptBy(Ids, snapshot => snapshot.Id)] };

        public override JsonObject ToJson() =>
            throw new InvalidOperationException("Only a table's owner removes snapshots from a REST catalog.");
    }

    public sealed record SetProperties(IReadOnlyDictionary<string, string> Properties) : TableUpdate
    {
        public override TableMetadata ApplyTo(TableMetadata table) =>
            table with { Properties = Properties.UnionBy(table.Properties, property => property.Key).ToDictionary() };

        public override JsonObject ToJson() =>
            new() { ["action"] = "set-properties", ["updates"] = Properties.ToJsonObject() };
    }

    public sealed record RemoveProperties(IReadOnlyList<string> Keys) : TableUpdate
    {
        public override TableMetadata ApplyTo(TableMetadata table) =>
            table with { Properties = table.Properties.ExceptBy(Keys, property => property.Key).ToDictionary() };

        public override JsonObject ToJson() =>
            new() { ["action"] = "remove-properties", ["removals"] = Keys.ToJsonArray(key => key) };
    }
}
