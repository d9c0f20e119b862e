using FastLog.Broker.Proxying;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Proxy.Writing;

/// <summary>A producer id in one partition, with the epoch and sequence number of its next batch.</summary>
internal sealed class ProducerSlot(long producerId)
{
    public long ProducerId => producerId;

    public short Epoch { get; private set; }

    public int Sequence { get; private set; }

    /// <summary>When it was last given back.</summary>
    public long RestsSince { get; set; }

    public bool IsUsedUp => Epoch == short.MaxValue;

    public void Advance(int recordsCount) => Sequence = RecordBatchHeader.IncrementSequence(Sequence, recordsCount);

    /// <summary>Begins anew, whatever the leader knows. Once a batch of the new epoch is stored, the leader refuses
    /// any of the old one that is still on its way.</summary>
    public void Restart() => (Epoch, Sequence) = ((short)Math.Min(Epoch + 1, short.MaxValue), 0);
}

/// <summary>
/// Lends the producer ids that make retries safe. Brokers remember each id in each partition for a day, so callers get
/// no ids of their own: a partition has only as many as callers have written to it at the same moment.
/// </summary>
internal sealed class ProducerSlots(ProxyAccess broker, TimeProvider time)
{
    // The leader may forget a producer that has rested, and might then hold its next batch back.
    private static readonly TimeSpan RestMax = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();

    // No two topics share an id. A restored topic has a new topic id, but remembers the producers of its old one.
    private readonly Dictionary<Guid, TopicSlots> _topics = [];
    private int _sweepCount;

    /// <summary>A slot that nobody else has; null if the controller gives no producer id now.</summary>
    public async ValueTask<ProducerSlot?> TakeAsync(Guid topicId, int partition)
    {
        while (true)
        {
            lock (_gate)
            {
                if (TryTake(SlotsOf(topicId), partition) is { } slot)
                {
                    return slot;
                }
            }

            if (await broker.NextProducerIdAsync() is not (ErrorCode.None, var id))
            {
                return null;
            }

            lock (_gate)
            {
                SlotsOf(topicId).Ids.Add(id);
            }
        }
    }

    public void Return(Guid topicId, int partition, ProducerSlot slot)
    {
        slot.RestsSince = time.GetTimestamp();
        lock (_gate)
        {
            _topics.GetValueOrDefault(topicId)?.Shelves.GetValueOrDefault(partition)?.Free.Push(slot);
        }
    }

    private ProducerSlot? TryTake(TopicSlots topic, int partition)
    {
        var shelf = topic.Shelves.GetValueOrDefault(partition) ?? (topic.Shelves[partition] = new());
        while (shelf.Free.TryPop(out var slot))
        {
            if (time.GetElapsedTime(slot.RestsSince) > RestMax)
            {
                slot.Restart();
            }

            if (!slot.IsUsedUp)
            {
                return slot;
            }
        }

        return shelf.IdsCount < topic.Ids.Count ? new(topic.Ids[shelf.IdsCount++]) : null;
    }

    private TopicSlots SlotsOf(Guid topicId)
    {
        if (_topics.TryGetValue(topicId, out var topic))
        {
            return topic;
        }

        if (_topics.Count >= _sweepCount)
        {
            foreach (var deleted in _topics.Keys.Where(id => broker.Image.FindTopic(id) is null))
            {
                _topics.Remove(deleted);
            }

            _sweepCount = 2 * _topics.Count;
        }

        return _topics[topicId] = new([], []);
    }

    private sealed record TopicSlots(List<long> Ids, Dictionary<int, Shelf> Shelves);

    /// <summary>The slots of one partition.</summary>
    private sealed class Shelf
    {
        public Stack<ProducerSlot> Free { get; } = new();

        /// <summary>How many of the topic's ids it has had.</summary>
        public int IdsCount { get; set; }
    }
}
