using System.Text;
using FastLog.Records;
using FastLog.Registry.State;
using FastLog.Storage.Producers;

namespace FastLog.Registry.Store;

/// <summary>Between the registry's records and record batches.</summary>
internal static class SchemaBatches
{
    public const int UnpackedBytesMax = 100 << 20;

    public static byte[] Pack(IEnumerable<SchemaRecord> records, long timestampMs)
    {
        using var batch = new RecordBatchBuilder();
        batch.Begin();
        foreach (var (key, value) in records)
        {
            batch.TryAppend(
                timestampMs, Encoding.UTF8.GetBytes(key), false, Encoding.UTF8.GetBytes(value ?? ""), value is null);
        }

        return batch.Build().ToArray();
    }

    /// <summary>The records from an offset on, and the offset behind the last batch.</summary>
    /// <exception cref="RecordFormatException">A batch is damaged.</exception>
    public static (List<(long Offset, SchemaRecord Record)> Records, long NextOffset) Unpack(
        ReadOnlySpan<byte> batches, long offset)
    {
        List<(long, SchemaRecord)> records = [];
        using var scratch = new PooledBufferWriter();
        while (!batches.IsEmpty)
        {
            var batch = new RecordBatchView(batches);
            if (!batch.IsCrcValid)
            {
                throw new RecordFormatException($"The batch at offset {batch.Header.BaseOffset} has a wrong CRC.");
            }

            foreach (var record in batch.Records(scratch, UnpackedBytesMax))
            {
                if (record.Offset >= offset && !batch.Header.IsControl)
                {
                    var value = record.ValueIsNull ? null : Encoding.UTF8.GetString(record.Value);
                    records.Add((record.Offset, new SchemaRecord(Encoding.UTF8.GetString(record.Key), value)));
                }
            }

            offset = Math.Max(offset, batch.Header.NextOffset);
            batches = batches[batch.Bytes.Length..];
        }

        return (records, offset);
    }

    /// <summary>The markers with which the switch of a mirror has ended the records of its source.
    /// Compaction keeps them. Those without a timestamp only bridge deleted offsets.</summary>
    public static Queue<RecordBatchHeader> FindSwitches(ReadOnlySpan<byte> batches, long offset)
    {
        Queue<RecordBatchHeader> switches = [];
        while (!batches.IsEmpty)
        {
            var batch = new RecordBatchView(batches);
            var header = batch.Header;
            if (ProducerReset.Matches(header) && header.MaxTimestamp > 0 && header.BaseOffset >= offset)
            {
                switches.Enqueue(header);
            }

            batches = batches[batch.Bytes.Length..];
        }

        return switches;
    }
}
