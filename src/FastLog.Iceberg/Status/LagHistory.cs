namespace FastLog.Iceberg.Status;

/// <summary>
/// Where a topic's partitions ended in each of the last minutes, as far as the table has not got there. That shows how
/// long records wait, whatever their timestamps say and however many are normal for the topic.
/// </summary>
public sealed record LagHistory(IReadOnlyList<(long AtMs, IReadOnlyDictionary<int, long> Ends)> Marks)
{
    private const long MinuteMs = TimeSpan.MillisecondsPerMinute;
    private const long GraceMs = 5 * MinuteMs;

    // More minutes than the longest commit interval lets records wait.
    private const int MarksMax = 120;

    public static LagHistory Empty { get; } = new([]);

    /// <param name="lagging">For each partition with a lag, the table's offset and the log's end.</param>
    /// <param name="nowMs">When they were read.</param>
    public LagHistory After(IReadOnlyDictionary<int, (long Offset, long End)> lagging, long nowMs)
    {
        // A mark beyond the log's end is from before a truncation.
        var open = Marks.Where(mark => mark.Ends.Any(
            end => lagging.TryGetValue(end.Key, out var now) && now.Offset < end.Value && end.Value <= now.End));
        var marks = open.TakeLast(MarksMax).ToList();
        if (lagging.Count > 0 && (marks.Count == 0 || nowMs - marks[^1].AtMs >= MinuteMs))
        {
            marks.Add((nowMs, lagging.ToDictionary(one => one.Key, one => one.Value.End)));
        }

        return new LagHistory(marks);
    }

    public string? WarningFor(int commitIntervalMs)
    {
        var waitMsMax = GraceMs + (2L * commitIntervalMs);
        return Marks is [var first, .., var last] && last.AtMs - first.AtMs >= waitMsMax
            ? $"it falls behind, and records wait for more than {waitMsMax / MinuteMs} minutes: add writers, or raise "
                + "iceberg.writer.cpus and iceberg.writer.buffer.bytes"
            : null;
    }
}
