using System.Text.Json.Serialization;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.State;

/// <summary>What becomes of a record's value, or of its key.</summary>
public enum ValueMode
{
    /// <summary>One binary column.</summary>
    Bytes,

    /// <summary>Typed columns, from the schema that the record names.</summary>
    Schema,

    /// <summary>One string column.</summary>
    Text,

    /// <summary>Typed columns, inferred from plain JSON.</summary>
    Json,
}

/// <summary>A request to write a topic as a table. Only a worker's settings say where that table lies.</summary>
public sealed record TableDefinition(string Name, string Topic)
{
    public const string RejectedSuffix = "_rejected";

    private const int NameLengthMax = 200;

    public ValueMode Values { get; init; } = ValueMode.Bytes;

    public ValueMode Keys { get; init; } = ValueMode.Bytes;

    public NamedSchema? ValueSchema { get; init; }

    public NamedSchema? KeySchema { get; init; }

    public TimeGrain Partitioning { get; init; } = TimeGrain.Day;

    public int CommitIntervalMs { get; init; } = 60_000;

    public bool IsPaused { get; init; }

    public long CreatedMs { get; init; }

    /// <summary>The table of the records that do not fit.</summary>
    [JsonIgnore]
    public string RejectedName => Name + RejectedSuffix;

    /// <summary>The consumer group in which workers share the partitions.</summary>
    [JsonIgnore]
    public string GroupId => $"fastlog-table-{Name}";

    /// <summary>The default name of a topic's table. Some catalogs take no capitals, dots or hyphens.</summary>
    public static string NameFor(string topic) =>
        string.Concat(topic.Select(char.ToLowerInvariant).Select(c => IsNameCharacter(c) ? c : '_'));

    /// <summary>Null when a table may have this name.</summary>
    public static string? WhyNotName(string name) =>
        name.Length is 0 or > NameLengthMax || !name.All(IsNameCharacter)
            ? $"a table's name must have 1 to {NameLengthMax} lower-case letters, digits or underscores"
        : name.EndsWith(RejectedSuffix, StringComparison.Ordinal)
            ? $"names that end in {RejectedSuffix} are reserved for the tables of rejected records"
        : null;

    public static bool IsNameCharacter(char c) => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '_';
}
