using System.Text.Json;
using System.Text.Json.Serialization;
using FastLog.Load.Loads;
using FastLog.Load.Local;
using FastLog.Records;

namespace FastLog.Load.Results;

/// <summary>How results are written for machines: camelCase names, enums by name.</summary>
internal static partial class ResultJson
{
    private static readonly Types Indented = new(new(Types.Default.Options) { WriteIndented = true });

    private static readonly Types Strict = new(new(Types.Default.Options)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        NumberHandling = JsonNumberHandling.Strict,
    });

    /// <summary>Writes a result.</summary>
    public static string Write(LoadResult result, bool isIndented) =>
        JsonSerializer.Serialize(result, (isIndented ? Indented : Types.Default).LoadResult);

    /// <summary>Reads what <c>--json</c> printed.</summary>
    /// <exception cref="JsonException">It is something else.</exception>
    public static LoadResult ReadResult(string json) =>
        JsonSerializer.Deserialize(json, Types.Default.LoadResult) ?? throw new JsonException("the result is null");

    /// <summary>Reads a file that a user names, and refuses a null wherever a result has none.</summary>
    /// <remarks>In two steps, because the serializer lets those nulls through while it reads a stream.</remarks>
    /// <exception cref="JsonException">It is not a result.</exception>
    internal static LoadResult ReadStrictly(Stream json) =>
        JsonSerializer.Deserialize(json, Strict.JsonElement).Deserialize(Strict.LoadResult) is { } result
        && !result.Timeline.Concat<object?>(result.Search?.Steps ?? []).Concat(result.Conditions?.Generators ?? [])
            .Contains(null)
            ? result
            : throw new JsonException("it has null in place of an object");

    [JsonSourceGenerationOptions(
        JsonSerializerDefaults.Web,
        GenerationMode = JsonSourceGenerationMode.Metadata,
        Converters =
        [
            typeof(CamelCase<CompressionType>), typeof(CamelCase<LimitKind>), typeof(CamelCase<LoadKind>),
            typeof(CamelCase<Spread>),
        ])]
    [JsonSerializable(typeof(JsonElement))]
    [JsonSerializable(typeof(LoadResult))]
    private sealed partial class Types : JsonSerializerContext;

    private sealed class CamelCase<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.CamelCase)
        where T : struct, Enum;
}
