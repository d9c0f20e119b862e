using System.Runtime.InteropServices;

namespace FastLog.Client.Share;

/// <summary>The acknowledgements that wait for the next request to one broker. Every poll sends them, so there are
/// never more than the records that the application held.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class PendingAcknowledgements
{
    private readonly Lock _gate = new();
    private readonly List<Acknowledgement> _items = [];

    public bool IsClosed { get; set; }

    public bool IsEmpty
    {
        get
        {
            lock (_gate)
            {
                return _items.Count == 0;
            }
        }
    }

    public void Add(in Acknowledgement item)
    {
        lock (_gate)
        {
            _items.Add(item);
        }
    }

    /// <summary>Takes all out, by partition.</summary>
    /// <param name="generation">The share session that is open.</param>
    /// <param name="lostCount">How many records were left out because an earlier session acquired them.</param>
    public Dictionary<SharePartition, PartitionAcknowledgements> Take(int generation, out int lostCount)
    {
        Dictionary<SharePartition, PartitionAcknowledgements> taken = [];
        lostCount = 0;
        lock (_gate)
        {
            (SharePartition? Partition, PartitionAcknowledgements? Items) last = default;
            foreach (var item in _items)
            {
                if (item.Acquisition.Generation != generation)
                {
                    lostCount += item.Record is null ? 0 : 1;
                    continue;
                }

                var partition = item.Acquisition.Partition;
                if (!ReferenceEquals(partition, last.Partition))
                {
                    last = (partition, CollectionsMarshal.GetValueRefOrAddDefault(taken, partition, out _) ??= new());
                }

                last.Items!.Add(item);
            }

            _items.Clear();
        }

        return taken;
    }
}
