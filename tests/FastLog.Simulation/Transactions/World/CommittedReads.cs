using System.Text;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Simulation.Machines;
using FastLog.Storage;
using FastLog.Testing.Transactions;

namespace FastLog.Simulation.Transactions.World;

/// <summary>What a read_committed consumer is shown, which leaves out aborted transactions by itself.</summary>
internal static class CommittedReads
{
    public static IEnumerable<CommittedRead> ReadAllCommitted(this Partition partition)
    {
        for (var offset = partition.LogStartOffset; offset < partition.LastStableOffset;)
        {
            var read = partition.Read(offset, int.MaxValue, ReadIsolation.ReadCommitted, atLeastOneBatch: true);
            if (read.Error != ErrorCode.None)
            {
                throw new SimulationFailure($"{partition} cannot be read from {offset}: {read.Error}");
            }

            if (read.SizeInBytes == 0)
            {
                if (!partition.Settings.IsCompacted || partition.LastStableOffset == partition.Log.LogEndOffset)
                {
                    throw new SimulationFailure($"{partition} has no batch from {offset} to its last stable offset");
                }

                // A high watermark from an old checkpoint may lie in a gap that compaction has left since.
                yield break;
            }

            var bytes = new byte[read.SizeInBytes];
            read.CopyTo(bytes);
            var aborted = read.Aborted.ToArray().Select(one => (one.ProducerId, one.FirstOffset));
            var shown = Show("last", partition.Log.Partition, offset, bytes, [.. aborted]);
            yield return shown;
            offset = shown.ToOffset;
        }
    }

    public static CommittedRead Show(
        string reader,
        TopicPartition partition,
        long fromOffset,
        ReadOnlySpan<byte> bytes,
        List<(long ProducerId, long FirstOffset)> aborted)
    {
        var toOffset = fromOffset;
        List<SeenRecord> shown = [];
        HashSet<long> dropped = [];
        while (!bytes.IsEmpty)
        {
            var batch = new RecordBatchView(bytes);
            var header = batch.Header;
            bytes = bytes[batch.Bytes.Length..];
            toOffset = header.LastOffset + 1;
            dropped.UnionWith(aborted
                .Where(transaction => transaction.FirstOffset <= header.LastOffset)
                .Select(transaction => transaction.ProducerId));
            aborted.RemoveAll(transaction => transaction.FirstOffset <= header.LastOffset);
            foreach (var record in batch)
            {
                if (header.IsControl)
                {
                    if (ControlRecord.TryReadKey(record.Key, out var type) && type == ControlRecordType.Abort)
                    {
                        dropped.Remove(header.ProducerId);
                    }
                }
                else if (record.Offset >= fromOffset
                    && !(header.IsTransactional && dropped.Contains(header.ProducerId)))
                {
                    shown.Add(new SeenRecord(record.Offset, Encoding.UTF8.GetString(record.Key)));
                }
            }
        }

        return new CommittedRead(reader, partition.ToString(), fromOffset, toOffset, shown);
    }
}
