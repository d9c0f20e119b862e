using System.Collections.Immutable;
using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Records;
using FastLog.Storage.Segments;

namespace FastLog.Storage;

/// <summary>
/// Finds bytes for readers. No lock, no allocation; only headers are touched, except where bytes may come from the
/// disk: those are checked.
/// <para>Compaction leaves batches that hold no record any more, or none from some offset on. Many clients that are
/// given nothing else ask again for the same offset, for ever: so consumers are given what follows.</para>
/// </summary>
internal sealed class LogReader(SegmentSet set, LogGathering gathering)
{
    /// <summary>What one batch may unpack to while a record is looked for in it.</summary>
    public const int DecompressedSizeMaxBytes = 104857600;

    public SegmentSet Set => set;

    /// <summary>
    /// Finds whole batches to send, from the one that contains the offset on, within one segment.
    /// </summary>
    /// <param name="offset">Where to start; the log's end is allowed and gives nothing.</param>
    /// <param name="maxBytes">The most bytes wanted.</param>
    /// <param name="upperBoundOffset">Batches that reach it or lie beyond are left out (high watermark, last stable offset).</param>
    /// <param name="atLeastOneBatch">Return the first batch even if it is larger than <paramref name="maxBytes"/>.</param>
    public ReadResult Read(long offset, int maxBytes, long upperBoundOffset, bool atLeastOneBatch)
    {
        gathering.NoteRead();
        while (true)
        {
            if (!set.IsUsable)
                return ReadResult.Empty(ReadStatus.StorageError, offset);
            var segments = set.Segments;
            long end = segments[^1].NextOffset;
            if (offset < set.LogStartOffset || offset > end)
            {
                // A cut or a deletion in between moves both ends; only what held all the time is an answer.
                if (segments == set.Segments)
                    return ReadResult.Empty(ReadStatus.OutOfRange, offset);
                continue;
            }
            ReadStatus status = TryRead(segments, offset, maxBytes, Math.Min(upperBoundOffset, end), atLeastOneBatch, out ReadResult result);
            if (status == ReadStatus.Ok || segments == set.Segments)
                return status == ReadStatus.Ok ? result : ReadResult.Empty(status, offset);
        }
    }

    /// <summary>Stands for a <see cref="Read"/> whose upper bound is its offset, and looks at no segment.</summary>
    /// <returns>Null if that read might fail.</returns>
    public ReadResult? TryReadNothing(long offset)
    {
        gathering.NoteRead();
        return set.IsUsable && offset >= set.LogStartOffset ? ReadResult.Empty(ReadStatus.Ok, offset) : null;
    }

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
        var read = Read(offset, maxBytes, upperBoundOffset, atLeastOneBatch);
        if (!set.MayHaveGaps)
        {
            return read;
        }

        try
        {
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
        catch
        {
            read.Lease!.Dispose();
            throw;
        }
    }

    /// <summary>
    /// <see cref="ReadRecords"/> with the aborted transactions among what was read. Both are of one state of the log: compaction
    /// removes an aborted transaction's records, its marker and its entry, and never lets one of them stand alone.
    /// </summary>
    /// <param name="offset">Where to start.</param>
    /// <param name="maxBytes">The most bytes wanted.</param>
    /// <param name="lastStableOffset">Batches that reach it or lie beyond are left out.</param>
    /// <param name="atLeastOneBatch">Return the first batch even if it is larger.</param>
    /// <param name="aborted">Cleared, then takes the transactions.</param>
    public ReadResult ReadCommitted(
        long offset, int maxBytes, long lastStableOffset, bool atLeastOneBatch, List<AbortedTransaction> aborted)
    {
        ArgumentNullException.ThrowIfNull(aborted);
        while (true)
        {
            aborted.Clear();
            var segments = set.Segments;
            var end = Math.Min(lastStableOffset, set.Damage.Offset is null ? long.MaxValue : set.Damage.DecidedEndFrom(offset));
            if (end <= offset && offset < lastStableOffset && offset >= set.LogStartOffset)
            {
                return ReadResult.Empty(ReadStatus.Corrupt, offset);
            }

            ReadResult read = ReadRecords(offset, maxBytes, end, atLeastOneBatch);
            if (read.SizeInBytes == 0)
                return read;
            try
            {
                new AbortSearch(set).AbortedTransactions(offset, read.NextOffset, aborted);
            }
            catch (NeedsDiskException)
            {
                read.Lease!.Dispose();
                throw;
            }
            catch (LogUnavailableException)
            {
                read.Lease!.Dispose();
                return ReadResult.Empty(ReadStatus.StorageError, offset);
            }
            if (segments == set.Segments)
                return read;
            read.Lease!.Dispose();
        }
    }

    /// <summary>Reads the batches one after the other, from the one that contains an offset on.</summary>
    /// <param name="fromOffset">Where to start.</param>
    /// <param name="upperBoundOffset">Batches that reach it or lie beyond are left out.</param>
    /// <param name="readBytesMax">The most bytes to read at once; a batch of any size is taken all the same.</param>
    public BatchCursor ReadBatches(
        long fromOffset, long upperBoundOffset, int readBytesMax = BatchCursor.ReadBytesMax) =>
        new(this, fromOffset, upperBoundOffset, readBytesMax);

