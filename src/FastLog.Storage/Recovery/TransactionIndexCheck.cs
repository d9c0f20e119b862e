using Microsoft.Extensions.Logging;

namespace FastLog.Storage.Recovery;

/// <summary>Finds the transaction indexes that a start cannot trust. The replay of producers fills them.</summary>
internal sealed class TransactionIndexCheck(ILogger logger)
{
    /// <summary>The base offsets of their segments.</summary>
    public HashSet<long> Unindexed { get; } = [];

    /// <returns>Whether a file was changed.</returns>
    public bool ResetIfUnsound(
        LogSegment segment, long limit, bool isTrusted, HashSet<string> names, Dictionary<long, SegmentList.Entry> list)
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

        if (exists)
        {
            segment.Transactions.Reset();
        }

        Unindexed.Add(segment.BaseOffset);
        return exists;
    }

    /// <summary>Syncs those that were filled again.</summary>
    public void Flush(IEnumerable<LogSegment> segments)
    {
        foreach (var segment in segments.Where(one => Unindexed.Contains(one.BaseOffset)))
        {
            using var held = segment.Log.Acquire();
            segment.Transactions.Flush();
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
