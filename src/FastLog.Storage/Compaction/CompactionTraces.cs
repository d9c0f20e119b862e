namespace FastLog.Storage;

/// <summary>What only compaction leaves in a segment: offsets without records, in or between sound batches.</summary>
internal static class CompactionTraces
{
    // A reader waits for the answer, and the oldest records of a segment are the most thinned.
    private const int SearchedBytesMax = 1024 * 1024;

    public static bool AreIn(in SegmentView view)
    {
        if (view.SizeInBytes == 0 || !view.Segment.Log.TryAcquire())
        {
            return false;
        }

        using var held = view.Segment.Log;
        using var batches = new CheckedBatches(view, 0);
        try
        {
            long? nextOffset = null;
            while (batches.NextPosition < SearchedBytesMax && batches.MoveNext() && batches.IsSound())
            {
                // No CRC covers a base offset, and no later batch confirms that of the last one.
                var header = batches.Header;
                if ((header.BaseOffset > nextOffset && batches.NextPosition < view.SizeInBytes)
                    || (header.RecordsCount > 0 && header.RecordsCount <= header.LastOffsetDelta))
                {
                    return true;
                }

                nextOffset = header.NextOffset;
            }
        }
        catch (DiskException failure) when (failure.IsUnreadable || failure.IsRefused)
        {
            // Whoever needs these records reports it.
        }

        return false;
    }
}
