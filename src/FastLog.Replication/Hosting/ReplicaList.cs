using FastLog.Replication.Partitions;

namespace FastLog.Replication.Hosting;

/// <summary>
/// All replicas of a broker in one array, which is made again only after a change. Background tasks go through it
/// several times a second, and would otherwise visit each topic's table each time. Thread-safe.
/// </summary>
internal sealed class ReplicaList(Func<IEnumerable<Replica>> list)
{
    private volatile Listing _last = new(ChangesCount: 0, []);
    private long _changesCount;

    public IEnumerable<Replica> All
    {
        get
        {
            // The count is read first, so a change that the array misses also makes it out of date.
            var (changesCount, last) = (Interlocked.Read(ref _changesCount), _last);
            if (last.ChangesCount != changesCount)
            {
                _last = last = new(changesCount, [.. list()]);
            }

            return last.Replicas;
        }
    }

    /// <summary>To be called after a replica has come or gone.</summary>
    public void NoteChange() => Interlocked.Increment(ref _changesCount);

    private sealed record Listing(long ChangesCount, Replica[] Replicas);
}
