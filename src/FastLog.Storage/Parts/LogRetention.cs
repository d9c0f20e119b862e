using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>What retention found to go: where the log is to start, as long as nothing else moved its ends.</summary>
/// <param name="LogStartOffset">Base of the first segment that stays, or the log's start if that lies behind it.</param>
/// <param name="CutsCount">How often the log had been cut when it was found.</param>
internal readonly record struct RetentionPlan(long LogStartOffset, long CutsCount);

/// <summary>
/// Lets old segments go. In three steps, so that a directory can remember the starts of many logs with one write: what
/// is to go is found; the new starts are made durable; the files go.
/// </summary>
internal sealed class LogRetention(SegmentSet set, LogProducers producers, LogRolls rolls, LogCuts cuts)
{
    /// <summary>How far into a range retention would delete now if <see cref="SegmentSet.TieredEndOffset"/> let it.</summary>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    /// <exception cref="IOException">A segment cannot be read.</exception>
    public long FindExpiredEnd(long firstOffset, long endOffset)
    {
        var reached = firstOffset;
        set.RunLocked(() =>
        {
            var sizeInBytes = set.SizeInBytes;
            for (var i = 0; i < set.Segments.Length && reached < endOffset; sizeInBytes -= set.Segments[i++].SizeInBytes)
            {
                var end = i + 1 < set.Segments.Length ? set.Segments[i + 1].BaseOffset : set.LogEndOffset;
                if (end > reached && ReasonToGo(set.Segments[i], end, sizeInBytes, set.NowMs, set.Config) is null)
                {
                    break;
                }

                reached = Math.Max(reached, end);
            }
        });
        return Math.Min(reached, endOffset);
    }

    /// <summary>What is to go; null for nothing. The active segment rolls here if it is to go.</summary>
    public RetentionPlan? FindOldSegments(long highWatermark)
    {
        // Most logs keep what they have, which needs neither the lock nor a file.
        if (!MayHaveOldSegments(highWatermark))
            return null;
        RetentionPlan? plan = null;
        set.RunBesideAppends(() =>
        {
            int count;
            using (set.PauseAppends())
            {
                count = CountOldSegments(highWatermark);
                if (count == set.Segments.Length && !rolls.TryRollAway())
                    count--;
            }
            if (count == 0)
                return;
            producers.KeepProducers(count);
            plan = new RetentionPlan(Math.Max(set.LogStartOffset, set.Segments[count].BaseOffset), set.CutsCount);
        });
        return plan;
    }

    /// <summary>
    /// Removes what was found, also if a lack of space kept its start from being written. The segments go from the
    /// oldest on, so a crash before their names are synced leaves a log that starts a little earlier.
    /// </summary>
    /// <returns>How many segments went.</returns>
    public int RemoveOldSegments(RetentionPlan plan)
    {
        int removed = 0;
        set.RunBesideAppends(() =>
        {
            if (plan.CutsCount != set.CutsCount)
            {
                // The log was cut meanwhile and may end before the start that was written: what holds is written again.
                cuts.PersistLogStart(set.LogStartOffset);
                return;
            }
            removed = cuts.StartAt(plan.LogStartOffset);
        });
        return removed;
    }

    private bool MayHaveOldSegments(long highWatermark)
    {
        if (!set.IsUsable)
            return false;
        var segments = set.Segments;
        LogSegment first = segments[0];
        LogConfig config = set.Config;
        return first.NextOffset <= highWatermark
            && (first.SizeInBytes > 0 || segments.Length > 1)
            && (first.NextOffset <= set.LogStartOffset || (config.IsDeleted && (config.RetentionMs >= 0 || config.RetentionBytes >= 0)));
    }

    private int CountOldSegments(long highWatermark)
    {
        LogConfig config = set.Config;
        long nowMs = set.NowMs;
        highWatermark = config.IsTiered ? Math.Min(highWatermark, Math.Max(set.TieredEndOffset, set.LogStartOffset)) : highWatermark;
        long sizeInBytes = set.SizeInBytes;
        int count = 0;
        int runStart = 0;
        string? runReason = null;
        foreach (LogSegment segment in set.Segments)
        {
            long end = count + 1 < set.Segments.Length ? set.Segments[count + 1].BaseOffset : set.LogEndOffset;
            bool isEmptyActive = segment.SizeInBytes == 0 && count + 1 == set.Segments.Length;
            string? reason = end > highWatermark || isEmptyActive ? null : ReasonToGo(segment, end, sizeInBytes, nowMs, config);
            if (reason != runReason && runReason is not null)
                TellDeletion(runStart, count, runReason);
            if (reason is null)
                return count;
            if (reason != runReason)
                (runStart, runReason) = (count, reason);
            sizeInBytes -= segment.SizeInBytes;
            count++;
        }
        TellDeletion(runStart, count, runReason!);
        return count;
    }

    private string? ReasonToGo(LogSegment segment, long end, long logSizeInBytes, long nowMs, LogConfig config)
    {
        if (end <= set.LogStartOffset)
            return "they are below the log start offset";
        if (config.IsDeleted && config.RetentionBytes >= 0 && logSizeInBytes - config.RetentionBytes >= segment.SizeInBytes)
            return config.IsTiered ? "they are uploaded, and local.retention.bytes is exceeded" : "retention.bytes is exceeded";
        if (config.IsDeleted && config.RetentionMs >= 0 && nowMs - SegmentAge.FromMs(set, segment, nowMs - config.RetentionMs) > config.RetentionMs)
            return config.IsTiered ? "they are uploaded, and local.retention.ms has passed" : "retention.ms has passed";
        return null;
    }

    private void TellDeletion(int from, int to, string reason)
    {
        long end = to < set.Segments.Length ? set.Segments[to].BaseOffset : set.LogEndOffset;
        long sizeInBytes = 0;
        foreach (LogSegment segment in set.Segments.AsSpan(from, to - from))
            sizeInBytes += segment.SizeInBytes;
        set.Store.Logger.LogInformation(
            "Deleting {Count} segment(s) of {Partition}, offsets {Start} to {End}, {Bytes} bytes: {Reason}",
            to - from, set.Partition, set.Segments[from].BaseOffset, end, sizeInBytes, reason);
    }
}
