namespace FastLog.Storage.Cleaning;

/// <summary>What the cleaner has yet to do in some logs.</summary>
/// <param name="SizeInBytes">The dirty bytes of those that are due, with what has been written to them since.</param>
/// <param name="IsOverdue">Whether one has a dirty record that is older than <c>max.compaction.lag.ms</c>.</param>
/// <param name="MovedPerByte">How many bytes the disk now moves to take one off the backlog; at least 1.</param>
public readonly record struct CleanerBacklog(long SizeInBytes, bool IsOverdue, double MovedPerByte)
{
    public static CleanerBacklog Of(IEnumerable<PartitionLog> logs)
    {
        var (sizeInBytes, isOverdue, movedPerByte) = (0L, false, 1.0);
        foreach (var log in logs.Where(log => !log.Compaction.IsUncleanable))
        {
            var (state, set) = (log.Compaction, log.Set);
            isOverdue |= set.NowMs > state.DeadlineMs;
            movedPerByte = Math.Max(movedPerByte, state.MovedPerDirtyByte);
            if (state.IsDue)
            {
                sizeInBytes += Math.Max(0, set.Segments.EstimateBytesFrom(state.CleanedOffset) - state.CleanedBytes);
            }
        }

        return new CleanerBacklog(sizeInBytes, isOverdue, movedPerByte);
    }
}
