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
        IUploadSource partition, long offset, long stableOffset, int bytesMax)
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

    /// <summary>The header of the last of some batches; null for none.</summary>
    public static RecordBatchHeader? LastOf(ReadOnlySpan<byte> batches)
    {
        RecordBatchHeader? last = null;
        for (; RecordBatchHeader.TryRead(batches, out var header); batches = batches[(int)header.TotalSizeInBytes..])
        {
            last = header;
        }

        return last;
    }

    /// <summary>Whether a partition has another batch in the place of one that it had. Compaction only takes records
    /// out of a batch, or removes it.</summary>
    /// <exception cref="IOException">The log cannot be read.</exception>
    public static bool HasReplaced(IUploadSource partition, RecordBatchHeader old) =>
        LastOf(Read(partition, old.LastOffset, old.NextOffset, bytesMax: 1).Bytes.Span) is { } own
        && own.BaseOffset <= old.LastOffset
        && ((own.BaseOffset, own.PartitionLeaderEpoch) != (old.BaseOffset, old.PartitionLeaderEpoch)
            || (own.RecordsCount == old.RecordsCount && own.MaxTimestamp != old.MaxTimestamp));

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
