using System.Text.Json.Nodes;

namespace FastLog.Iceberg.Format;

/// <summary>A Parquet file with rows of one time partition. Its JSON is FastLog's own, for the outbox.</summary>
internal sealed record DataFile(
    string Path, int Partition, long RecordCount, long SizeBytes, IReadOnlyList<ColumnMetrics> Columns)
{
    public static DataFile FromJson(JsonNode json) => new(
        json.Required<string>("path"),
        json.Required<int>("partition"),
        json.Required<long>("records"),
        json.Required<long>("bytes"),
        Array.ConvertAll(json.Items("columns"), ColumnMetrics.FromJson));

    public JsonObject ToJson() => new()
    {
        ["path"] = Path,
        ["partition"] = Partition,
        ["records"] = RecordCount,
        ["bytes"] = SizeBytes,
        ["columns"] = Columns.ToJsonArray(column => column.ToJson()),
    };
}
