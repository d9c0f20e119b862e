namespace FastLog.Storage;

/// <summary>A walk over all of a segment that goes on behind damage, and the damaged ranges that it found.</summary>
internal sealed record SegmentSurvey(LogSegment Segment, SegmentHole[] Holes)
{
    public IEnumerable<DamagedRange> Ranges => Holes.Select(hole => hole.Range);

    /// <summary>Offsets whose transactions may end in a hole, so that nobody knows whether they count.</summary>
    public (long FirstOffset, long EndOffset)[] Undecided { get; init; } = [];

    /// <summary>Walks a segment whose files the caller holds.</summary>
    /// <param name="view">The segment.</param>
    /// <param name="mayHaveGaps">Whether compaction may have left its last offsets without records.</param>
    /// <param name="rewrite">Gets the sound batches and the damaged ranges in their order; null for nobody.</param>
    /// <param name="cancellation">Gives up.</param>
    public static SegmentSurvey Run(
        in SegmentView view, bool mayHaveGaps, SegmentRewrite? rewrite, CancellationToken cancellation)
    {
        var segment = view.Segment;
        List<SegmentHole> holes = [];
        var (soundPosition, hasRemains) = (0, false);
        var (soundOffset, resumedAt, entry, isInDamage) = (segment.BaseOffset, 0, 0, false);
        var file = new SalvagedFile(segment.Log.File, view.SizeInBytes);
        var batches = new CheckedBatches(view, 0, file);
        try
        {
            while (batches.NextPosition < view.SizeInBytes)
            {
                cancellation.ThrowIfCancellationRequested();
                var isSound = TryNext(ref batches, file, rewrite);
                if (isSound == true && batches.Header.BaseOffset >= soundOffset)
                {
                    EndDamage(batches.Header.BaseOffset, batches.Position);
                    rewrite?.KeepBatch();
                    soundOffset = batches.Header.NextOffset;
                    soundPosition = resumedAt = batches.NextPosition;
                    continue;
                }

                isInDamage = true;
                hasRemains |= isSound is null || !Placeholder.Matches(batches.Header);
                if (isSound is null)
                {
                    // A wrong length leads anywhere, so the search begins at the last place that is known.
                    while (entry < segment.Index.Count && segment.Index[entry].Position <= resumedAt)
                    {
                        entry++;
                    }

                    var indexed = entry < segment.Index.Count ? segment.Index[entry].Position : int.MaxValue;
                    resumedAt = FindBatch(file, resumedAt, Math.Min(indexed, view.SizeInBytes), soundOffset);
                    batches.JumpTo(resumedAt);
                }
                else if (batches.Header.BaseOffset > soundOffset
                    || batches.Header.LastOffsetDelta >= batches.Header.RecordsCount)
                {
                    // Its wrong offsets must not tell against the next batch.
                    batches.JumpTo(batches.NextPosition);
                }
            }
        }
        finally
        {
            batches.Dispose();
        }

        isInDamage |= !mayHaveGaps && soundOffset < view.NextOffset;
        EndDamage(view.NextOffset, view.SizeInBytes);
        return new SegmentSurvey(segment, [.. holes]);

        void EndDamage(long endOffset, int endPosition)
        {
            if (isInDamage)
            {
                holes.Add(new(new(segment.BaseOffset, soundOffset, endOffset), soundPosition, endPosition, hasRemains));
                rewrite?.Fill(holes[^1]);
                isInDamage = hasRemains = false;
            }
        }
    }

    /// <summary>The holes of a segment whose leader epochs are not known yet.</summary>
    public static SegmentHole[] FindHoles(LogSegment segment, long nextOffset, int sizeInBytes, bool mayHaveGaps)
    {
        var view = new SegmentView(segment, isSealed: true, new LeaderEpochCache(), hasOtherCopies: false, nowMs: 0)
        {
            NextOffset = nextOffset,
            SizeInBytes = sizeInBytes,
        };
        return Run(view, mayHaveGaps, rewrite: null, CancellationToken.None).Holes;
    }

    private static int FindBatch(SalvagedFile file, int position, int end, long offset)
    {
        try
        {
            return BatchSearch.Find(file, position, end, offset);
        }
        catch (DiskException failure) when (failure.IsUnreadable)
        {
            return end;
        }
    }

    /// <summary>Whether the next batch is sound; null where none can be read.</summary>
    private static bool? TryNext(ref CheckedBatches batches, SalvagedFile file, SegmentRewrite? rewrite)
    {
        try
        {
            // A record may have had zeros where the device cannot read it.
            return !batches.MoveNext() ? null
                : batches.IsSound()
                    && !file.HasFailedBetween(batches.Position, batches.NextPosition)
                    && rewrite?.TryRead(ref batches) != false;
        }
        catch (DiskException failure) when (failure.IsUnreadable)
        {
            return null;
        }
    }
}
