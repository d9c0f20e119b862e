using System.Buffers.Text;
using System.Text.Json.Nodes;

namespace FastLog.Iceberg.Format;

/// <summary>
/// What engines know of a file's column without opening the file. The count of values includes nulls and NaNs. The
/// bounds exclude both, and have Iceberg's binary form of a single value.
/// </summary>
internal sealed record ColumnMetrics(
    int FieldId,
    long SizeBytes,
    long ValueCount,
    long NullCount,
    long? NanCount,
    byte[]? LowerBound,
    byte[]? UpperBound)
{
    public static ColumnMetrics FromJson(JsonNode json) => new(
        json.Required<int>("id"),
        json.Required<long>("bytes"),
        json.Required<long>("values"),
        json.Required<long>("nulls"),
        json.Optional<long>("nans"),
        ReadBound(json, "lower"),
        ReadBound(json, "upper"));

    public JsonObject ToJson() => new JsonObject
    {
        ["id"] = FieldId,
        ["bytes"] = SizeBytes,
        ["values"] = ValueCount,
        ["nulls"] = NullCount,
        ["nans"] = NanCount,
        ["lower"] = LowerBound is null ? null : Convert.ToBase64String(LowerBound),
        ["upper"] = UpperBound is null ? null : Convert.ToBase64String(UpperBound),
    }.WithoutNulls();

    private static byte[]? ReadBound(JsonNode json, string name) => json.OptionalText(name) switch
    {
        null => null,
        var text when Base64.IsValid(text) => Convert.FromBase64String(text),
        _ => throw JsonMembers.Invalid(name),
    };
}
