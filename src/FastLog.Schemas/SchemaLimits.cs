namespace FastLog.Schemas;

/// <summary>The bounds that keep a schema or a record from taking all stack, memory or time.</summary>
public static class SchemaLimits
{
    /// <summary>The length of one schema.</summary>
    public const int TextCharsMax = 1 << 20;

    /// <summary>The length of a schema and all that it refers to.</summary>
    public const int TotalCharsMax = 8 << 20;

    /// <summary>How deep types, the values of a record, and references may nest.</summary>
    public const int NestingMax = 100;

    /// <summary>How many schemas one schema may refer to, directly or not.</summary>
    public const int ReferencesMax = 1000;

    /// <summary>The statements of a Protobuf file, or the subschemas of a JSON Schema.</summary>
    public const int PartsMax = 20_000;

    /// <summary>The length of a type's full name.</summary>
    public const int NameCharsMax = 1000;

    /// <summary>How many incompatibilities one comparison reports.</summary>
    public const int IncompatibilitiesMax = 100;

    /// <summary>The size of a record after it is converted to or from JSON.</summary>
    public const int ConvertedSizeMax = 64 << 20;

    /// <summary>A few bytes can stand for endless nulls or defaults, so a small record may not grow that far.</summary>
    internal static int ConvertedSizeOf(int size) => (int)Math.Min(ConvertedSizeMax, (2 << 20) + (1000L * size));

    internal static void CheckDepth(int depth, string what)
    {
        if (depth > NestingMax)
        {
            throw new SchemaTooLargeException($"{what} is nested more than {NestingMax} levels deep");
        }
    }

    internal static void CheckConverted(long size, int sizeMax)
    {
        if (size > sizeMax)
        {
            throw new SchemaTooLargeException($"the record would grow to more than {sizeMax} bytes");
        }
    }

    internal static string CheckName(string name) => name.Length <= NameCharsMax
        ? name
        : throw new SchemaTooLargeException($"the name {name[..40]}... has more than {NameCharsMax} characters");
}
