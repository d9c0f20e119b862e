using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// An empty batch with an inverted CRC, which stands for records that a log lacks. It fails every check, so its offsets
/// stay damaged across restarts and no reader passes them.
/// </summary>
internal static class Placeholder
{
    /// <summary>Whether a batch is one. A torn write never is.</summary>
    public static bool Matches(in RecordBatchHeader header)
    {
        if (header is not { RecordsCount: 0, TotalSizeInBytes: RecordBatchHeader.SizeInBytes })
        {
            return false;
        }

        Span<byte> batch = stackalloc byte[RecordBatchHeader.SizeInBytes];
        header.WriteEmptyBatchTo(batch);
        return header.Crc == ~new RecordBatchView(batch).Header.Crc;
    }

    /// <summary>One for each leader epoch of some offsets.</summary>
    public static IEnumerable<byte[]> Between(long firstOffset, long endOffset, LeaderEpochCache epochs)
    {
        foreach (var (_, _, batch) in EmptyBatches(firstOffset, endOffset, epochs))
        {
            RecordBatchHeader.WriteCrc(batch, ~new RecordBatchView(batch).Header.Crc);
            yield return batch;
        }
    }

    /// <summary>The same with right CRCs, for records that are given up.</summary>
    public static IEnumerable<(long FirstOffset, long EndOffset, byte[] Batch)> EmptyBatches(
        long firstOffset, long endOffset, LeaderEpochCache epochs)
    {
        for (var next = firstOffset; next < endOffset;)
        {
            var (epoch, _, epochEnd) = epochs.SpanOf(next);
            var header = new RecordBatchHeader
            {
                BaseOffset = next,
                PartitionLeaderEpoch = epoch,
                LastOffsetDelta = (int)(Math.Min(endOffset, epochEnd) - next - 1),
                MaxTimestamp = RecordBatchHeader.NoTimestamp,
                ProducerId = RecordBatchHeader.NoProducerId,
                ProducerEpoch = RecordBatchHeader.NoProducerEpoch,
                BaseSequence = RecordBatchHeader.NoSequence,
            };
            var batch = new byte[RecordBatchHeader.SizeInBytes];
            header.WriteEmptyBatchTo(batch);
            yield return (next, header.NextOffset, batch);
            next = header.NextOffset;
        }
    }

    /// <summary>Writes a segment of placeholders, and marks it so that every start looks at it.</summary>
    /// <returns>Its end, which is lower than asked where no segment can have so many offsets.</returns>
    public static long WriteSegment(SegmentStore store, long firstOffset, long endOffset, LeaderEpochCache epochs)
    {
        endOffset = Math.Min(endOffset, firstOffset + 1L + int.MaxValue);
        store.TruncationMarker(firstOffset).Mark();
        new SideFile(store.Files, store.PathOf(firstOffset, SegmentNames.Log)).WriteBytes(
            [.. Between(firstOffset, endOffset, epochs).SelectMany(batch => batch)]);
        return endOffset;
    }
}
