using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Disks;

/// <summary>What one disk has of one partition, as its writes and its files show it.</summary>
internal sealed class StoredReplica(BrokerMachine broker, PartitionFolder folder)
{
    private readonly Dictionary<long, StoredBatch> _newest = [];
    private List<StoredBatch> _batches = [];
    private int _durableCount;

    public BrokerMachine Broker => broker;

    /// <summary>Whether the files may have changed otherwise than by an append.</summary>
    public bool IsToBeRead { get; set; }

    /// <summary>The offset from which damage may have cost records; null on a healthy disk.</summary>
    public long? HarmedFrom { get; set; }

    /// <summary>The first offset that this run of the broker has written.</summary>
    public long FirstWrittenOffset { get; set; } = long.MaxValue;

    /// <summary>The high watermark with which it was last seen to lead.</summary>
    public long LedHighWatermark { get; set; }

    public IReadOnlyList<StoredBatch> Batches => _batches;

    /// <summary>The batch that was last written or found at an offset.</summary>
    public StoredBatch? Find(long offset) => _newest.GetValueOrDefault(offset);

    /// <summary>Whether a batch is durable here, and all before it, out of the reach of damage.</summary>
    /// <param name="position">How many batches lie before it.</param>
    /// <param name="batch">The batch.</param>
    public bool Holds(int position, StoredBatch batch) =>
        position < _durableCount && _batches[position].IsSame(batch) && !(batch.NextOffset > HarmedFrom);

    public void OnWritten(StoredBatch batch)
    {
        _newest[batch.Offset] = batch;
        FirstWrittenOffset = Math.Min(FirstWrittenOffset, batch.Offset);
        if (batch.Offset == (_batches.Count == 0 ? 0 : _batches[^1].NextOffset))
        {
            _batches.Add(batch);
        }
        else
        {
            // Behind damage no append fits, and reading the files after each would tell nothing new.
            IsToBeRead |= HarmedFrom is null;
        }
    }

    public void OnDurable(long endOffset)
    {
        while (_durableCount < _batches.Count && _batches[_durableCount].NextOffset <= endOffset)
        {
            _durableCount++;
        }
    }

    /// <summary>Reads the files.</summary>
    /// <returns>The batches that were durable and are gone, each with its position.</returns>
    public List<(int Position, StoredBatch Batch)> Read()
    {
        var found = folder.ReadWhole(broker.Disk);
        var kept = Math.Min(_durableCount, StoredBatch.CountCommon(_batches, found));
        var gone = Enumerable.Range(kept, _durableCount - kept).Select(at => (at, _batches[at])).ToList();
        (_batches, _durableCount, IsToBeRead) = (found, kept, false);
        found.ForEach(batch => _newest[batch.Offset] = batch);
        return gone;
    }
}
