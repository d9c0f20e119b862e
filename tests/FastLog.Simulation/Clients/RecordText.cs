using System.Buffers;
using System.Text;
using FastLog.Records;
using FastLog.Simulation.Machines;
using FastLog.Storage;

namespace FastLog.Simulation.Clients;

/// <summary>A record as <see cref="RecordText"/> has it, with the epoch in which it was written.</summary>
internal readonly record struct ReadRecord(long Offset, string Value, int Epoch, long TimestampMs);

/// <summary>Records as a word each: their value and their key, which together nobody else writes.</summary>
internal static class RecordText
{
    private const int BatchBytesMax = 1 << 20;

    /// <summary>The records of whole batches.</summary>
    public static List<ReadRecord> Read(in ReadOnlySequence<byte> batches)
    {
        var found = new List<ReadRecord>();
        using var scratch = new PooledBufferWriter();
        var bytes = batches.ToArray().AsSpan();
        while (RecordBatchHeader.TryRead(bytes, out var header) && header.TotalSizeInBytes <= bytes.Length)
        {
            var batch = bytes[..(int)header.TotalSizeInBytes];
            if (!new RecordBatchView(batch).IsCrcValid)
            {
                throw new SimulationFailure($"a batch with a wrong checksum is served at offset {header.BaseOffset}");
            }

            foreach (var record in new RecordBatchView(batch).Records(scratch, BatchBytesMax))
            {
                var value = $"{Encoding.UTF8.GetString(record.Value)}/{Encoding.UTF8.GetString(record.Key)}";
                found.Add(new(record.Offset, value, header.PartitionLeaderEpoch, record.TimestampMs));
            }

            bytes = bytes[batch.Length..];
        }

        return found;
    }

    /// <summary>All records of a log.</summary>
    public static List<(long Offset, string Value)> Read(PartitionLog log)
    {
        var found = new List<(long, string)>();
        using var batches = log.ReadBatches(log.LogStartOffset, log.LogEndOffset);
        while (batches.MoveNext())
        {
            var batch = new ReadOnlySequence<byte>(batches.Batch.ToArray());
            found.AddRange(Read(batch).Select(record => (record.Offset, record.Value)));
        }

        return found;
    }
}
