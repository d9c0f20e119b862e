namespace FastLog.Replication;

/// <summary>When a follower's request arrived, and when it is answered at the latest. Times are those of the
/// leader's state.</summary>
public readonly record struct FollowerRequest(long AtMs, long DueMs)
{
    /// <summary>With a fetch's default wait, this is still less than it takes to replace a silent leader.</summary>
    internal const int LateMsMax = 300;

    // A follower that catches up asks for no wait, and a new leader has had no fetch. Neither is late any sooner.
    private const int WaitMsMin = 500;

    public static FollowerRequest None { get; } = new(long.MinValue / 2, long.MinValue / 2);

    /// <summary>Whether the follower's next request should have come by now.</summary>
    public bool IsNextLate(long nowMs) => IsNextLate(AtMs, DueMs, nowMs);

    internal static bool IsNextLate(long atMs, long dueMs, long nowMs) =>
        nowMs - Math.Max(dueMs, atMs + WaitMsMin) > LateMsMax;
}

/// <summary>The newest request of a follower's fetch session. It counts as a fetch of all the session's partitions,
/// so nobody has to tell each of them that the follower is alive.</summary>
public sealed class SessionRequests
{
    private long _atMs = FollowerRequest.None.AtMs;
    private long _dueMs = FollowerRequest.None.DueMs;

    /// <summary>To be set only after the partitions that the request changes were told. If it is late, that is all of
    /// them.</summary>
    public FollowerRequest Newest
    {
        // In these orders, a reader may get the due time of a request before its arrival, but never the reverse.
        get => new(Volatile.Read(ref _atMs), Volatile.Read(ref _dueMs));
        set
        {
            Volatile.Write(ref _dueMs, value.DueMs);
            Volatile.Write(ref _atMs, value.AtMs);
        }
    }
}

/// <summary>One partition's part in the requests of a session. Any thread may read it.</summary>
public sealed class FollowerPresence(SessionRequests requests)
{
    // What has counted last, while the session's requests do not.
    private readonly SessionRequests _last = new();
    private volatile bool _hasEnded = true;

    /// <summary>The newest request that has counted for the partition.</summary>
    public FollowerRequest Newest
    {
        get
        {
            // In this order, a request that comes after the end is never seen.
            var ofSession = requests.Newest;
            return _hasEnded ? _last.Newest : ofSession;
        }
    }

    /// <summary>The leader has taken the partition's fetch, and the session's further requests repeat it.</summary>
    public void Begin() => _hasEnded = false;

    /// <summary>The follower no longer fetches the partition in this session, or the leader refuses that.</summary>
    public void End()
    {
        if (!_hasEnded)
        {
            _last.Newest = requests.Newest;
            _hasEnded = true;
        }
    }
}
