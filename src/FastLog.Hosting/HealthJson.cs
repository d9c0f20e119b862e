using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using FastLog.Cluster.Health;

namespace FastLog.Hosting;

/// <summary>The documents that <c>/health</c> answers with.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    GenerationMode = JsonSourceGenerationMode.Metadata,
    Converters = [typeof(CamelCase<HealthStatus>)])]
[JsonSerializable(typeof(HealthReport))]
[JsonSerializable(typeof(HealthSummary))]
internal sealed partial class HealthJson : JsonSerializerContext
{
    private static readonly Lazy<HealthJson> Readable =
        new(() => new(new(Default!.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }));

    public static string Of(HealthReport report) => JsonSerializer.Serialize(report, Readable.Value.HealthReport);

    public static string SummaryOf(HealthReport report) =>
        JsonSerializer.Serialize(new(report.Status, report.Ready), Readable.Value.HealthSummary);

    private sealed class CamelCase<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.CamelCase)
        where T : struct, Enum;
}

/// <summary>What everybody may read of a node's health.</summary>
internal sealed record HealthSummary(HealthStatus Status, bool Ready);
