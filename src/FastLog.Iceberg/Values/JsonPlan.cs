namespace FastLog.Iceberg.Values;

internal enum JsonStep
{
    Boolean,
    Integer,
    Number,
    String,

    /// <summary>Any value, kept as its JSON.</summary>
    Text,
    Object,
    Array,
    Map,

    /// <summary>A row whose only column holds the whole value.</summary>
    Single,
}

internal sealed record JsonPlan(JsonStep Step) : Plan<JsonPlan>
{
    /// <summary>For an object, the positions of its children by the names of their properties.</summary>
    public Dictionary<string, int>.AlternateLookup<ReadOnlySpan<char>> Positions { get; init; }

    /// <summary>Whether an object's last child takes the properties that its schema does not declare.</summary>
    public bool IsOpen { get; init; }
}
