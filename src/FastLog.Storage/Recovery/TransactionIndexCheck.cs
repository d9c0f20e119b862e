using FastLog.Storage.Segments;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage.Recovery;

/// <summary>
/// Finds how far a start can trust the transaction indexes, and drops the rest. The replay of producers fills it.
/// </summary>
internal sealed class TransactionIndexCheck(ILogger logger)
{
    /// <summary>By the base offset of each such segment: the offset from which its index lacks the entries.</summary>
    public Dictionary<long, long> Unindexed { get; } = [];

    /// <returns>Whether a file was changed.</returns>
    public bool DropUnproven(
        LogSegment segment,
        long limit,
        bool isTrusted,
        HashSet<string> names,
        Dictionary<long, SegmentList.Entry> list,
        List<IndexMark> marks)
    {
        var exists = names.Contains(SegmentNames.Of(segment.BaseOffset, SegmentNames.TransactionIndex));
        using var held = segment.Log.Acquire();
        var isSound = isTrusted && (!exists || IsSound(segment, limit));
        if (isSound && (!list.TryGetValue(segment.BaseOffset, out var listed)
            || listed.TransactionsChecksum == segment.Transactions.Checksum))
        {
            return false;
        }

        if (isTrusted)
        {
            logger.LogWarning(
                "Rebuilding the transaction index of {Log}: it does not match the log", segment.Log.File.Path);
        }

        var proven = marks.FindLastIndex(mark => exists ? TryKeepBelow(segment, mark) : mark.AbortsChecksum == 0);
        if (exists && proven < 0)
        {
            segment.Transactions.Reset();
        }

        Unindexed[segment.BaseOffset] = proven < 0 ? segment.BaseOffset : marks[proven].Offset;
        return exists;
    }

    /// <summary>Drops the proven entries that lie beyond a log which has lost its end.</summary>
    public void FitTo(LogSegment last)
    {
        if (Unindexed.GetValueOrDefault(last.BaseOffset) > last.NextOffset)
        {
            using var held = last.Log.Acquire();
            last.Transactions.TruncateTo(last.NextOffset);
            Unindexed[last.BaseOffset] = last.NextOffset;
        }
    }

    /// <summary>Syncs those that were filled again.</summary>
    public void Flush(IEnumerable<LogSegment> segments)
    {
        foreach (var segment in segments.Where(one => Unindexed.ContainsKey(one.BaseOffset)))
        {
            using var held = segment.Log.Acquire();
            segment.Transactions.Flush();
        }
    }

    private static bool TryKeepBelow(LogSegment segment, IndexMark mark)
    {
        try
        {
            return segment.Transactions.TryKeepBelow(segment.BaseOffset, mark.Offset, mark.AbortsChecksum);
        }
        catch (DiskException failure) when (failure.IsRefused || failure.IsUnreadable)
        {
            return false;
        }
    }

    private static bool IsSound(LogSegment segment, long limit)
    {
        try
        {
            return segment.Transactions.IsSound(segment.BaseOffset, limit);
        }
        catch (DiskException refusal) when (refusal.IsRefused)
        {
            return false;
        }
    }
}
