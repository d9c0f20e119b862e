using FastLog.Iceberg.Status;

namespace FastLog.Iceberg.Writing;

/// <summary>How far a writer has read since it last saw its table at <paramref name="start"/>.</summary>
internal sealed class Advance(TableProgress start)
{
    public Dictionary<int, Position> Reached { get; } = [];

    public List<TableGap> Gaps { get; } = [];

    public long Rows { get; set; }

    public long Rejected { get; set; }

    public long ReadBytes { get; set; }

    public Position PositionOf(int partition) =>
        Reached.TryGetValue(partition, out var position) ? position : start.PositionOf(partition);

    /// <summary>Goes on elsewhere, because the log no longer has the position.</summary>
    public TableGap Jump(int partition, Position to, long nowMs)
    {
        var offset = PositionOf(partition).Offset;
        var gap = to.Offset > offset
            ? new TableGap(partition, offset, to.Offset, GapCause.Deleted, nowMs)
            : new TableGap(partition, to.Offset, offset, GapCause.Truncated, nowMs);
        Reached[partition] = to;
        Gaps.Add(gap);
        return gap;
    }

    /// <summary>
    /// The rule that stores each record once: every partition that was read must still be where reading began.
    /// </summary>
    /// <returns>The table's progress after the commit, or null if the records must be discarded.</returns>
    public TableProgress? ApplyTo(TableProgress table, long nowMs)
    {
        if (table.TopicId != start.TopicId || table.Generation != start.Generation
            || Reached.Keys.Any(partition => table.PositionOf(partition) != start.PositionOf(partition)))
        {
            return null;
        }

        var count = Math.Max(table.Offsets.Count, Reached.Keys.DefaultIfEmpty(-1).Max() + 1);
        var positions = Enumerable.Range(0, count)
            .Select(partition => Reached.GetValueOrDefault(partition, table.PositionOf(partition))).ToList();
        return table.With(Gaps, nowMs) with
        {
            Offsets = [.. positions.Select(position => position.Offset)],
            LeaderEpochs = [.. positions.Select(position => position.LeaderEpoch)],
            Rows = table.Rows + Rows,
            Rejected = table.Rejected + Rejected,
            RejectedShare = Rejections.ShareAfter(table, Rows, Rejected),
            ReadBytes = table.ReadBytes + ReadBytes,
        };
    }
}
