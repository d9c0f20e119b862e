namespace FastLog.Storage;

/// <summary>A run of batches that were checked one by one; see <see cref="CheckedBatches"/>.</summary>
/// <param name="End">Where the run ends in the file.</param>
/// <param name="NextOffset">All records below it, from the run's start on, are in the run.</param>
/// <param name="IsDamaged">It ends because what lies there is not as it was written.</param>
internal readonly record struct CheckedRun(int End, long NextOffset, bool IsDamaged)
{
    /// <summary>
    /// Whether the batches that begin from one position to another are sound. Unless they are fresh or were checked a
    /// moment ago, their whole blocks are checked now; so false may also mean that a batch near them is damaged.
    /// </summary>
    public static bool IsSound(in SegmentView view, int start, int lastStart)
    {
        var (verified, size) = (view.Segment.Verified, view.SizeInBytes);
        if (FindUnchecked(view, start, lastStart, out var end) is not { } from)
        {
            return true;
        }

        var cachedFrom = view.Segment.Log.CachedFrom;
        var blocksEnd = ((end - 1L) / VerifiedBytes.BlockBytes + 1) * VerifiedBytes.BlockBytes;
        using var batches = new CheckedBatches(view, Math.Max(StartBefore(view, from), start < from ? start : 0));
        while (batches.NextPosition < Math.Min(blocksEnd, size))
        {
            if (!batches.MoveNext() || (batches.Position >= from && !batches.IsSound()))
            {
                return false;
            }
        }

        var isAtEnd = batches.NextPosition == size;
        verified.Add(from, isAtEnd && view.IsSealed ? blocksEnd : batches.NextPosition, size, view.NowMs);
        if (isAtEnd && !view.IsSealed)
        {
            verified.AddTail(from, view.NowMs);
        }

        if (cachedFrom < batches.NextPosition)
        {
            verified.NoteCheckedInMemory(batches.NextPosition);
        }

        return true;
    }

    /// <summary>The first block between two positions that is neither fresh nor checked; null when there is none.
    /// </summary>
    /// <param name="view">The segment.</param>
    /// <param name="start">The first position.</param>
    /// <param name="last">The last one.</param>
    /// <param name="end">Where the range ends without its fresh bytes.</param>
    public static int? FindUnchecked(in SegmentView view, int start, long last, out int end)
    {
        var (verified, size) = (view.Segment.Verified, view.SizeInBytes);
        var freshFrom = view.IsSealed ? size : Math.Min(size, verified.FreshFrom(size, view.NowMs));
        end = (int)Math.Min(last + 1, freshFrom);
        return verified.FindUnchecked(start, end, view.NowMs);
    }

    /// <summary>The longest run from a batch's start on that is sound, within a read's limits.</summary>
    public static CheckedRun Find(in SegmentView view, int start, int maxBytes, long limit, bool atLeastOneBatch)
    {
        using var batches = new CheckedBatches(view, StartBefore(view, start));
        while (batches.NextPosition < start && batches.MoveNext())
        {
        }

        if (batches.NextPosition != start)
        {
            batches.JumpTo(start);
        }

        var wanted = (long)start + Math.Max(maxBytes, 0);
        var run = new CheckedRun(start, view.Segment.BaseOffset, IsDamaged: false);
        while (batches.MoveNext())
        {
            if (!batches.IsSound())
            {
                return run with { IsDamaged = true };
            }

            var header = batches.Header;
            var fits = batches.NextPosition <= wanted || (batches.Position == start && atLeastOneBatch);
            if (header.LastOffset >= limit || !fits)
            {
                return run with { NextOffset = Math.Min(limit, header.BaseOffset) };
            }

            run = new CheckedRun(batches.NextPosition, header.NextOffset, IsDamaged: false);
        }

        return batches.IsBroken ? run with { IsDamaged = true } : run with { NextOffset = view.NextOffset };
    }

    // A batch is judged by the one before it too.
    private static int StartBefore(in SegmentView view, int position) =>
        position == 0 ? 0 : Math.Max(0, view.Segment.Index.BatchStartAtOrBefore(position - 1));
}
