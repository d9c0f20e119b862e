using System.Text.Json;
using System.Text.Json.Serialization;

namespace FastLog.LoadGen.Reports;

/// <summary>Writes the harness's reports as <c>fastlog bench</c> writes its results. The harness is never compiled to
/// a native program, so it may use reflection.</summary>
internal static class ReportJson
{
    private static readonly JsonSerializerOptions OneLine = new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    private static readonly JsonSerializerOptions Indented = new(OneLine) { WriteIndented = true };

    public static string Write<T>(T value, bool isIndented) =>
        JsonSerializer.Serialize(value, isIndented ? Indented : OneLine);
}
