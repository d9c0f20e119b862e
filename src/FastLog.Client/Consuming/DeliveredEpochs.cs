using System.Buffers;
using FastLog.Records;

namespace FastLog.Client.Consuming;

/// <summary>
/// The leader epochs of one partition's delivered records. A reader may stop anywhere among them, and a position with
/// the epoch of a later record can hide a truncation (KIP-320). Guarded by the consumer's lock.
/// </summary>
internal sealed class DeliveredEpochs
{
    /// <summary>Older epochs are forgotten, so positions in them are not validated.</summary>
    internal const int EpochsCountMax = 1024;

    private const int NoEpoch = -1;

    private readonly List<(long Offset, int Epoch)> _starts = [];

    /// <summary>The leader epoch of the record before a position, or -1.</summary>
    public int Before(long position)
    {
        for (var i = _starts.Count - 1; i >= 0; i--)
        {
            if (_starts[i].Offset < position)
            {
                return _starts[i].Epoch;
            }
        }

        return NoEpoch;
    }

    public void Clear() => _starts.Clear();

    /// <summary>Gives all records from an offset on one epoch, whatever was known of them.</summary>
    public void Assign(long offset, int epoch)
    {
        while (_starts.Count > 0 && _starts[^1].Offset >= offset)
        {
            _starts.RemoveAt(_starts.Count - 1);
        }

        if (Before(offset) == epoch)
        {
            return;
        }

        if (_starts.Count == EpochsCountMax)
        {
            _starts.RemoveAt(0);
        }

        _starts.Add((offset, epoch));
    }

    /// <summary>Notes the epochs of the complete batches that follow a position.</summary>
    public void Add(long position, ReadOnlySequence<byte> batches, int lastEpoch)
    {
        while (RecordBatchHeader.TryRead(batches, out var header))
        {
            // Deleted offsets count with the batch after them. The earlier epoch may end among them, and a position
            // past that end would look like a truncation.
            Assign(position, header.PartitionLeaderEpoch);
            if (header.PartitionLeaderEpoch == lastEpoch)
            {
                // Epochs only grow, so most fetches need only their first header read.
                return;
            }

            position = Math.Max(position, header.NextOffset);
            batches = batches.Slice(header.TotalSizeInBytes);
        }
    }
}
