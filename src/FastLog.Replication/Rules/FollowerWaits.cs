namespace FastLog.Replication;

/// <summary>
/// For how long the writes to a partition have waited for followers while the leader's disk was ahead, and for which
/// one. A write reads <see cref="Mark"/> when it begins, and asks <see cref="Since"/> when it ends.
/// </summary>
/// <remarks>One thread at a time calls <see cref="Note"/>. Readers take no lock: the time is one word, and the follower
/// may be that of a moment before.</remarks>
internal sealed class FollowerWaits
{
    /// <summary>The id for no follower.</summary>
    public const int Nobody = -1;

    // When another follower becomes the slow one, it gets the blame after so long at the latest.
    private const int LeadMsMax = 1_000;

    // The total so far, or while a follower is awaited that total minus the time. The lowest bit says which.
    private long _mark;
    private int _awaitedId = Nobody;
    private long _notedMs;

    // Followers take turns in being the last, so the time of the others is deducted from that of the slowest.
    private int _slowestId = Nobody;
    private long _leadMs;

    public long Mark => Volatile.Read(ref _mark);

    /// <summary>From now on writes wait for this follower, or for <see cref="Nobody"/>.</summary>
    public void Note(int awaitedId, long nowMs)
    {
        if (awaitedId == Nobody && _awaitedId == Nobody)
        {
            return;
        }

        var totalMs = TotalAt(_mark, nowMs);
        (_slowestId, _leadMs) = SlowestAt(nowMs);
        (_notedMs, _awaitedId) = (nowMs, awaitedId);
        Volatile.Write(ref _mark, awaitedId == Nobody ? totalMs << 1 : ((totalMs - nowMs) << 1) | 1);
    }

    /// <summary>How long followers were awaited since a mark was read, and which of them most of all.</summary>
    public (long Ms, int FollowerId) Since(long mark, long markedMs, long nowMs) =>
        (Math.Max(0, TotalAt(Mark, nowMs) - TotalAt(mark, markedMs)), SlowestAt(nowMs).Id);

    private static long TotalAt(long mark, long nowMs) => (mark >> 1) + ((mark & 1) * nowMs);

    private (int Id, long LeadMs) SlowestAt(long nowMs)
    {
        var (awaitedId, ms) = (_awaitedId, nowMs - _notedMs);
        return awaitedId == Nobody ? (_slowestId, _leadMs)
            : awaitedId == _slowestId ? (awaitedId, Math.Min(_leadMs + ms, LeadMsMax))
            : ms >= _leadMs ? (awaitedId, Math.Min(ms, LeadMsMax))
            : (_slowestId, _leadMs - ms);
    }
}
