using FastLog.Protocol;

namespace FastLog.Replication.Partitions;

/// <summary>Which clients a leader sends away although its metadata says that it leads.</summary>
public enum TurnedAway
{
    /// <summary>All are served.</summary>
    Nobody,

    /// <summary>Producers with acks=all: the leader is cut off from its followers and from the controller.</summary>
    AcksAll,

    /// <summary>Producers and consumers: the leader ails, and others have metadata that it cannot get.</summary>
    Everybody,

    /// <summary>All producers: a majority of the voters may have replaced the leader.</summary>
    Producers,
}

/// <content>A replica that the cluster may have left behind, and that cannot learn it.</content>
public sealed partial class Partition
{
    // A refused offset costs a retry, but sending clients away costs their connections. Overload causes brief doubts.
    private const int DoubtMsMax = 3_000;

    private volatile TurnedAway _turnedAway;
    private volatile bool _isLeftBehind;
    private long? _doubtedSinceMs;

    /// <summary>Who is answered with NOT_LEADER_OR_FOLLOWER for now, so that he looks for another leader.</summary>
    public TurnedAway TurnedAway => _turnedAway;

    /// <summary>
    /// Whether this follower's high watermark may have been noted for other records, as in a folder from a backup.
    /// Neither consumers nor compaction may rely on it until the log has matched its leader's.
    /// </summary>
    public bool IsInDoubt => Replica.Leading != this && Replica.IsOlderCopy;

    /// <summary>Whether this broker leads, as far as its metadata tells.</summary>
    public bool IsLeading => Replica.Leading == this;

    /// <summary>Whether all in-sync followers of this leader still fetch from it.</summary>
    public bool IsFollowed => Followers?.IsFollowed ?? true;

    /// <summary>Whether the partition seems to go on without this replica, so that nobody should wait here for new
    /// records. Those that it has are still served.</summary>
    public bool IsLeftBehind => _isLeftBehind || _turnedAway == TurnedAway.Everybody;

    /// <summary>Whether this leader's followers may never get what only it has.</summary>
    public bool HasLostFollowers => Followers?.HasLostFollowers ?? false;

    /// <summary>Whether a majority could have replaced this leader. Its end offset and the offsets of its groups would
    /// then be those of the past.</summary>
    public bool MayBeReplaced(Rivals rivals) => Followers?.MayBeReplaced(rivals) ?? false;

    /// <summary>The same for errors that clients cannot recover from: fetches that may be old prove nothing.</summary>
    public bool MayLackRecords(Rivals rivals) =>
        ReplicasCount > 1 && (rivals == Rivals.Unknown || MayBeReplaced(rivals));

    /// <summary>Notes whether the partition may go on without this replica now. One caller at a time.</summary>
    /// <returns>Whether that has lasted long enough to send clients away.</returns>
    internal bool NoteDoubt(bool mayBeLeftBehind, long nowMs)
    {
        _doubtedSinceMs = mayBeLeftBehind ? _doubtedSinceMs ?? nowMs : null;
        return _isLeftBehind = nowMs - _doubtedSinceMs >= DoubtMsMax;
    }

    /// <summary>Sends clients away from now on, those who wait too; or serves them again. Coordinators wait on: they
    /// would not load their state again in the same epoch.</summary>
    internal void TurnAway(TurnedAway who)
    {
        _turnedAway = who;
        if (who != TurnedAway.Nobody)
        {
            DismissAppends();
            _highWatermarkWaiters.Dismiss(IsWriteOfClient, ErrorCode.NotLeaderOrFollower);
        }

        if (TurnsAway(isAcksAll: false))
        {
            _durableWaiters.Dismiss(IsWriteOfClient, ErrorCode.NotLeaderOrFollower);
        }
    }

    /// <summary>Tells some of those who wait for this replica's disk that their time is up.</summary>
    internal void DismissDurableWaiters(Func<IOffsetWaiter, bool> isDismissed) =>
        _durableWaiters.Dismiss(isDismissed, ErrorCode.RequestTimedOut);

    private static bool IsWriteOfClient(IOffsetWaiter waiter) => waiter is PendingWrite { IsOfClient: true };

    private bool TurnsAway(bool isAcksAll) =>
        _turnedAway is TurnedAway.Everybody or TurnedAway.Producers || (isAcksAll && _turnedAway == TurnedAway.AcksAll);
}
