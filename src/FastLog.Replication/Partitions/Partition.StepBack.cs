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

    /// <summary>All producers: the leader is cut off from its followers and from a majority of the voters.</summary>
    Producers,
}

/// <content>A leader that may have been replaced, and cannot learn it.</content>
public sealed partial class Partition
{
    private volatile TurnedAway _turnedAway;

    /// <summary>Who is answered with NOT_LEADER_OR_FOLLOWER for now, so that he looks for another leader.</summary>
    public TurnedAway TurnedAway => _turnedAway;

    /// <summary>
    /// Whether this follower's high watermark may have been noted for other records, as in a folder from a backup.
    /// Neither consumers nor compaction may rely on it until the log has matched its leader's.
    /// </summary>
    public bool IsInDoubt => Replica.Leading != this && Log.Damage.IsOlderCopy;

    /// <summary>Whether this broker leads, as far as its metadata tells.</summary>
    public bool IsLeading => Replica.Leading == this;

    /// <summary>Whether all in-sync followers of this leader still fetch from it.</summary>
    public bool IsFollowed => Followers?.IsFollowed ?? true;

    /// <summary>Whether another broker may have committed records that this leader knows nothing of. Its end offset
    /// and the offsets of its groups would then be those of the past.</summary>
    /// <param name="wasOutOfTouch">Whether this node was lately cut off or paused.</param>
    internal bool MayBeOutOfDate(bool wasOutOfTouch) =>
        Followers is { IsFenced: true } || ((wasOutOfTouch || _turnedAway != TurnedAway.Nobody) && !IsFollowed);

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

    /// <summary>Lets the fetchers that wait for this replica's slow disk go on for replicas on other disks.</summary>
    internal void ReleaseFetchers() =>
        _durableWaiters.Dismiss(static waiter => waiter is CommitBarrier, ErrorCode.RequestTimedOut);

    private static bool IsWriteOfClient(IOffsetWaiter waiter) => waiter is PendingWrite { IsOfClient: true };

    private bool TurnsAway(bool isAcksAll) =>
        _turnedAway is TurnedAway.Everybody or TurnedAway.Producers || (isAcksAll && _turnedAway == TurnedAway.AcksAll);
}
