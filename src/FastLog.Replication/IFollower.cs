using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;

namespace FastLog.Replication;

/// <summary>What a <see cref="ReplicaFetcher"/> fetches for: a follower of another broker, or a leader that mirrors
/// another cluster.</summary>
internal interface IFollower
{
    Replica Replica { get; }

    /// <summary>Tells when what was appended is on the disk.</summary>
    Partition Partition { get; }

    /// <summary>The topic's id at the leader.</summary>
    Guid TopicId { get; }

    /// <summary>The epoch it follows in; -1 where the leader is not to check it.</summary>
    int LeaderEpoch { get; }

    /// <summary>Which of the <see cref="OffsetQueries"/> finds the first offset that it may copy.</summary>
    long StartQuery { get; }

    /// <summary>Who fetches for it now; null for nobody.</summary>
    ReplicaFetcher? Fetcher { get; }

    /// <summary>Whether the quota of followers holds for it.</summary>
    bool IsThrottled { get; }

    /// <summary>With which others it is to be fetched now.</summary>
    FetchLane LaneAt(long nowMs);

    /// <summary>Another fetcher goes on for it.</summary>
    void MoveTo(ReplicaFetcher fetcher);

    /// <inheritdoc cref="FollowerReplica.Next"/>
    FetchAsk? Next(long nowMs, ref long retryAtMs, bool isAhead = false);

    /// <inheritdoc cref="FollowerReplica.HasSynced"/>
    bool HasSynced(in FetchAsk asked) => false;

    /// <inheritdoc cref="FollowerReplica.OnAnswer"/>
    FollowerStep OnAnswer(in FetchAsk asked, FetchResponse.PartitionData data);

    /// <inheritdoc cref="FollowerReplica.OnLeaderOffsets"/>
    void OnLeaderOffsets(long leaderStart, long leaderEnd);

    /// <summary>The leader could not be asked.</summary>
    void BackOff();

    /// <summary>The connection has ended, for a reason or because it was idle.</summary>
    void OnDisconnected(string? reason)
    {
    }
}
