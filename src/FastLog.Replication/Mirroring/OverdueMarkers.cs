using System.Buffers;
using FastLog.Records;

namespace FastLog.Replication.Mirroring;

/// <summary>
/// The transactions that were open in a compacted copy while it stood still for longer than markers are kept. If the
/// source has removed the abort of one, its producer's next commit would commit it too. Pure.
/// </summary>
internal sealed class OverdueMarkers
{
    private readonly HashSet<long> _producerIds = [];

    public void Expect(IEnumerable<long> producerIds) => _producerIds.UnionWith(producerIds);

    public void Forget() => _producerIds.Clear();

    /// <summary>Whether compaction has left its traces in some batches before all those markers have come.</summary>
    public bool MayBeMissingIn(in ReadOnlySequence<byte> records, long nextOffset)
    {
        for (var rest = records; _producerIds.Count > 0 && RecordBatchHeader.TryRead(rest, out var header);)
        {
            if (header.BaseOffset > nextOffset
                || (header.IsControl && _producerIds.Remove(header.ProducerId) && header.RecordsCount == 0))
            {
                return true;
            }

            (rest, nextOffset) = (rest.Slice(header.TotalSizeInBytes), header.NextOffset);
        }

        return false;
    }
}
