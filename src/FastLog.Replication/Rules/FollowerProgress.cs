namespace FastLog.Replication;

/// <summary>What the leader of a partition knows of one follower: how far it is, and when it last was at the log's end.
/// A state machine: times are given, in ms of any steady clock.</summary>
internal sealed class FollowerProgress
{
    private const long Unknown = -1;
    private const long Never = long.MinValue / 2;

    private long _lastFetchMs = Never;
    private long _dueMs = Never;
    private long _leaderEndAtLastFetch = long.MaxValue;
    private bool _hasAll;

    // While a partition changes its lane, two sessions fetch it, and either may be the one that goes on.
    private (FollowerPresence? One, FollowerPresence? Other) _sessions;

    // The follower has fetched all that the leader had at this time, and has yet to say that it is synced.
    private (long LeaderEnd, long AtMs)? _awaitedSync;

    /// <summary>All below is on the follower's disk; -1 before its first fetch.</summary>
    public long DurableEnd { get; private set; } = Unknown;

    /// <summary>Start of the follower's log; -1 when not known.</summary>
    public long LogStartOffset { get; private set; } = Unknown;

    /// <summary>Epoch of the broker that fetched last; -1 when not known.</summary>
    public long BrokerEpoch { get; private set; } = Unknown;

    /// <summary>When the leader last had no more than what is on the follower's disk.</summary>
    public long CaughtUpMs { get; private set; } = Never;

    /// <summary>When it last fetched.</summary>
    public long LastFetchMs => Math.Max(_lastFetchMs, NewestOfSessions.AtMs);

    /// <summary>When that fetch is answered at the latest.</summary>
    public long NextFetchDueMs => NewestOfSessions is var newest && newest.AtMs > _lastFetchMs ? newest.DueMs : _dueMs;

    /// <summary>How far it has compacted; for a broker that does not say, how far it has the log. 0 before its first
    /// fetch.</summary>
    public long CleanedOffset { get; private set; }

    private FollowerRequest NewestOfSessions
    {
        get
        {
            var (one, other) = (NewestOf(_sessions.One), NewestOf(_sessions.Other));
            return one.AtMs >= other.AtMs ? one : other;
        }
    }

    /// <summary>It left the in-sync replicas: that it kept up before counts no more.</summary>
    public void FallBehind() =>
        (CaughtUpMs, _leaderEndAtLastFetch, _awaitedSync, _hasAll) = (Never, long.MaxValue, null, false);

    /// <summary>A follower that had all has kept up with each request of its session, until the log grew.</summary>
    public void NoteSessions(long leaderEndOffset)
    {
        CaughtUpMs = _hasAll ? Math.Max(CaughtUpMs, LastFetchMs) : CaughtUpMs;
        _hasAll &= DurableEnd >= leaderEndOffset;
    }

    /// <summary>A leader begins, or the follower joined: it has its time to show that it keeps up.</summary>
    public void GiveTime(long nowMs) => CaughtUpMs = Math.Max(CaughtUpMs, nowMs);

    /// <summary>The follower fetched.</summary>
    public void OnFetch(in FollowerFetch fetch, long leaderEndOffset, long nowMs)
    {
        if (_awaitedSync is { } awaited)
        {
            _awaitedSync = null;
            Credit(fetch, awaited.LeaderEnd, awaited.AtMs);
        }

        // Under a steady load it is never at the end, but it has what was the end when it fetched before.
        Credit(fetch, _leaderEndAtLastFetch, _lastFetchMs);
        Credit(fetch, leaderEndOffset, nowMs);

        DurableEnd = fetch.DurableEnd;
        LogStartOffset = fetch.LogStartOffset;
        BrokerEpoch = fetch.BrokerEpoch;
        CleanedOffset = fetch.CleanedOffset < 0 ? fetch.DurableEnd : fetch.CleanedOffset;
        _leaderEndAtLastFetch = leaderEndOffset;
        (_lastFetchMs, _dueMs, _hasAll) = (nowMs, nowMs + fetch.WaitMsMax, fetch.DurableEnd >= leaderEndOffset);
        if (fetch.Presence is { } presence && presence != _sessions.One && presence != _sessions.Other)
        {
            var isOneNewer = NewestOf(_sessions.One).AtMs >= NewestOf(_sessions.Other).AtMs;
            _sessions = (presence, isOneNewer ? _sessions.One : _sessions.Other);
        }
    }

    /// <summary>Whether the follower has all, or had it no longer ago than replica.lag.time.max.ms.</summary>
    public bool IsCaughtUp(long leaderEndOffset, long nowMs, long lagMsMax) =>
        DurableEnd == leaderEndOffset || nowMs - CaughtUpMs <= lagMsMax;

    private static FollowerRequest NewestOf(FollowerPresence? presence) => presence?.Newest ?? FollowerRequest.None;

    private void Credit(in FollowerFetch fetch, long leaderEnd, long atMs)
    {
        if (fetch.DurableEnd >= leaderEnd)
        {
            CaughtUpMs = Math.Max(CaughtUpMs, atMs);
        }
        else if (fetch.FetchOffset >= leaderEnd)
        {
            // The oldest stays: a follower that streams would never reach the newest.
            _awaitedSync ??= (leaderEnd, atMs);
        }
    }
}
