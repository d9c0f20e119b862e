using FastLog.Broker.Delayed;
using FastLog.Replication;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.FetchSessions;

/// <content>
/// A follower's <see cref="SyncReport"/> names a fetch and comes over another connection, so before or after it. It
/// counts once the leaders have heard of that fetch, and only until the next one changes the session's offsets.
/// </content>
internal sealed partial class FetchSession
{
    private (int FollowerId, int Epoch, SyncReport News)? _report;

    // Those of the newest fetch, once the leaders have heard of it.
    private FetchLimits? _told;

    // The newest fetch is to wait no longer.
    private bool _isCutShort;

    /// <summary>The leaders have heard what a follower's fetch says of its disk.</summary>
    public void OnLeadersTold(FetchReads reads, in FetchLimits limits, ReplicaRegistry replicas)
    {
        if (reads == _reads && reads.All is [{ IsForbidden: false }, ..])
        {
            _told = limits;
            ApplyReport(replicas);
        }
    }

    /// <summary>A follower reports on its fetch of an epoch.</summary>
    public void OnReport(int followerId, int epoch, SyncReport news, ReplicaRegistry replicas)
    {
        if (epoch == _epoch || epoch == NextEpoch)
        {
            _report = (followerId, epoch, news);
            ApplyReport(replicas);
        }
    }

    private void ApplyReport(ReplicaRegistry replicas)
    {
        if (_report is not { } report || _told is not { } limits
            || (report.FollowerId, report.Epoch) != (limits.FollowerId, _epoch))
        {
            return;
        }

        _report = null;
        if (report.News != SyncReport.Synced)
        {
            lock (_waking)
            {
                _isCutShort = true;
                WakeFetch();
            }

            return;
        }

        foreach (var known in _ready)
        {
            if (known.Request.DurableOffset >= 0)
            {
                var synced = new PartitionRead { Target = known.Request with { DurableOffset = -1 } };
                FetchReads.TellLeader(ref synced, replicas, limits);
            }
        }
    }
}
