using FastLog.Records;

namespace FastLog.Storage;

/// <content>
/// Reading for consumers. Compaction leaves batches that hold no record any more, or none from some offset on. Many
/// clients that are given nothing else ask again for the same offset, for ever: so they are given what follows.
/// </content>
public sealed partial class PartitionLog
{
    /// <summary>
    /// <see cref="Read"/> for a consumer: what comes holds a record at or beyond the offset, if there is one below the
    /// upper bound. Else it may be batches without any: they tell how far the offsets go, and
    /// <see cref="ReadResult.IsWithoutRecords"/> is set.
    /// </summary>
    /// <param name="offset">Where to start.</param>
    /// <param name="maxBytes">The most bytes wanted.</param>
    /// <param name="upperBoundOffset">Batches that reach it or lie beyond are left out.</param>
    /// <param name="atLeastOneBatch">Return the first batch even if it is larger.</param>
    public ReadResult ReadRecords(long offset, int maxBytes, long upperBoundOffset, bool atLeastOneBatch)
    {
        _gatherRule.NoteConsumer();
        var read = Read(offset, maxBytes, upperBoundOffset, atLeastOneBatch);
        if (!MayHaveGaps)
        {
            return read;
        }

        while (read.SizeInBytes > 0 && !HoldsRecord(read, offset))
        {
            var next = Read(read.NextOffset, maxBytes, upperBoundOffset, atLeastOneBatch);
            if (next.Status == ReadStatus.Ok && next.SizeInBytes == 0)
            {
                return read with { IsWithoutRecords = true };
            }

            read.Lease!.Dispose();
            read = next;
        }

        return read;
    }

    private bool HoldsRecord(in ReadResult read, long offset)
    {
        BatchScanner scanner = new(
            read.Lease!.File, stackalloc byte[BatchScanner.WindowBytes], read.Position,
            read.Position + read.SizeInBytes);
        var isThinnedAtOffset = false;
        while (scanner.MoveNext())
        {
            var header = scanner.Header;
            var reachesBack = header.BaseOffset < offset && header.RecordsCount <= header.LastOffsetDelta;
            if (header.RecordsCount > 0 && !reachesBack)
            {
                return true;
            }

            isThinnedAtOffset |= header.RecordsCount > 0;
        }

        // What cannot be read is for the consumer to find out.
        return scanner.IsBroken || (isThinnedAtOffset && HoldsRecordInFirstBatch(offset, read.NextOffset));
    }

    // The only batch that starts before the offset is the first one.
    private bool HoldsRecordInFirstBatch(long offset, long upperBoundOffset)
    {
        using PooledBufferWriter scratch = new();
        using var batches = ReadBatches(offset, upperBoundOffset, readBytesMax: 0);
        if (!batches.MoveNext())
        {
            return true;
        }

        try
        {
            foreach (var record in new RecordBatchView(batches.Batch.Span).Records(
                scratch, DecompressedSizeMaxBytes))
            {
                if (record.Offset >= offset)
                {
                    return true;
                }
            }

            return false;
        }
        catch (RecordFormatException)
        {
            return true;
        }
    }
}
