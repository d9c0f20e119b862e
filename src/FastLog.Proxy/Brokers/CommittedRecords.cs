using System.Buffers;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Proxy.Brokers;

/// <summary>Walks the records of a fetch that a reader may see: no markers, and none of aborted transactions.</summary>
internal static class CommittedRecords
{
    // A batch may unpack to many MiB, and the memory is made for one such batch at a time.
    private static readonly Lock LargeTurn = new();

    /// <summary>Returns false to end the walk.</summary>
    public delegate bool Visitor(in RecordView record);

    /// <returns>The offset after the last whole batch, or <paramref name="offset"/> if there is none.</returns>
    /// <exception cref="ProxyException">A batch is damaged.</exception>
    public static long Walk(FetchResponse.PartitionData data, long offset, Visitor visit)
    {
        var bytes = data.Records.Bytes;
        var aborted = new AbortedTransactions();
        aborted.Load(data.AbortedTransactions);
        using PooledBufferWriter joined = new(), unpacked = new();
        try
        {
            if (!FetchedBatches.TryCut(ref bytes, out var nextOffset, out _))
            {
                throw new RecordFormatException("It is incomplete, or of a format older than Kafka 0.11.");
            }

            for (var goesOn = true; goesOn && RecordBatchHeader.TryRead(bytes, out var header);)
            {
                var size = (int)header.TotalSizeInBytes;
                var whole = joined.GetSpan(size)[..size];
                bytes.Slice(0, size).CopyTo(whole);
                bytes = bytes.Slice(size);
                var batch = new RecordBatchView(whole);
                if (!batch.IsCrcValid)
                {
                    throw new RecordFormatException("Its CRC does not match.");
                }

                goesOn = aborted.IsAborted(header, MarkerOf(batch)) || header.IsControl
                    || VisitBatch(batch, unpacked, offset, visit);
            }

            return Math.Max(offset, nextOffset);
        }
        catch (RecordFormatException e)
        {
            throw new ProxyException(
                ProxyError.KafkaError,
                $"{ErrorCode.CorruptMessage.Name()}: A batch at or after offset {offset} cannot be read. {e.Message}");
        }
    }

    private static ControlRecordType? MarkerOf(RecordBatchView batch) =>
        batch.Header.IsControl && batch.GetEnumerator() is var records && records.MoveNext()
        && ControlRecord.TryReadKey(records.Current.Key, out var type)
            ? type
            : null;

    private static bool VisitBatch(RecordBatchView batch, PooledBufferWriter unpacked, long offset, Visitor visit)
    {
        RecordEnumerator records;
        try
        {
            records = batch.Records(unpacked, Unpacking.CommonBytesMax);
        }
        catch (RecordFormatException)
        {
            lock (LargeTurn)
            {
                using var large = new PooledBufferWriter();
                return VisitAll(batch.Records(large, Unpacking.BytesMax), offset, visit);
            }
        }

        return VisitAll(records, offset, visit);
    }

    private static bool VisitAll(RecordEnumerator records, long offset, Visitor visit)
    {
        foreach (var record in records)
        {
            if (record.Offset >= offset && !visit(record))
            {
                return false;
            }
        }

        return true;
    }
}
