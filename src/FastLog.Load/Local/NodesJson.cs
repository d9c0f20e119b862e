using System.Text.Json.Serialization;

namespace FastLog.Load.Local;

/// <summary>The lines that <c>fastlog bench local</c> exchanges with the process that owns its nodes.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(StartedNodes))]
[JsonSerializable(typeof(DiskQuestion))]
[JsonSerializable(typeof(DiskLatency))]
public sealed partial class NodesJson : JsonSerializerContext;

/// <summary>Asks the nodes' process to write to their disk at this rate. It answers with a <see cref="DiskLatency"/>.
/// </summary>
public sealed record DiskQuestion(double MegabytesPerSecond, int TimeMs);
