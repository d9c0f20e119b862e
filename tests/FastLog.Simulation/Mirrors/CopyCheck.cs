using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Transactions.World;
using FastLog.Storage;

namespace FastLog.Simulation.Mirrors;

/// <summary>
/// Up to its switch, every replica of a partition has the source's batches. It shows the transactions that were
/// committed by then, and those that were open are the ones listed as aborted.
/// </summary>
internal sealed class CopyCheck
{
    private readonly Dictionary<long, List<long>> _openByProducer = [];
    private readonly SortedSet<long> _committed = [];
    private readonly List<string> _batches;
    private readonly TopicPartition _partition;
    private readonly DescribeMirrorsResponse.PartitionData _switched;
    private readonly Cleanup _cleanup;
    private readonly long _keptFrom;

    public CopyCheck(PartitionLog source, DescribeMirrorsResponse.PartitionData switched, Cleanup cleanup)
    {
        (_partition, _switched, _cleanup) = (source.Partition, switched, cleanup);
        _keptFrom = cleanup.KeptFrom(_partition);
        _batches = ReadBatches(source);
        using var batches = source.ReadBatches(_keptFrom, switched.SwitchOffset);
        while (batches.MoveNext())
        {
            FollowTransactions(new RecordBatchView(batches.Batch.Span));
        }
    }

    public void Check(Site target)
    {
        foreach (var (broker, replica) in target.ReplicasOf(_partition))
        {
            if (!_cleanup.Compacts(_partition.Topic))
            {
                AssertSame($"the batches on broker {broker}", _batches, ReadBatches(replica.Log));
            }

            var shown = replica.ReadAllCommitted().SelectMany(read => read.Records).Select(record => record.Offset);
            AssertSame($"committed records on broker {broker}", _committed.Where(IsCopied), shown.Where(IsCopied));
        }

        if (!_cleanup.KeepsAll(_partition.Topic))
        {
            return;
        }

        AssertSame(
            "the aborted transactions",
            _openByProducer.Select(open => (open.Key, open.Value[0])).Order(),
            _switched.Aborted.Select(aborted => (aborted.ProducerId, aborted.FirstOffset)).Order());
    }

    private bool IsCopied(long offset) => offset >= _keptFrom && offset < _switched.SwitchOffset;

    // The checksum covers all but the offset and the leader epoch, which is each cluster's own.
    private List<string> ReadBatches(PartitionLog log)
    {
        List<string> found = [];
        using var batches = log.ReadBatches(_keptFrom, _switched.SwitchOffset);
        while (batches.MoveNext())
        {
            found.Add($"{batches.Header.Crc:x8} at {batches.Header.BaseOffset}");
        }

        return found;
    }

    private void FollowTransactions(RecordBatchView batch)
    {
        var header = batch.Header;
        foreach (var record in batch)
        {
            if (!header.IsTransactional)
            {
                _committed.Add(record.Offset);
            }
            else if (!header.IsControl)
            {
                _openByProducer.TryAdd(header.ProducerId, []);
                _openByProducer[header.ProducerId].Add(record.Offset);
            }
            else if (_openByProducer.Remove(header.ProducerId, out var offsets)
                && ControlRecord.TryReadKey(record.Key, out var type) && type == ControlRecordType.Commit)
            {
                _committed.UnionWith(offsets);
            }
        }
    }

    private void AssertSame<T>(string what, IEnumerable<T> wanted, IEnumerable<T> found)
    {
        if (!wanted.SequenceEqual(found))
        {
            throw new SimulationFailure($"{_partition}, switched at {_switched.SwitchOffset}: {what} lack "
                + $"[{string.Join(", ", wanted.Except(found).Take(5))}] and have "
                + $"[{string.Join(", ", found.Except(wanted).Take(5))}] instead");
        }
    }
}
