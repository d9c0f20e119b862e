using System.Text.Json.Nodes;

namespace FastLog.Iceberg.Format;

/// <summary>What a <see cref="TableChange"/> assumes about its table.</summary>
public abstract record TableRequirement
{
    /// <summary>What has happened if the requirement does not hold.</summary>
    public abstract string Conflict { get; }

    public abstract bool HoldsFor(TableMetadata table);

    public abstract JsonObject ToJson();

    public sealed record HasUuid(Guid Uuid) : TableRequirement
    {
        public override string Conflict => "The table was replaced by another of the same name.";

        public override bool HoldsFor(TableMetadata table) => table.Uuid == Uuid;

        public override JsonObject ToJson() => new() { ["type"] = "assert-table-uuid", ["uuid"] = Uuid.ToString() };
    }

    public sealed record IsAtSnapshot(long? Id) : TableRequirement
    {
        public override string Conflict => "Another snapshot was committed first.";

        public override bool HoldsFor(TableMetadata table) => table.CurrentSnapshotId == Id;

        public override JsonObject ToJson() =>
            new() { ["type"] = "assert-ref-snapshot-id", ["ref"] = TableMetadata.MainBranch, ["snapshot-id"] = Id };
    }

    public sealed record HasSchema(int Id) : TableRequirement
    {
        public override string Conflict => "Another schema was committed first.";

        public override bool HoldsFor(TableMetadata table) => table.Schema.Id == Id;

        public override JsonObject ToJson() =>
            new() { ["type"] = "assert-current-schema-id", ["current-schema-id"] = Id };
    }

    public sealed record HasLastColumnId(int Id) : TableRequirement
    {
        public override string Conflict => "Other columns were added first.";

        public override bool HoldsFor(TableMetadata table) => table.LastColumnId == Id;

        public override JsonObject ToJson() =>
            new() { ["type"] = "assert-last-assigned-field-id", ["last-assigned-field-id"] = Id };
    }
}
