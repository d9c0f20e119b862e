namespace FastLog.Schemas;

/// <summary>The language of a schema.</summary>
public enum SchemaType
{
    /// <summary>Apache Avro.</summary>
    Avro,

    /// <summary>Protocol Buffers.</summary>
    Protobuf,

    /// <summary>JSON Schema.</summary>
    Json,
}

/// <summary>The names of schema types in a registry's API.</summary>
public static class SchemaTypes
{
    private static readonly string[] Names = ["AVRO", "PROTOBUF", "JSON"];

    /// <summary>AVRO, PROTOBUF or JSON.</summary>
    public static string Name(this SchemaType type) => Names[(int)type];

    /// <summary>Reads a name in any case. No name means Avro.</summary>
    public static bool TryParse(string? name, out SchemaType type)
    {
        var index = string.IsNullOrEmpty(name) ? 0 : Array.IndexOf(Names, name.ToUpperInvariant());
        type = (SchemaType)Math.Max(index, 0);
        return index >= 0;
    }
}
