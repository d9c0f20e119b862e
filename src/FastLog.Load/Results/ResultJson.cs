using System.Text.Json;
using System.Text.Json.Serialization;

namespace FastLog.Load.Results;

/// <summary>How results are written for machines: camelCase names, enums by name.</summary>
internal static class ResultJson
{
    private static readonly JsonSerializerOptions OneLine = new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    private static readonly JsonSerializerOptions Indented = new(OneLine) { WriteIndented = true };

    private static readonly JsonSerializerOptions Strict = new(OneLine)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        NumberHandling = JsonNumberHandling.Strict,
    };

    /// <summary>Writes a result, or a report of several.</summary>
    public static string Write<T>(T value, bool isIndented) =>
        JsonSerializer.Serialize(value, isIndented ? Indented : OneLine);

    /// <summary>Reads what <c>--json</c> printed.</summary>
    /// <exception cref="JsonException">It is something else.</exception>
    public static LoadResult ReadResult(string json) =>
        JsonSerializer.Deserialize<LoadResult>(json, OneLine) ?? throw new JsonException("the result is null");

    /// <summary>Reads a file that a user names, and refuses a null wherever a result has none.</summary>
    /// <exception cref="JsonException">It is not a result.</exception>
    internal static LoadResult ReadStrictly(Stream json) =>
        JsonSerializer.Deserialize<LoadResult>(json, Strict) is { } result
        && !result.Timeline.Concat<object?>(result.Search?.Steps ?? []).Concat(result.Conditions?.Generators ?? [])
            .Contains(null)
            ? result
            : throw new JsonException("it has null in place of an object");
}
