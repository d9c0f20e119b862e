using System.Text.Json;
using System.Text.Json.Serialization;

namespace FastLog.WebConsole.Browsing;

/// <summary>The last line of a download that lacks records.</summary>
internal sealed record ExportNote(string Error);

/// <summary>The lines of a search, a tail and a download.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ExportNote))]
[JsonSerializable(typeof(ScanStep))]
internal sealed partial class RecordJson : JsonSerializerContext;
