using System.Buffers;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Replication.Tiering;

/// <summary>Reads a partition as a consumer with read_committed sees it: no markers, no aborted batches.</summary>
internal static class CommittedBatches
{
    /// <summary>Reads from an offset until it has about so many bytes, or has reached a stable offset.</summary>
    /// <exception cref="IOException">The log cannot be read.</exception>
    public static (ReadOnlyMemory<byte> Bytes, long EndOffset) Read(
        Partition partition, long offset, long stableOffset, int bytesMax)
    {
        var kept = new ArrayBufferWriter<byte>();
        offset = Math.Max(offset, partition.LogStartOffset);
        while (offset < stableOffset && kept.WrittenCount < bytesMax)
        {
            var read = partition.Read(
                offset, bytesMax - kept.WrittenCount, ReadIsolation.ReadCommitted, atLeastOneBatch: true);
            if (read.Error != ErrorCode.None || read.EndOffset < stableOffset)
            {
                read.Release();
                throw new IOException($"offset {offset} cannot be read ({read.Error.Name()})");
            }

            var batches = kept.GetSpan(read.SizeInBytes)[..read.SizeInBytes];
            read.CopyTo(batches);
            kept.Advance(MoveCommittedToFront(batches, [.. read.Aborted]));
            offset = read.SizeInBytes > 0 ? read.NextOffset : read.EndOffset;
        }

        return (kept.WrittenMemory, offset);
    }

    private static int MoveCommittedToFront(Span<byte> batches, List<AbortedTransaction> aborted)
    {
        var keptBytes = 0;
        for (var rest = batches; !rest.IsEmpty;)
        {
            var batch = new RecordBatchView(rest);
            var header = batch.Header;
            if (!batch.IsCrcValid)
            {
                throw new IOException($"the batch at offset {header.BaseOffset} is damaged");
            }

            if (header.IsControl)
            {
                aborted.RemoveAll(Holds);
            }
            else if (header.RecordsCount > 0 && !(header.IsTransactional && aborted.Exists(Holds)))
            {
                batch.Bytes.CopyTo(batches[keptBytes..]);
                keptBytes += batch.Bytes.Length;
            }

            rest = rest[batch.Bytes.Length..];

            bool Holds(AbortedTransaction one) =>
                one.ProducerId == header.ProducerId && one.FirstOffset <= header.LastOffset;
        }

        return keptBytes;
    }
}
