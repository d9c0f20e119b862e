using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using FastLog.Records;
using FastLog.Storage;
using FastLog.Storage.Producers;

namespace FastLog.Replication.Mirroring;

/// <summary>What a mirror does with the source's batches, and the few that it writes itself.</summary>
internal static class MirrorBatches
{
    // Any other would date a segment whose records have none, and retention would go by it.
    private const long NoTimestamp = -1;

    /// <summary>The whole batches before the first that is cut short or of another format.</summary>
    public static ReadOnlySequence<byte> Storable(in ReadOnlySequence<byte> records)
    {
        var rest = records;
        while (FetchedBatches.TryReadWhole(rest, out var header) && header.Magic == RecordBatchHeader.CurrentMagic)
        {
            rest = rest.Slice(header.TotalSizeInBytes);
        }

        return records.Slice(0, rest.Start);
    }

    /// <summary>The message format of the first batch, if it is one that no log can store.</summary>
    public static int? ForeignFormatOf(in ReadOnlySequence<byte> records) =>
        new SequenceReader<byte>(records).TryPeek(RecordBatchHeader.MagicOffset, out var magic)
        && magic != RecordBatchHeader.CurrentMagic
            ? magic
            : null;

    /// <summary>Writes a leader epoch into batches where they lie. No checksum covers it.</summary>
    public static void Stamp(in ReadOnlySequence<byte> records, int leaderEpoch)
    {
        Span<byte> stamp = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(stamp, leaderEpoch);
        for (var rest = records; RecordBatchHeader.TryRead(rest, out var one); rest = rest.Slice(one.TotalSizeInBytes))
        {
            var left = stamp;
            foreach (var part in rest.Slice(RecordBatchHeader.PartitionLeaderEpochOffset, sizeof(int)))
            {
                left[..part.Length].CopyTo(MemoryMarshal.AsMemory(part).Span);
                left = left[part.Length..];
            }
        }
    }

    /// <summary>What ends the source's records: an abort of each open transaction, and a reset of producers.</summary>
    public static byte[] Seal(long offset, IReadOnlyList<ActiveProducer> open, long nowMs) =>
    [
        .. open.SelectMany((one, i) => Abort(offset + i, one.ProducerId, one.ProducerEpoch, nowMs)),
        .. Abort(offset + open.Count, ProducerReset.ProducerId, 0, nowMs),
    ];

    /// <summary>
    /// Takes the place of offsets that the source has deleted, until the log's start has passed them. It ends in a
    /// reset, because the markers of open transactions may have been among them.
    /// </summary>
    public static byte[] Bridge(long firstOffset, long endOffset)
    {
        var reset = Abort(endOffset - 1, ProducerReset.ProducerId, 0, NoTimestamp);
        if (endOffset - firstOffset is 1 or > int.MaxValue)
        {
            return reset;
        }

        // A log that has had a gap can no longer tell a lost segment by it.
        var empty = new byte[RecordBatchHeader.SizeInBytes];
        new RecordBatchHeader
        {
            BaseOffset = firstOffset,
            LastOffsetDelta = (int)(endOffset - firstOffset - 2),
            MaxTimestamp = NoTimestamp,
            ProducerId = RecordBatchHeader.NoProducerId,
            ProducerEpoch = RecordBatchHeader.NoProducerEpoch,
            BaseSequence = RecordBatchHeader.NoSequence,
        }.WriteEmptyBatchTo(empty);
        return [.. empty, .. reset];
    }

    private static byte[] Abort(long offset, long producerId, short epoch, long timestampMs)
    {
        using var batch = new RecordBatchBuilder();
        batch.Begin(offset, producerId: producerId, producerEpoch: epoch, isTransactional: true, isControl: true);
        batch.AppendEndTransaction(timestampMs, false, coordinatorEpoch: 0);
        return batch.Build().ToArray();
    }
}
