namespace FastLog.Schemas.Rest;

/// <summary>One version of a subject, with its schema and that schema's id.</summary>
public sealed record RegisteredSchema(string Subject, int Version, int Id, SchemaSource Source)
{
    /// <summary>The tags and properties of its data contract, as JSON.</summary>
    public string? Metadata { get; init; }

    /// <summary>The rules of its data contract, as JSON.</summary>
    public string? RuleSet { get; init; }
}

/// <summary>One version of a subject.</summary>
public sealed record SubjectVersion(string Subject, int Version);

/// <summary>Whether a schema may become a subject's next version, and if not, why.</summary>
public sealed record CompatibilityResult(bool IsCompatible, IReadOnlyList<string> Messages);

/// <summary>A key or a value as JSON.</summary>
/// <param name="SchemaId">The id of its schema, or null if a header names the schema by its GUID.</param>
/// <param name="Type">The language of its schema.</param>
/// <param name="Name">The name of its schema, if that has one.</param>
/// <param name="Json">The JSON, on one line.</param>
public sealed record DecodedRecord(int? SchemaId, SchemaType Type, string? Name, string Json);

/// <summary>A key or a value, split into its schema and what the schema describes.</summary>
/// <param name="SchemaId">The id of its schema, or null if a header names the schema by its GUID.</param>
/// <param name="Schema">Its schema.</param>
/// <param name="Body">The rest. For Protobuf, it starts with the message indexes.</param>
public readonly record struct RecordBody(int? SchemaId, ParsedSchema Schema, ReadOnlyMemory<byte> Body);
