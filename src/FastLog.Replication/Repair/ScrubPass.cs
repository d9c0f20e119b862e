using FastLog.Replication.Partitions;
using FastLog.Replication.Tiering;
using FastLog.Storage;

namespace FastLog.Replication.Repair;

/// <summary>How far one pass over some replicas is. They are read in the order of their names, so that a partition and
/// an offset tell where to go on.</summary>
internal sealed class ScrubPass
{
    private readonly Queue<TopicPartition> _left;
    private readonly Queue<(TopicPartition Partition, long Offset)> _putOff = [];
    private readonly long _plannedBytes;
    private long _readBytes;

    /// <param name="replicas">What to read.</param>
    /// <param name="from">Where an earlier run of the broker has stopped; null for the beginning.</param>
    /// <param name="readsStore">See <see cref="ReadsStore"/>.</param>
    public ScrubPass(
        IEnumerable<Replica> replicas, (TopicPartition Partition, long Offset)? from = null, bool readsStore = false)
    {
        var hosted = replicas.ToList();
        var logs = hosted.Select(replica => replica.Log).ToList();
        var order = Comparer<TopicPartition>.Create(static (left, right) =>
            string.CompareOrdinal(left.Topic, right.Topic) is not 0 and var byName
                ? byName
                : left.Partition.CompareTo(right.Partition));
        ReadsStore = readsStore;
        TotalBytes = logs.Sum(log => log.SizeInBytes)
            + hosted.Where(one => readsStore && one.Leading is not null).Sum(one => one.Remote?.SizeInBytes ?? 0);
        logs.RemoveAll(log => from is not null && order.Compare(log.Partition, from.Value.Partition) < 0);
        _plannedBytes = logs.Sum(log => log.SizeInBytes);
        _left = new(logs.Select(log => log.Partition).Order(order));
        Partitions = [.. _left];
        Offset = from is { } place && Partition == place.Partition ? place.Offset : 0;
    }

    public IReadOnlyList<TopicPartition> Partitions { get; }

    /// <summary>The size of the logs when it began.</summary>
    public long TotalBytes { get; }

    public long ReadBytes => Volatile.Read(ref _readBytes);

    /// <summary>An estimate of what is still to be read; below zero when the logs have grown.</summary>
    public long LeftBytes => _plannedBytes - ReadBytes;

    /// <summary>What is being read; null when the pass has ended.</summary>
    public TopicPartition? Partition => _left.TryPeek(out var partition) ? partition : null;

    public long Offset { get; private set; }

    /// <summary>Where the next run of the broker is to go on; null when the pass has ended.</summary>
    public (TopicPartition Partition, long Offset)? Next =>
        _putOff.TryPeek(out var first) ? first : Partition is { } partition ? (partition, Offset) : null;

    /// <summary>Where that log ended when its turn came, so that appends do not keep the pass there.</summary>
    public long? EndOffset { get; set; }

    /// <summary>What the next step's pause is made from; null before the first one.</summary>
    public (double BeganMs, int SizeInBytes)? LastStep { get; set; }

    /// <summary>Brokers that know no digests, and are not asked again.</summary>
    public HashSet<int> Uncompared { get; } = [];

    /// <summary>Whether what lies in the object store is downloaded, and not only looked for.</summary>
    public bool ReadsStore { get; }

    /// <summary>The pass over the partition's objects, which follows that over its log where this broker leads.
    /// </summary>
    public StoreScrub? Store { get; set; }

    public void CountRead(int sizeInBytes) => Interlocked.Add(ref _readBytes, sizeInBytes);

    public void Advance(in ScrubStep step)
    {
        Offset = step.NextOffset;
        CountRead(step.SizeInBytes);
    }

    /// <summary>Reads the rest of this partition after all others.</summary>
    public void PutOff()
    {
        _putOff.Enqueue((_left.Peek(), Offset));
        NextPartition();
    }

    public void NextPartition()
    {
        _left.Dequeue();
        (Offset, EndOffset, Store) = (0, null, null);
        if (_left.Count == 0 && _putOff.TryPeek(out var first))
        {
            Offset = first.Offset;
            while (_putOff.TryDequeue(out var place))
            {
                _left.Enqueue(place.Partition);
            }
        }
    }
}
