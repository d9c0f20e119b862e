using FastLog.Storage;

namespace FastLog.Broker.Producers;

/// <summary>
/// The partitions that the transactions of one connection have written to lately. librdkafka sends a produce for each
/// partition, and only five at a time. So the coordinator is asked about the usual partitions before their batches
/// come, and those that it confirms need no question of their own. Thread-safe.
/// </summary>
public sealed class UsualPartitions
{
    public const int CountMax = 1024;

    /// <summary>A partition is forgotten when it was asked for so often, and no batch has followed.</summary>
    public const int GuessesMax = 4;

    private readonly Lock _lock = new();
    private readonly Dictionary<TopicPartition, Entry> _entries = [];

    /// <summary>A batch is about to open a transaction in a partition.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="guard">Its guard now. A marker would have replaced the one that was confirmed.</param>
    /// <param name="epochs">Those of its leader and of the coordinator, which may have been replaced since.</param>
    /// <returns>Whether the coordinator has confirmed the partition since that guard was taken.</returns>
    public bool Use(TopicPartition partition, TransactionGuard guard, (int Leader, int Coordinator) epochs)
    {
        lock (_lock)
        {
            if (_entries.TryGetValue(partition, out var entry))
            {
                entry.GuessesCount = 0;
                return entry.Confirmed == (guard, epochs);
            }

            if (_entries.Count < CountMax)
            {
                _entries[partition] = new Entry();
            }

            return false;
        }
    }

    /// <summary>The partitions to ask for ahead of their batches.</summary>
    public List<TopicPartition> Guess()
    {
        lock (_lock)
        {
            foreach (var (partition, entry) in _entries)
            {
                if (entry.GuessesCount++ == GuessesMax)
                {
                    _entries.Remove(partition);
                }
            }

            return [.. _entries.Keys];
        }
    }

    /// <summary>The coordinator, which was asked after the guard was taken, has a partition in the transaction.
    /// </summary>
    public void Confirm(TopicPartition partition, TransactionGuard guard, (int Leader, int Coordinator) epochs)
    {
        lock (_lock)
        {
            _entries.GetValueOrDefault(partition)?.Confirmed = (guard, epochs);
        }
    }

    private sealed class Entry
    {
        public int GuessesCount { get; set; }

        public (TransactionGuard? Guard, (int Leader, int Coordinator) Epochs) Confirmed { get; set; }
    }
}
