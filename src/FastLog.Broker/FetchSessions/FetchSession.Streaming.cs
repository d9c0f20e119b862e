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
    // The waiting fetch does not have the partitions, or the offsets, that the follower wants by now.
    private bool _isChanged;

    /// <summary>Tells the partitions' leaders what the follower's newest request says of its disk.</summary>
    public void TellLeaders(ReplicaRegistry replicas, in FetchLimits limits, long nowMs)
    {
        var request = limits.ArrivedAt(replicas.NowMs);
        Sweep(replicas, limits, nowMs);
        foreach (var known in _ready)
        {
            var told = new PartitionRead { Target = known.Request, InSession = known };
            FetchReads.TellLeader(ref told, replicas, limits, sentOffset: known.Target.FetchOffset);
            _isChanged |= told.Refusal != known.Refusal;
            (known.Refusal, known.IsUntold) = (told.Refusal, false);
        }

        Requests.Newest = request;
        if (_isChanged)
        {
            lock (_waking)
            {
                WakeFetch();
            }
        }
    }
}
