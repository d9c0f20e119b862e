namespace FastLog.Storage;

/// <content>Letting records go: retention over all logs, and compaction.</content>
public sealed partial class LogDirectory
{
    /// <summary>
    /// Deletes the oldest segments that retention.ms, retention.bytes or a log's start let go: whole ones, and only
    /// below the high watermark. The starts of all logs that it concerns are written at once, before the first file
    /// goes. For the broker's scheduler (log.retention.check.interval.ms).
    /// </summary>
    /// <param name="highWatermarks">The logs to look at with their high watermarks; only this directory's are.</param>
    /// <returns>How many segments went.</returns>
    public int DeleteOldSegments(IEnumerable<KeyValuePair<TopicPartition, long>> highWatermarks)
    {
        ArgumentNullException.ThrowIfNull(highWatermarks);
        int removed = 0;
        Guarded(() => removed = DeleteOld(highWatermarks));
        Interlocked.Add(ref _deletedSegmentsCount, removed);
        return removed;
    }

    /// <summary>
    /// Compacts a log of this directory now, on the caller's thread, whether it is worth it or not. Everything
    /// else goes on meanwhile. Does nothing to a log that is being cleaned already.
    /// </summary>
    /// <param name="log">The log; its cleanup.policy is not asked for.</param>
    /// <param name="upperBoundOffset">The last stable offset: nothing at or beyond it is touched.</param>
    /// <param name="options">Memory and speed; null takes the defaults.</param>
    /// <exception cref="LogCorruptException">The log has damaged batches; it is as it was.</exception>
    /// <exception cref="DiskException">The disk is full, and the log is as it was; or the directory failed.</exception>
    public CleanerRun Clean(PartitionLog log, long upperBoundOffset, CleanerOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(log);
        using LogCleaning cleaning = new(options ?? new CleanerOptions(), throttle: null);
        try
        {
            return cleaning.Run(log, upperBoundOffset, CancellationToken.None);
        }
        catch (DiskException failure) when (!failure.IsOutOfSpace)
        {
            Fail(failure);
            throw;
        }
    }

    private int DeleteOld(IEnumerable<KeyValuePair<TopicPartition, long>> highWatermarks)
    {
        List<(PartitionLog Log, RetentionPlan Plan)> found = [];
        foreach ((TopicPartition partition, long highWatermark) in highWatermarks)
        {
            if (_logs.TryGetValue(partition, out PartitionLog? log) && Try(() => log.Retention.FindOldSegments(highWatermark)) is { } plan)
                found.Add((log, plan));
        }
        if (found.Count == 0)
            return 0;
        // A log deleted meanwhile must not leave its start to one of the same name that is made later; nor one that was cut,
        // which may have started anew below it.
        lock (_changeLock)
        {
            found.RemoveAll(entry => Find(entry.Log.Partition) != entry.Log);
            _ = Checkpoints.TryWriteLogStarts(found
                .Where(entry => entry.Log.Set.CutsCount == entry.Plan.CutsCount)
                .Select(entry => (entry.Log.Set, entry.Plan.LogStartOffset)));
        }
        return found.Sum(entry => Try(() => (int?)entry.Log.Retention.RemoveOldSegments(entry.Plan)) ?? 0);
    }

    // A log that goes away while retention looks at it is no failure, and one that has no room, or a file that may not be
    // opened, must not keep the others.
    private T? Try<T>(Func<T?> action) where T : struct
    {
        try
        {
            return action();
        }
        catch (Exception failure) when (failure is LogUnavailableException or DiskException { IsRefused: true })
        {
            return null;
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            Space.ReportRefusal(failure);
            return null;
        }
    }
}
