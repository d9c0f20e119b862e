namespace FastLog.Raft.Quorum;

/// <summary>How far a replica is, as its fetches tell the leader.</summary>
internal sealed class ReplicaProgress
{
    private long _leaderEndAtFetch = -1;

    /// <summary>Its durable end; -1 when it never fetched.</summary>
    public long LogEndOffset { get; private set; } = -1;

    /// <summary>When it last fetched.</summary>
    public long FetchedMs { get; private set; } = -1;

    /// <summary>When it last had all that the leader had; -1 for never.</summary>
    public long CaughtUpMs { get; private set; } = -1;

    /// <summary>The directory that its last fetch named; empty when it named none.</summary>
    public Guid DirectoryId { get; set; }

    /// <summary>The high watermark that the last answer told.</summary>
    public long ToldHighWatermark { get; set; } = -1;

    /// <summary>It has everything before an offset and asks for more.</summary>
    public void OnFetch(long logEndOffset, long leaderEndOffset, long nowMs)
    {
        if (logEndOffset >= leaderEndOffset)
        {
            CaughtUpMs = nowMs;
        }
        else if (_leaderEndAtFetch >= 0 && logEndOffset >= _leaderEndAtFetch)
        {
            // The log grows while it fetches: it had all there was the last time.
            CaughtUpMs = Math.Max(CaughtUpMs, FetchedMs);
        }

        _leaderEndAtFetch = leaderEndOffset;
        LogEndOffset = logEndOffset;
        FetchedMs = nowMs;
    }

    /// <summary>It is alive and asks for a snapshot.</summary>
    public void OnFetchSnapshot(long nowMs) => FetchedMs = nowMs;
}
