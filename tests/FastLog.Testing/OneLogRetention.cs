using FastLog.Storage;

namespace FastLog.Testing;

/// <summary>Retention for a log that a test has opened without a log directory.</summary>
public static class OneLogRetention
{
    /// <summary>Takes the three steps that a directory takes for its logs, and tells how many segments went.</summary>
    public static int DeleteOldSegments(this PartitionLog log, long highWatermark)
    {
        if (log.Retention.FindOldSegments(highWatermark) is not { } plan)
        {
            return 0;
        }

        log.Set.RunLocked(() => log.Set.RaiseNotedStart(plan.LogStartOffset));
        return log.Retention.RemoveOldSegments(plan);
    }
}
