using FastLog.Platform.Sharing;
using FastLog.Replication.Partitions;
using FastLog.Replication.Tiering;
using FastLog.Storage;

namespace FastLog.Cluster.Node;

/// <summary>Asks each class of background work what it has yet to do, and tells the device that it waits for.</summary>
public sealed class NodeBacklogs(
    IReadOnlyList<LogDirectory> directories, ReplicaRegistry replicas, LogCleaner cleaner, TieredStorage? tiering)
{
    private readonly Dictionary<(LogDirectory, BacklogKind), BacklogHarm> _harms = [];

    /// <summary>To be called once a second. It needs no disk.</summary>
    public void Measure()
    {
        foreach (var directory in directories)
        {
            var (disk, device) = (directory.Disk, directory.Disk.Device);
            var (ofReplicas, ofFollowers, ofConsumers) = (0L, 0L, 0L);
            var isLossNear = false;
            foreach (var replica in replicas.Replicas.Where(replica => replica.Log.Disk == disk))
            {
                ofReplicas += replica.Following?.BacklogBytes ?? 0;
                ofFollowers += replica.Log.Late.BacklogBytesOf(BacklogKind.Followers);
                var unreadBytes = replica.Log.Late.BacklogBytesOf(BacklogKind.Consumers);
                ofConsumers += unreadBytes;
                isLossNear |= unreadBytes > 0 && MeasureSecondsToLoss(replica) < BacklogHarm.HorizonSeconds;
            }

            var (uploads, dirty) = (tiering?.BacklogOn(disk) ?? default, cleaner.BacklogIn(directory));
            Note(directory, BacklogKind.Replicas, ofReplicas);
            Note(directory, BacklogKind.Followers, ofFollowers);
            Note(directory, BacklogKind.Uploads, uploads.SizeInBytes, uploads.IsAtBound);
            Note(directory, BacklogKind.Compaction, dirty.SizeInBytes, dirty.IsOverdue, dirty.MovedPerByte);
            Note(directory, BacklogKind.Retention, directory.Space.OverdueBytes);
            Note(directory, BacklogKind.Consumers, ofConsumers, isLossNear);
            Note(directory, BacklogKind.Scrubbing, sizeInBytes: 0);
            device.Advance();
        }
    }

    // The topic's retention counts, and not that of the log, because records that leave for the store are not lost.
    private static double MeasureSecondsToLoss(Replica replica) => replica.Settings is { IsDeleted: true } topic
        ? replica.Log.Late.MeasureSecondsToLoss(topic.RetentionMs, topic.RetentionBytes)
        : double.PositiveInfinity;

    private void Note(
        LogDirectory directory, BacklogKind kind, long sizeInBytes, bool isAtBound = false, double movedPerByte = 1)
    {
        var (device, key) = (directory.Disk.Device, (directory, kind));
        var backlog = device.Backlogs[(int)kind] with { SizeInBytes = sizeInBytes };
        var harm = _harms[key] = _harms.GetValueOrDefault(key).After(backlog, isAtBound, directory.Space.LastMeasured);
        device.NoteBacklog(kind, sizeInBytes, harm.IsNear, movedPerByte);
    }
}
