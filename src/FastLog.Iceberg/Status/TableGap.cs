using System.Text.Json.Serialization;

namespace FastLog.Iceberg.Status;

[JsonConverter(typeof(JsonStringEnumConverter<GapCause>))]
public enum GapCause
{
    Deleted,
    Truncated,
    TopicReplaced,
}

/// <summary>
/// Offsets at which a table and its topic differ, up to but without <paramref name="ToOffset"/>. A replaced topic has
/// -1 for partition and offsets, since nobody knows where it ended.
/// </summary>
public sealed record TableGap(int Partition, long FromOffset, long ToOffset, GapCause Cause, long FoundMs)
{
    /// <summary>The id of the topic that was replaced. Release 0.9.0 leaves it out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TopicId { get; init; }

    public override string ToString() => Cause switch
    {
        GapCause.Deleted =>
            $"offsets {FromOffset} to {ToOffset - 1} of partition {Partition} were deleted before they reached the "
            + "table",
        GapCause.Truncated =>
            $"partition {Partition} lost offsets {FromOffset} to {ToOffset - 1}, which the table keeps: later records "
            + "may have the same offsets",
        _ => "the topic was deleted and created again: the table may lack the last records of the old one"
            + (TopicId is null ? "" : $", which had the id {TopicId}"),
    };
}
