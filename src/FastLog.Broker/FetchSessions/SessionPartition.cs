using FastLog.Protocol;
using FastLog.Replication;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.FetchSessions;

/// <summary>A partition of a session. The session's lock guards it, except for the calls of its log.</summary>
public sealed class SessionPartition : IOffsetWaiter
{
    private readonly FetchSession _session;
    private volatile Partition? _watched;
    private (long EndOffset, int Epoch)? _sent;

    public SessionPartition(FetchSession session) =>
        (_session, Node, Presence) = (session, new(this), session.Privileged ? new(session.Requests) : null);

    /// <summary>Its place among the ready or the resting partitions; in neither list once it is forgotten.</summary>
    public LinkedListNode<SessionPartition> Node { get; }

    /// <summary>Lets the session's requests count as fetches of this partition; null for a consumer.</summary>
    public FollowerPresence? Presence { get; }

    /// <summary>What the fetcher last asked for.</summary>
    public FetchTarget Request { get; set; }

    /// <summary>What is read next. In a stream, that is what the follower would ask for once it has all answers.
    /// </summary>
    public FetchTarget Target =>
        _sent is { } sent ? Request with { FetchOffset = sent.EndOffset, LastFetchedEpoch = sent.Epoch } : Request;

    /// <summary>Whether its leader has yet to hear of the last request of a follower that streams.</summary>
    public bool IsUntold { get; set; }

    /// <summary>Why the leader has refused the last request of a follower that streams.</summary>
    public ErrorCode Refusal { get; set; }

    /// <summary>High watermark it was last told; -1 before the first response.</summary>
    public long HighWatermark { get; set; } = -1;

    /// <summary>Log start offset it was last told; -1 before the first response.</summary>
    public long LogStartOffset { get; set; } = -1;

    /// <summary>The fetcher takes none of the answers so far.</summary>
    public void BeginAgain() => (HighWatermark, _sent) = (-1, null);

    /// <summary>An answer of the stream carries records up to an offset.</summary>
    public void OnSent(long endOffset, int lastEpoch) => _sent = (endOffset, lastEpoch);

    /// <summary>Leaves its place for the end of a list.</summary>
    public void MoveTo(LinkedList<SessionPartition>? list)
    {
        Node.List?.Remove(Node);
        list?.AddLast(Node);
    }

    /// <summary>Has the session told of records beyond the fetch offset; false if it would not be.</summary>
    public bool TryWatch(Partition partition, ReadIsolation isolation)
    {
        if (_watched is { } watched)
        {
            // Offsets only grow, so the earlier wait ends no later than a new one would.
            return watched == partition;
        }

        _watched = partition;
        if (partition.TryWatch(this, isolation, Target.FetchOffset))
        {
            return true;
        }

        _watched = null;
        return false;
    }

    /// <summary>Ends the wait as if there were news.</summary>
    public void StopWatching()
    {
        if (_watched?.RemoveWaiter(this) > 0)
        {
            Wake();
        }
    }

    void IOffsetWaiter.OnOffsetReached(Partition p) => Wake();

    void IOffsetWaiter.OnPartitionFailed(Partition p, ErrorCode error) => Wake();

    private void Wake()
    {
        _watched = null;
        _session.OnWoken(this);
    }
}
