namespace FastLog.Schemas;

/// <summary>Another schema that a schema uses.</summary>
/// <param name="Name">Avro's full type name, Protobuf's import path, or JSON Schema's <c>$ref</c>.</param>
/// <param name="Subject">The subject that holds the other schema.</param>
/// <param name="Version">Its version in that subject.</param>
public sealed record SchemaReference(string Name, string Subject, int Version);

/// <summary>A schema as it is sent and stored.</summary>
/// <param name="Type">Its language.</param>
/// <param name="Text">Its text. For Protobuf, this may be a FileDescriptorProto in base64.</param>
/// <param name="References">The schemas that it uses.</param>
public sealed record SchemaSource(SchemaType Type, string Text, IReadOnlyList<SchemaReference> References)
{
    /// <summary>A schema that uses no other.</summary>
    public SchemaSource(SchemaType type, string text)
        : this(type, text, [])
    {
    }

    /// <summary>Compares the references too, one by one.</summary>
    public bool Equals(SchemaSource? other) =>
        other is not null && Type == other.Type && Text == other.Text && References.SequenceEqual(other.References);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Type, Text, References.Count);
}
