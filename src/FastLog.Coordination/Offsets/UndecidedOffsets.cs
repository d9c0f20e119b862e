using FastLog.Coordination.Runtime;

namespace FastLog.Coordination;

/// <summary>
/// Offsets of transactions that have not ended yet. They count when the transaction's commit marker follows, and are
/// dropped when its abort marker does. Of two that count for a partition the later record does, whichever was decided
/// first: it is also the one that compaction leaves.
/// </summary>
public sealed class UndecidedOffsets
{
    private readonly Dictionary<long, List<(long Number, CoordinatorRecord Record)>> _byProducer = [];
    private readonly Dictionary<(string Group, string Topic, int Partition), Place> _places = [];
    private long _recordsCount;

    /// <summary>The groups that transactions may still commit offsets of; one may come several times.</summary>
    public IEnumerable<string> Groups => Changing.Select(place => place.Group);

    private IEnumerable<(string Group, string Topic, int Partition)> Changing =>
        _places.Where(place => place.Value.MayChange).Select(place => place.Key);

    /// <summary>Whether a transaction may still change the offset of a partition.</summary>
    /// <param name="group">The group.</param>
    /// <param name="topic">Name of the topic.</param>
    /// <param name="partition">Index of the partition.</param>
    public bool Contains(string group, string topic, int partition) =>
        _places.Count > 0 && _places.TryGetValue((group, topic, partition), out var place) && place.MayChange;

    /// <summary>The partitions whose offsets transactions may still change.</summary>
    /// <param name="group">The group that commits them.</param>
    public IEnumerable<(string Topic, int Partition)> Of(string group) =>
        Changing.Where(place => place.Group == group).Select(place => (place.Topic, place.Partition));

    /// <summary>The newest offset that a transaction may still commit for a partition; null for none.</summary>
    internal CommittedOffset? Find(string group, string topic, int partition) =>
        _places.GetValueOrDefault((group, topic, partition)) is { MayChange: true, Newest: { } value }
            ? OffsetRecords.Read(value)
            : null;

    internal void Add(long producerId, in CoordinatorRecord record)
    {
        if (!_byProducer.TryGetValue(producerId, out var records))
        {
            _byProducer[producerId] = records = [];
        }

        records.Add((++_recordsCount, record));
        var key = KeyOf(record);
        if (!_places.TryGetValue(key, out var place))
        {
            _places[key] = place = new Place();
        }

        place.UndecidedCount++;
        place.NewestNumber = _recordsCount;
        place.Newest = record.Value as Protocol.Messages.OffsetCommitValue;
    }

    /// <summary>A record counts at once: those before it for the same partition never will.</summary>
    internal void Overtake(in CoordinatorRecord record)
    {
        if (_places.Count > 0 && _places.TryGetValue(KeyOf(record), out var place))
        {
            place.CountingNumber = ++_recordsCount;
        }
    }

    /// <summary>The transaction of a producer ended: what counts of it by now, in order.</summary>
    internal IReadOnlyList<CoordinatorRecord> Take(long producerId, bool isCommitted)
    {
        if (!_byProducer.Remove(producerId, out var records))
        {
            return [];
        }

        List<CoordinatorRecord> counting = [];
        foreach (var (number, record) in records)
        {
            var key = KeyOf(record);
            var place = _places[key];
            if (isCommitted && number > place.CountingNumber)
            {
                place.CountingNumber = number;
                counting.Add(record);
            }

            if (--place.UndecidedCount == 0)
            {
                _places.Remove(key);
            }
        }

        return counting;
    }

    private static (string Group, string Topic, int Partition) KeyOf(in CoordinatorRecord record)
    {
        var key = (Protocol.Messages.OffsetCommitKey)record.Key;
        return (key.Group, key.Topic, key.Partition);
    }

    /// <summary>A partition whose offset transactions may change.</summary>
    private sealed class Place
    {
        public int UndecidedCount { get; set; }

        /// <summary>The number of the newest record that was undecided when it came.</summary>
        public long NewestNumber { get; set; }

        /// <summary>What that record says.</summary>
        public Protocol.Messages.OffsetCommitValue? Newest { get; set; }

        /// <summary>The number of the record that counts, if it is one of those that came since.</summary>
        public long CountingNumber { get; set; }

        /// <summary>Whether one that is undecided may count later.</summary>
        public bool MayChange => NewestNumber > CountingNumber;
    }
}
