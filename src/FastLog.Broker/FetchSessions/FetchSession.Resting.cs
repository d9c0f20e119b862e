using FastLog.Broker.Delayed;
using FastLog.Protocol;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.FetchSessions;

/// <content>
/// A partition whose fetcher has all of it rests: fetches pass it over until its log wakes it or a request names it.
/// What moves no offset (a new leader epoch, a later log start, a lost right) is found by a sweep. After a change of
/// the cluster that takes all partitions, and otherwise a few in turn, so its cost is the same among many.
/// </content>
public sealed partial class FetchSession
{
    /// <summary>The usual wait of a fetch, which hears of such things no sooner.</summary>
    internal const int ConsumerSweepMs = 500;

    /// <summary>A follower's sweep also lets it join the in-sync replicas of a partition without new records.</summary>
    internal const int FollowerSweepMs = 100;

    internal const int SweptMax = 16;

    private readonly LinkedList<SessionPartition> _resting = new();

    // Logs take only this lock, so a flusher never waits while a response is built. It guards the next two fields.
    private readonly Lock _waking = new();
    private readonly Queue<SessionPartition> _woken = new();
    private FetchOperation? _waiting;

    // Those of the newest fetch. An older one, whose client has given up on it, takes no more partitions.
    private FetchReads? _reads;
    private long _sweepAtMs;
    private (long ChangesCount, int FollowerId, long FollowerEpoch) _sweptAllAt;
    private bool _isClosed;

    /// <summary>Ends the rest of some partitions or of all, if that is due. A request calls it when it arrives.
    /// </summary>
    public void Sweep(ReplicaRegistry replicas, in FetchLimits limits, long nowMs)
    {
        // A late request may have waited while this leader was replaced, which each partition has to know.
        var isUnusual = limits.IsFollower != Privileged || (Privileged && Requests.Newest.IsNextLate(replicas.NowMs));
        if (nowMs < _sweepAtMs && !isUnusual)
        {
            return;
        }

        var situation = (replicas.ChangesCount, limits.FollowerId, limits.FollowerEpoch);
        var count = isUnusual || situation != _sweptAllAt ? int.MaxValue : SweptMax;
        (_sweepAtMs, _sweptAllAt) = (nowMs + (Privileged ? FollowerSweepMs : ConsumerSweepMs), situation);
        for (; count > 0 && _resting.First is { } longest; count--)
        {
            longest.Value.MoveTo(_ready);
            _isChanged = true;
        }
    }

    /// <summary>A fetch begins: gives it the partitions that may have news.</summary>
    public void Begin(FetchReads reads)
    {
        _reads = reads;
        AddReady(reads);
        AddWoken(reads);
    }

    /// <summary>Gives a fetch that has waited the partitions that were woken meanwhile.</summary>
    /// <param name="reads">What the fetch has so far.</param>
    /// <param name="replicas">Where the partitions are.</param>
    /// <param name="limits">Those of the fetch.</param>
    /// <param name="expiredAtMs">The time, if its wait is up. A consumer's fetch then sweeps if that is due.</param>
    public void GoOn(FetchReads reads, ReplicaRegistry replicas, in FetchLimits limits, long? expiredAtMs)
    {
        if (reads != _reads)
        {
            return;
        }

        if (expiredAtMs is { } nowMs && !limits.IsFollower && !Privileged && !reads.IsWithinPass)
        {
            Sweep(replicas, limits, nowMs);
        }

        if (_isChanged && !reads.IsWithinPass)
        {
            reads.Clear();
            AddReady(reads);
        }

        AddWoken(reads);
    }

    /// <summary>Lets a partition rest if its fetcher was told all, and all is committed.</summary>
    public void RestIfIdle(FetchReads reads, in PartitionRead read)
    {
        var (known, offset) = (read.InSession!, read.Target.FetchOffset);
        var isIdle = read.Error == ErrorCode.None && offset == read.UpperBound && offset == read.HighWatermark
            && read.Target.DurableOffset < 0 && !known.IsUntold;

        // The start of the log is compared last, because a change after the watch has begun wakes the partition.
        if (isIdle && reads == _reads && !_isClosed && known.Node.List == _ready && known.Target == read.Target
            && known.TryWatch(read.Partition!, Privileged ? ReadIsolation.Follower : ReadIsolation.ReadUncommitted)
            && read.Partition!.LogStartOffset == read.LogStartOffset)
        {
            known.MoveTo(_resting);
        }
    }

    /// <summary>Has a fetch called once, when a resting partition is woken: at once if one is already.</summary>
    /// <returns>False if it will not be called, because a newer fetch has begun.</returns>
    public bool TryWait(FetchOperation fetch)
    {
        if (fetch.Reads != _reads)
        {
            return false;
        }

        lock (_waking)
        {
            WakeFetch();
            _waiting = fetch;
            if (_woken.Count > 0 || _isChanged)
            {
                WakeFetch();
            }
        }

        return true;
    }

    /// <summary>Ends a wait; false if the fetch was called, or did not wait. Needs no lock of the owner.</summary>
    public bool StopWaiting(FetchOperation fetch)
    {
        lock (_waking)
        {
            var waits = _waiting == fetch;
            _waiting = waits ? null : _waiting;
            return waits;
        }
    }

    /// <summary>A partition's log has news. Needs no lock of the owner.</summary>
    public void OnWoken(SessionPartition known)
    {
        lock (_waking)
        {
            _woken.Enqueue(known);
            WakeFetch();
        }
    }

    /// <summary>The session has ended: no log keeps it alive. A fetch that still waits gets all partitions.</summary>
    public void Close()
    {
        _isClosed = true;
        foreach (var known in _byName.Values)
        {
            known.StopWatching();
        }
    }

    private void WakeFetch()
    {
        _waiting?.Wake(expired: false);
        _waiting = null;
    }

    private void AddReady(FetchReads reads)
    {
        _isChanged = false;
        foreach (var known in _ready)
        {
            reads.Add(known.Target, known);
        }
    }

    private void AddWoken(FetchReads reads)
    {
        while (TakeWoken() is { } known)
        {
            if (known.Node.List == _resting)
            {
                known.MoveTo(_ready);
                reads.Add(known.Target, known);
            }
        }
    }

    private SessionPartition? TakeWoken()
    {
        lock (_waking)
        {
            return _woken.TryDequeue(out var known) ? known : null;
        }
    }
}
