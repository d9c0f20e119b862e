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
    /// <summary>No real log comes near this offset, and beyond it sums of offsets could overflow.</summary>
    public const long OffsetMax = long.MaxValue / 2;

    // Any other would date a segment whose records have none, and retention would go by it.
    private const long NoTimestamp = -1;

    /// <summary>The whole batches before the first that is cut short, of another format, at an impossible offset, or
    /// too far from the first to share a segment with it.</summary>
    public static ReadOnlySequence<byte> Storable(in ReadOnlySequence<byte> records)
    {
        var rest = records;
        long? firstOffset = null;
        while (FetchedBatches.TryReadWhole(rest, out var header)
            && header is { Magic: RecordBatchHeader.CurrentMagic, BaseOffset: >= 0 and <= OffsetMax }
            && header.LastOffsetDelta >= 0
            && header.LastOffset - (firstOffset ??= header.BaseOffset) <= int.MaxValue)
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
        return [.. Empty(firstOffset, endOffset - 1), .. reset];
    }

    /// <summary>A batch without records that takes some offsets, or as many of them as one batch can.</summary>
    public static byte[] Empty(long firstOffset, long endOffset)
    {
        var empty = new byte[RecordBatchHeader.SizeInBytes];
        new RecordBatchHeader
        {
            BaseOffset = firstOffset,
            LastOffsetDelta = (int)Math.Min(endOffset - firstOffset - 1, int.MaxValue - 1),
            MaxTimestamp = NoTimestamp,
            ProducerId = RecordBatchHeader.NoProducerId,
            ProducerEpoch = RecordBatchHeader.NoProducerEpoch,
            BaseSequence = RecordBatchHeader.NoSequence,
        }.WriteEmptyBatchTo(empty);
        return empty;
    }

    private static byte[] Abort(long offset, long producerId, short epoch, long timestampMs)
    {
        using var batch = new RecordBatchBuilder();
        batch.Begin(offset, producerId: producerId, producerEpoch: epoch, isTransactional: true, isControl: true);
        batch.AppendEndTransaction(timestampMs, false, coordinatorEpoch: 0);
        return batch.Build().ToArray();
    }
}
