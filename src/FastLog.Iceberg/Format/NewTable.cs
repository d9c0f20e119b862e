using System.Text.Json.Nodes;

namespace FastLog.Iceberg.Format;

/// <summary>What a catalog is asked to create. It may give the fields other ids.</summary>
public sealed record NewTable(
    TableSchema Schema, TimePartitioning Partitioning, IReadOnlyDictionary<string, string> Properties)
{
    /// <summary>The request to a REST catalog, which chooses the location if none is given.</summary>
    public JsonObject ToJson(string name, string? location)
    {
        var properties = Properties.ToJsonObject();
        properties["format-version"] = $"{TableMetadata.FormatVersion}";
        return new JsonObject
        {
            ["name"] = name,
            ["location"] = location,
            ["schema"] = Schema.ToJson(),
            ["partition-spec"] = Partitioning.ToJson(),
            ["stage-create"] = false,
            ["properties"] = properties,
        }.WithoutNulls();
    }

    public TableMetadata ToMetadata(Guid uuid, string location, long nowMs) => new()
    {
        Uuid = uuid,
        Location = location.TrimEnd('/'),
        LastUpdatedMs = nowMs,
        LastColumnId = Schema.HighestFieldId,
        Schemas = [Schema],
        Schema = Schema,
        Partitioning = Partitioning,
        Partitionings = [Partitioning],
        Properties = Properties,
    };
}
