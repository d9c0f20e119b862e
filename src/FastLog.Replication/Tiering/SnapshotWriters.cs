using System.Collections.Concurrent;
using FastLog.Metadata.Images;
using FastLog.Replication.Partitions;

namespace FastLog.Replication.Tiering;

/// <summary>Has a <see cref="SnapshotWriter"/> for each partition that is led here and needs one.</summary>
internal sealed class SnapshotWriters(TieringContext tiering, ReplicaRegistry replicas, CancellationToken stopping)
{
    private readonly ConcurrentDictionary<Replica, SnapshotWriter> _writers = new();

    public string? Problem => _writers.Select(pair => pair.Value.Problem).Min(StringComparer.Ordinal);

    /// <summary>Begins what is due. One caller at a time.</summary>
    public void Look(MetadataImage image, bool mayWrite)
    {
        // In an order that is the same in every run of a simulation.
        var all = replicas.Replicas.Where(replica => FolderOf(replica) is not null).Union(_writers.Keys)
            .OrderBy(replica => (replica.TopicId, replica.Index));
        foreach (var replica in all)
        {
            var (folder, leading) = (FolderOf(replica), replica.Leading);
            if (_writers.TryGetValue(replica, out var writer) && (folder is null || !writer.IsOf(leading)))
            {
                _writers.TryRemove(replica, out _);
                writer.Dispose();
            }

            if (folder is not null && leading is not null)
            {
                _writers.GetOrAdd(replica, _ => new SnapshotWriter(tiering, leading, replica, folder, stopping)).Look();
            }
        }

        // When snapshots are switched off and on, the folder is emptied first.
        RemoteFolder? FolderOf(Replica replica) =>
            mayWrite && replica.Leading is not null && SnapshotTopics.FolderOf(image, replica.TopicId) is { } folder
            && !image.RetiredFolders.Contains(folder)
                ? folder
                : null;
    }
}
