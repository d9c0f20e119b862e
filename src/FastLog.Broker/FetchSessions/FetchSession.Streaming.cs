using FastLog.Broker.Delayed;
using FastLog.Replication;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.FetchSessions;

/// <content>
/// A follower that streams has several fetches waiting in its <see cref="FetchLine"/>. Its leaders hear of each request
/// when it arrives. They never hear of a fetch whose turn has come, because that proves nothing about the follower.
/// </content>
public sealed partial class FetchSession
{
    private long _tellAllAtMs;
    private int _toldWaitMs;

    // The waiting fetch does not have the partitions, or the offsets, that the follower wants by now.
    private bool _isChanged;

    /// <summary>Tells the partitions' leaders what the follower's newest request says of its disk.</summary>
    public void TellLeaders(ReplicaRegistry replicas, in FetchLimits limits, long nowMs)
    {
        TellLeaders(_ready, replicas, limits);
        if (nowMs >= _tellAllAtMs || limits.MaxWaitMs > _toldWaitMs)
        {
            (_tellAllAtMs, _toldWaitMs) = (nowMs + FollowerSweepMs, limits.MaxWaitMs);
            TellLeaders(_resting, replicas, limits);
        }

        if (_isChanged)
        {
            lock (_waking)
            {
                WakeFetch();
            }
        }
    }

    private void TellLeaders(LinkedList<SessionPartition> partitions, ReplicaRegistry replicas, in FetchLimits limits)
    {
        foreach (var known in partitions)
        {
            var told = new PartitionRead { Target = known.Request };
            FetchReads.TellLeader(ref told, replicas, limits, sentOffset: known.Target.FetchOffset);
            _isChanged |= told.Refusal != known.Refusal;
            known.Refusal = told.Refusal;
        }
    }
}
