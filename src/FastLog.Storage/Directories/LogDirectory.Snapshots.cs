namespace FastLog.Storage;

/// <content>Producer snapshots within open segments, which bound what a start after a crash replays.</content>
public sealed partial class LogDirectory
{
    private readonly Lock _snapshotsLock = new();

    /// <summary>
    /// Checkpoints the logs that have grown most, if a start would otherwise read too much of them. For the broker's
    /// scheduler, every few seconds: at a high rate, one period of the recovery points holds gigabytes.
    /// </summary>
    public void CheckpointBusyLogs() => Guarded(() =>
    {
        var due = FindDueSnapshots();
        var rolled = FindLogsWith(log => log.Snapshots.SealedBytesAfter(Checkpoints.RecoveryPoints[log.Partition]));
        if (due.Concat(rolled).Sum(one => one.Bytes) < _options.SnapshotRule.EarlyBytesMin)
        {
            return;
        }

        var logs = TakeSnapshots(due).Union(rolled.Select(one => one.Log)).ToList();
        if (logs.Count > 0 && !IsOffline)
        {
            WriteEpochsTogether();
            WriteRecoveryPointsOf(logs);
        }
    });

    private List<(PartitionLog Log, long Bytes)> FindDueSnapshots() => FindLogsWith(log => log.Snapshots.DueBytes);

    // The largest first.
    private List<(PartitionLog Log, long Bytes)> FindLogsWith(Func<PartitionLog, long> bytesOf) =>
    [
        .. _logs
            .Select(entry => (Log: entry.Value, Bytes: bytesOf(entry.Value)))
            .Where(one => one.Bytes > 0)
            .OrderByDescending(one => one.Bytes)
            .ThenBy(one => one.Log.DirectoryPath, StringComparer.Ordinal),
    ];

    // One log after the other, so that commits find at most one of these requests at the disk.
    private List<PartitionLog> TakeSnapshots(List<(PartitionLog Log, long Bytes)> due)
    {
        // The two kinds of checkpoint do not wait for each other's turns.
        if (due.Count == 0 || Space.IsFull || !_snapshotsLock.TryEnter())
        {
            return [];
        }

        try
        {
            WriteEpochsTogether();
            var count = _options.SnapshotRule.CountForPass(due.Select(one => one.Log.Snapshots.SizeInBytes));
            var logs = due[..count].ConvertAll(one => one.Log);
            logs.ForEach(log => Guarded(() => log.Snapshots.Take(this)));
            return logs;
        }
        finally
        {
            _snapshotsLock.Exit();
        }
    }
}
