using System.Globalization;
using System.Text.Json.Nodes;

namespace FastLog.Iceberg.Format;

/// <summary>A table's contents after one commit: a manifest list names manifests, which name data files.</summary>
public sealed record Snapshot(
    long Id,
    long? ParentId,
    long SequenceNumber,
    long TimestampMs,
    string ManifestList,
    IReadOnlyDictionary<string, string> Summary,
    int? SchemaId)
{
    /// <summary>Begins a key in the summary of every snapshot that FastLog writes.</summary>
    public const string OwnKeyPrefix = "fastlog.";

    public bool IsOwn => Summary.Keys.Any(key => key.StartsWith(OwnKeyPrefix, StringComparison.Ordinal));

    public string? Operation => Summary.GetValueOrDefault("operation");

    public long? TotalRecords => FindCount("total-records");

    public static Snapshot FromJson(JsonNode json) => new(
        json.Required<long>("snapshot-id"),
        json.Optional<long>("parent-snapshot-id"),
        json.Optional<long>("sequence-number") ?? 0,
        json.Required<long>("timestamp-ms"),
        json.Required<string>("manifest-list"),
        json.Texts("summary"),
        json.Optional<int>("schema-id"));

    /// <summary>A number in the summary. Other engines need not write any.</summary>
    public long? FindCount(string key) =>
        long.TryParse(Summary.GetValueOrDefault(key), CultureInfo.InvariantCulture, out var count) ? count : null;

    public JsonObject ToJson() => new JsonObject
    {
        ["snapshot-id"] = Id,
        ["parent-snapshot-id"] = ParentId,
        ["sequence-number"] = SequenceNumber,
        ["timestamp-ms"] = TimestampMs,
        ["manifest-list"] = ManifestList,
        ["summary"] = Summary.ToJsonObject(),
        ["schema-id"] = SchemaId,
    }.WithoutNulls();
}
