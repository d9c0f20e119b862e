namespace FastLog.Storage;

/// <content>Producer snapshots within open segments, which bound what a start after a crash replays.</content>
public sealed partial class LogDirectory
{
    private readonly Lock _snapshotsLock = new();

    /// <summary>
    /// Checkpoints the logs that have grown most, if a start would otherwise read too much of them. For the broker's
    /// scheduler, every few seconds: at a high rate, one period of the recovery points holds gigabytes.
    /// </summary>
    internal void CheckpointBusyLogs() => Guarded(() =>
    {
        if (TakeSnapshots(_options.SnapshotRule.EarlyBytesMin) is { Count: > 0 } logs)
        {
            WriteRecoveryPointsOf(logs);
        }
    });

    // One log after the other, so that commits find at most one of these requests at the disk.
    private List<PartitionLog> TakeSnapshots(long dueBytesMin)
    {
        List<(PartitionLog Log, long Bytes)> due = [];
        foreach (var (_, log) in _logs)
        {
            if (log.Snapshots.DueBytes is > 0 and var bytes)
            {
                due.Add((log, bytes));
            }
        }

        // The two kinds of checkpoint do not wait for each other's turns.
        if (due.Count == 0 || due.Sum(one => one.Bytes) < dueBytesMin || Space.IsFull || !_snapshotsLock.TryEnter())
        {
            return [];
        }

        try
        {
            WriteEpochsTogether();
            var logs = due
                .OrderByDescending(one => one.Bytes)
                .ThenBy(one => one.Log.DirectoryPath, StringComparer.Ordinal)
                .Take(_options.SnapshotRule.LogsMax)
                .Select(one => one.Log)
                .ToList();
            logs.ForEach(log => Guarded(() => log.Snapshots.Take(this)));
            return IsOffline ? [] : logs;
        }
        finally
        {
            _snapshotsLock.Exit();
        }
    }
}
