using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.State;

/// <summary>
/// The options that a stored table keeps for life. They are words, so that a pointer stays readable when a later
/// release has more of them.
/// </summary>
public sealed record TableLayout(string Topic, string Keys, string Values, string PartitionBy)
{
    public const string TopicProperty = "fastlog.topic";
    public const string TombstoneColumn = "kafka_tombstone";

    private const string KeysProperty = "fastlog.keys";
    private const string ValuesProperty = "fastlog.values";

    public static TableLayout Of(string topic, ValueMode keys, ValueMode values, TimeGrain grain) =>
        new(topic, Word(keys), Word(values), Word(grain));

    /// <summary>Where the table does not name its topic, it is taken to have the given one.</summary>
    public static TableLayout Of(TableMetadata table, string topic) => new(
        table.Properties.GetValueOrDefault(TopicProperty, topic),
        table.Properties.GetValueOrDefault(KeysProperty, Word(ValueMode.Bytes)),
        table.Properties.GetValueOrDefault(
            ValuesProperty, Word(table.Schema.Find(TombstoneColumn) is null ? ValueMode.Bytes : ValueMode.Schema)),
        Word(table.Partitioning.Grain));

    /// <summary>False for the tables of earlier releases, whose columns show their layout.</summary>
    public static bool IsStatedIn(TableMetadata table) => table.Properties.ContainsKey(ValuesProperty);

    public Dictionary<string, string> ToProperties() =>
        new() { [TopicProperty] = Topic, [KeysProperty] = Keys, [ValuesProperty] = Values };

    public override string ToString() =>
        $"topic {Topic} with --values {Values} --keys {Keys} --partition-by {PartitionBy}";

    private static string Word(Enum value) => value.ToString().ToLowerInvariant();
}
