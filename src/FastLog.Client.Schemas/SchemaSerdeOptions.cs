namespace FastLog.Client.Schemas;

/// <summary>Which subject holds the schema of a record.</summary>
public enum SubjectNameStrategy
{
    /// <summary>TOPIC-key or TOPIC-value.</summary>
    Topic,

    /// <summary>The full name of the record's type.</summary>
    Record,

    /// <summary>The topic, a dash, and the full name of the record's type.</summary>
    TopicRecord,
}

/// <summary>How a serializer finds the id of its schema.</summary>
public sealed record SchemaSerdeOptions
{
    /// <summary>Whether to register a schema that the subject lacks (auto.register.schemas).</summary>
    public bool AutoRegisterSchemas { get; init; } = true;

    /// <summary>
    /// Whether to write in the version that is the subject's latest at the first record, and register nothing
    /// (use.latest.version). Fields are matched by name; a record that does not fit that version is refused.
    /// </summary>
    public bool UseLatestVersion { get; init; }

    /// <summary>Whether the registry normalizes the schema first (normalize.schemas).</summary>
    public bool NormalizeSchemas { get; init; }

    /// <summary>
    /// Whether to drop the length that earlier releases wrote before the value of the Avro schema "bytes". Set it only
    /// to read their records: a newer value that happens to start with its own length loses that start.
    /// </summary>
    public bool DropAvroBytesLength { get; init; }

    /// <summary>Which subject to use (subject.name.strategy).</summary>
    public SubjectNameStrategy SubjectNameStrategy { get; init; }
}
