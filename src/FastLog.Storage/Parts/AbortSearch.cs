using FastLog.Storage.Transactions;

namespace FastLog.Storage;

/// <summary>Finds aborted transactions in the transaction indexes of a log's segments (KIP-98).</summary>
internal readonly struct AbortSearch(SegmentSet set)
{
    // Kept from fetch to fetch: nearly always it stays empty.
    [ThreadStatic]
    private static List<AbortedTransactionEntry>? _abortedEntries;

    /// <summary>Adds the aborted transactions that reach into a range of offsets, as Fetch tells them.</summary>
    /// <param name="fetchOffset">The first offset of the range.</param>
    /// <param name="upperBoundOffset">The end of the range, exclusive.</param>
    /// <param name="aborted">Takes the transactions, in the order of their markers.</param>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    public void AbortedTransactions(long fetchOffset, long upperBoundOffset, List<AbortedTransaction> aborted)
    {
        ArgumentNullException.ThrowIfNull(aborted);
        List<AbortedTransactionEntry> entries = _abortedEntries ??= [];
        FindAborted(fetchOffset, upperBoundOffset, entries);
        foreach (AbortedTransactionEntry entry in entries)
            aborted.Add(new AbortedTransaction(entry.ProducerId, entry.FirstOffset));
    }

    /// <summary>The aborted transactions that reach into a range of offsets.</summary>
    /// <exception cref="DiskException">Their index cannot be read.</exception>
    public List<AbortedTransaction> AbortedBetween(long firstOffset, long endOffset)
    {
        List<AbortedTransactionEntry> entries = [];
        FindAborted(firstOffset, endOffset, entries);
        return entries.ConvertAll(entry => new AbortedTransaction(entry.ProducerId, entry.FirstOffset));
    }

    /// <summary>The aborted transactions that reach into a range below the last stable offset.</summary>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    public AbortedRange[] AbortedRanges(long firstOffset, long endOffset)
    {
        List<AbortedTransactionEntry> found = [];
        FindAborted(firstOffset, endOffset, found);
        return [.. found.Select(entry => new AbortedRange(entry.ProducerId, entry.FirstOffset, entry.LastOffset))];
    }

    /// <summary>The entries of the aborted transactions that reach into a range; the list is cleared first.</summary>
    public void FindAborted(long fromOffset, long upperBoundOffset, List<AbortedTransactionEntry> found)
    {
        found.Clear();
        var segments = set.Segments;
        for (int i = segments.FloorIndex(fromOffset); i < segments.Length; i++)
        {
            if (TryCollect(segments[i], fromOffset, upperBoundOffset, found) is { } isComplete)
            {
                if (isComplete)
                    return;
                continue;
            }
            if (segments == set.Segments)
                throw new LogUnavailableException(set.Partition);
            // Replaced or removed meanwhile: look again at what is there now.
            found.Clear();
            segments = set.Segments;
            i = segments.FloorIndex(fromOffset) - 1;
        }
    }

    /// <summary>Null when the segment cannot be read (any more).</summary>
    private bool? TryCollect(
        LogSegment segment, long fromOffset, long upperBoundOffset, List<AbortedTransactionEntry> found)
    {
        if (!segment.Log.TryAcquire())
            return null;
        try
        {
            return segment.Transactions.Collect(fromOffset, upperBoundOffset, found);
        }
        catch (DiskException failure)
        {
            if (set.IsUsable && !set.IsBeingCut && !segment.Log.IsRetired)
                set.Store.Resources.ReportFailedFile(failure);
            return null;
        }
        finally
        {
            segment.Log.Dispose();
        }
    }
}
