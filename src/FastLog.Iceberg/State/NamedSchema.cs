using FastLog.Schemas;

namespace FastLog.Iceberg.State;

/// <summary>The schema of keys or values that have no schema id: a subject's, or the text of a file.</summary>
public sealed record NamedSchema(SchemaType Type)
{
    public string? Subject { get; init; }

    /// <summary>Null to follow the subject's latest.</summary>
    public int? Version { get; init; }

    /// <summary>Only shown. Writers use <see cref="Text"/>.</summary>
    public string? FileName { get; init; }

    public string? Text { get; init; }

    /// <summary>Of a Protobuf schema; null for its first.</summary>
    public string? Message { get; init; }

    public override string ToString() => (Message is null ? "" : $"message {Message} of ")
        + (Subject is null ? $"file {FileName}" : $"subject {Subject}") + (Version is null ? "" : $"@{Version}");
}
