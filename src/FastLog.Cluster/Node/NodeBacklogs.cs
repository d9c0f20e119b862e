using FastLog.Platform.Sharing;
using FastLog.Replication.Partitions;
using FastLog.Replication.Tiering;
using FastLog.Storage;

namespace FastLog.Cluster.Node;

/// <summary>Asks each class of background work what it has yet to do, and tells the device that it waits for.</summary>
internal sealed class NodeBacklogs(
    IReadOnlyList<LogDirectory> directories, ReplicaRegistry replicas, LogCleaner cleaner, TieredStorage? tiering)
{
    /// <summary>To be called once a second. It needs no disk.</summary>
    public void Measure()
    {
        foreach (var directory in directories)
        {
            var (disk, device) = (directory.Disk, directory.Disk.Device);
            var (ofReplicas, ofFollowers, ofConsumers) = (0L, 0L, 0L);
            foreach (var replica in replicas.Replicas.Where(replica => replica.Log.Disk == disk))
            {
                ofReplicas += replica.Following?.BacklogBytes ?? 0;
                ofFollowers += replica.Log.Late.BacklogBytesOf(BacklogKind.Followers);
                ofConsumers += replica.Log.Late.BacklogBytesOf(BacklogKind.Consumers);
            }

            device.NoteBacklog(BacklogKind.Replicas, ofReplicas);
            device.NoteBacklog(BacklogKind.Followers, ofFollowers);
            device.NoteBacklog(BacklogKind.Uploads, tiering?.BacklogBytesOn(disk) ?? 0);
            device.NoteBacklog(BacklogKind.Compaction, cleaner.BacklogBytesIn(directory));
            device.NoteBacklog(BacklogKind.Retention, directory.Space.OverdueBytes);
            device.NoteBacklog(BacklogKind.Consumers, ofConsumers);
            device.NoteBacklog(BacklogKind.Scrubbing, sizeInBytes: 0);
            device.Advance();
        }
    }
}