    /// <summary>
    /// Whether a <see cref="Read"/> may have to wait for the disk. It only tells which thread should read,
    /// so it may be wrong. It does not touch the log file.
    /// </summary>
    public bool MayReadFromDisk(long offset, int maxBytes)
    {
        var segments = set.Segments;
        if (offset >= segments[^1].NextOffset || offset < set.LogStartOffset)
            return false;
        int index = segments.FloorIndex(offset);
        using var access = DiskAccess.MemoryOnly();
        try
        {
            return !segments[index].IsReady || !SegmentReader.IsAtHand(set.ViewOf(segments, index), offset, maxBytes);
        }
        catch (NeedsDiskException)
        {
            return true;
        }
    }

    /// <summary>
    /// What a <see cref="Read"/> needs from a disk that commits share; null for nothing. The caller is a thread of that
    /// disk, and runs the load before it reads.
    /// </summary>
    public PageLoad? FindLoad(long offset, int maxBytes, BacklogKind kind)
    {
        var segments = set.Segments;
        var index = segments.FloorIndex(offset);
        var segment = segments[index];
        if (!set.IsUsable || offset < set.LogStartOffset || offset >= segment.NextOffset
            || !segment.Log.Disk.IsCurrent || !segment.Log.Disk.Device.HasCommits || !segment.Log.TryAcquire())
        {
            return null;
        }

        using var held = segment.Log;
        try
        {
            set.MakeReady(segment);
            var load = ExactReadAhead.FindLoad(set.ViewOf(segments, index), offset, Math.Max(0, maxBytes), kind);
            if (load is not null)
            {
                gathering.Late.NoteMiss(kind, offset);
                gathering.NoteMiss();
            }

            return load;
        }
        catch (DiskException)
        {
            // The read meets it again, and reports it.
            return null;
        }
    }

    /// <summary>Checks what a <see cref="Read"/> is about to find, and keeps it: for who would read it again.</summary>
    public CheckedBytes Load(long offset, int maxBytes, long upperBoundOffset, bool atLeastOneBatch)
    {
        var segments = set.Segments;
        var kept = new CheckedBytes(set, segments);
        if (set.IsUsable && offset >= segments[0].BaseOffset)
        {
            var limit = Math.Min(upperBoundOffset, segments[^1].NextOffset);
            if (TryRead(segments, offset, maxBytes, limit, atLeastOneBatch, out var found, kept) != ReadStatus.Ok)
            {
                kept.Dispose();
            }

            found.Lease?.Dispose();
        }

        return kept;
    }

    private ReadStatus TryRead(
        ImmutableArray<LogSegment> segments,
        long offset,
        int maxBytes,
        long limit,
        bool atLeastOneBatch,
        out ReadResult result,
        CheckedBytes? kept = null)
    {
        result = ReadResult.Empty(ReadStatus.Ok, offset);
        if (offset >= limit || (maxBytes <= 0 && !atLeastOneBatch))
            return ReadStatus.Ok;
        // Compaction can leave nothing at or behind the offset in its own segment: then the next one has it.
        for (int i = segments.FloorIndex(offset); i < segments.Length && segments[i].BaseOffset < limit; i++)
        {
            LogSegment segment = segments[i];
            if (segment.SizeInBytes == 0)
            {
                if (i + 1 < segments.Length && set.IsUncutSince(segments) && set.IsRefusedAtEndOf(segment, offset))
                    return ReadStatus.Corrupt;
                continue;
            }
            if (!segment.Log.TryAcquire())
                return ReadStatus.StorageError;
            try
            {
                set.MakeReady(segment);
                var view = set.ViewOf(segments, i) with { Kept = kept };
                ExactReadAhead.Begin(view, offset, maxBytes);
                ReadStatus status = SegmentReader.TryFind(
                    view, offset, maxBytes, limit, atLeastOneBatch, out SegmentRegion region);
                if (status == ReadStatus.Corrupt && set.IsUncutSince(segments))
                    set.Damage.ReportBatch(segment, region.Position, offset);
                if (status != ReadStatus.Ok || region.SizeInBytes == 0)
                {
                    if (status != ReadStatus.Ok || !region.IsPastEnd)
                        return status;
                    if (i + 1 < segments.Length && set.IsUncutSince(segments) && set.IsRefusedAtEndOf(segment, offset))
                        return ReadStatus.Corrupt;
                    continue;
                }
                if (region.Position < segment.Log.EvictedEnd)
                {
                    gathering.NoteMiss();
                }

                segment.Log.EnsureOpen();
                gathering.Late.NoteRead(offset, region.NextOffset);
                result = new ReadResult
                {
                    Status = ReadStatus.Ok,
                    Lease = segment.Log,
                    Position = region.Position,
                    SizeInBytes = region.SizeInBytes,
                    Offset = offset,
                    NextOffset = region.NextOffset,
                };
                return ReadStatus.Ok;
            }
            catch (DiskException failure)
            {
                set.ReportIfUnreadable(segments, segment, failure);
                return ReadStatus.StorageError;
            }
            finally
            {
                if (result.Lease is null)
                    segment.Log.Dispose();
            }
        }
        return ReadStatus.Ok;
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
