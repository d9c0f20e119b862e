namespace FastLog.Storage;

/// <content>
/// Finding bytes for readers. No lock, no allocation; only headers are touched, except where bytes may come from the
/// disk: those are checked.
/// </content>
public sealed partial class PartitionLog
{
    /// <summary>
    /// Finds whole batches to send, from the one that contains the offset on, within one segment.
    /// </summary>
    /// <param name="offset">Where to start; the log's end is allowed and gives nothing.</param>
    /// <param name="maxBytes">The most bytes wanted.</param>
    /// <param name="upperBoundOffset">Batches that reach it or lie beyond are left out (high watermark, last stable offset).</param>
    /// <param name="atLeastOneBatch">Return the first batch even if it is larger than <paramref name="maxBytes"/>.</param>
    public ReadResult Read(long offset, int maxBytes, long upperBoundOffset, bool atLeastOneBatch)
    {
        _gatherRule.NoteRead();
        while (true)
        {
            if (!IsUsable)
                return ReadResult.Empty(ReadStatus.StorageError, offset);
            LogSegment[] segments = Segments;
            long end = segments[^1].NextOffset;
            if (offset < LogStartOffset || offset > end)
            {
                // A cut or a deletion in between moves both ends; only what held all the time is an answer.
                if (segments == Segments)
                    return ReadResult.Empty(ReadStatus.OutOfRange, offset);
                continue;
            }
            ReadStatus status = TryRead(segments, offset, maxBytes, Math.Min(upperBoundOffset, end), atLeastOneBatch, out ReadResult result);
            if (status == ReadStatus.Ok || segments == Segments)
                return status == ReadStatus.Ok ? result : ReadResult.Empty(status, offset);
        }
    }

    /// <summary>
    /// Whether a <see cref="Read"/> may have to wait for the disk. It only tells which thread should read,
    /// so it may be wrong. It does not touch the log file.
    /// </summary>
    public bool MayReadFromDisk(long offset, int maxBytes)
    {
        LogSegment[] segments = Segments;
        if (offset >= segments[^1].NextOffset || offset < LogStartOffset)
            return false;
        int index = segments.FloorIndex(offset);
        return !segments[index].IsReady || !SegmentReader.IsAtHand(ViewOf(segments, index), offset, maxBytes);
    }

    /// <summary>Checks what a <see cref="Read"/> is about to find, and keeps it: for who would read it again.</summary>
    public CheckedBytes Load(long offset, int maxBytes, long upperBoundOffset, bool atLeastOneBatch)
    {
        var segments = Segments;
        var kept = new CheckedBytes(this, segments);
        if (IsUsable && offset >= segments[0].BaseOffset)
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
        LogSegment[] segments, long offset, int maxBytes, long limit, bool atLeastOneBatch, out ReadResult result,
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
                if (i + 1 < segments.Length && IsUncutSince(segments) && IsRefusedAtEndOf(segment, offset))
                    return ReadStatus.Corrupt;
                continue;
            }
            if (!segment.Log.TryAcquire())
                return ReadStatus.StorageError;
            try
            {
                MakeReady(segment);
                var view = ViewOf(segments, i) with { Kept = kept };
                ReadStatus status = SegmentReader.TryFind(
                    view, offset, maxBytes, limit, atLeastOneBatch, out SegmentRegion region);
                if (status == ReadStatus.Corrupt && IsUncutSince(segments))
                    Damage.ReportBatch(segment, region.Position, offset);
                if (status != ReadStatus.Ok || region.SizeInBytes == 0)
                {
                    segment.Log.Dispose();
                    if (status != ReadStatus.Ok || !region.IsPastEnd)
                        return status;
                    if (i + 1 < segments.Length && IsUncutSince(segments) && IsRefusedAtEndOf(segment, offset))
                        return ReadStatus.Corrupt;
                    continue;
                }
                if (region.Position < segment.Log.EvictedEnd)
                {
                    _gatherRule.NoteMiss();
                }

                segment.Log.EnsureOpen();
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
                ReportIfUnreadable(segments, segment, failure);
                segment.Log.Dispose();
                return ReadStatus.StorageError;
            }
        }
        return ReadStatus.Ok;
    }

    // A cut shortens the file before readers see the new segments: what they met meanwhile is no damage.
    internal bool IsUncutSince(LogSegment[] segments) => !IsBeingCut && segments == Segments;

    internal SegmentView ViewOf(LogSegment[] segments, int index) =>
        new(segments[index], isSealed: index < segments.Length - 1, _epochs, Damage.HasOtherCopies, NowMs);

    /// <summary>Checks the indexes of a segment before its first use. The caller holds its file.</summary>
    internal void MakeReady(LogSegment segment)
    {
        if (segment.IsReady)
            return;
        SegmentReadying.MakeReady(segment, Config.IndexIntervalBytes, _store.Logger);
        if (segment.IsDamaged)
            Damage.Note(segment.BaseOffset);
    }
}
