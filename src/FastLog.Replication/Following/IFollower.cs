using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Replication;

/// <summary>What a <see cref="ReplicaFetcher"/> fetches for: a follower of another broker, or a leader that mirrors
/// another cluster. Only <see cref="OnAnswer"/> and <see cref="OnLeaderOffsets"/> may wait for the disk; their caller
/// holds <see cref="PartitionLog.Writes"/>.</summary>
public interface IFollower
{
    Replica Replica { get; }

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

    /// <summary>Another fetcher goes on for it; null while it is on its way to one.</summary>
    void MoveTo(ReplicaFetcher? fetcher);

    /// <inheritdoc cref="FollowerReplica.Next"/>
    FetchAsk? Next(long nowMs, ref long retryAtMs, bool isAhead = false);

    /// <inheritdoc cref="Partition.TryWaitForDurable"/>
    bool TryWaitForDurable(IOffsetWaiter waiter, long endOffset);

    /// <summary>Guesses what an answer needs.</summary>
    AnswerCost CostOf(FetchResponse.PartitionData data);

    /// <summary>Does what <see cref="OnAnswer"/> does, if that needs no disk.</summary>
    /// <param name="asked">What was asked for.</param>
    /// <param name="data">What came.</param>
    /// <param name="admission">What is known of records that need the disk, so that they are checked once.</param>
    /// <returns>Null when the log is unchanged, and the answer is left to <see cref="OnAnswer"/>.</returns>
    FollowerStep? TryAnswerInMemory(in FetchAsk asked, FetchResponse.PartitionData data, out BatchAdmission? admission);

    /// <inheritdoc cref="FollowerReplica.OnAnswer"/>
    FollowerStep OnAnswer(in FetchAsk asked, FetchResponse.PartitionData data, in BatchAdmission? admission = null);

    /// <inheritdoc cref="FollowerReplica.OnLeaderOffsets"/>
    void OnLeaderOffsets(long leaderStart, long leaderEnd);

    /// <summary>The leader could not be asked.</summary>
    void BackOff();

    /// <summary>The connection has ended, for a reason or because it was idle.</summary>
    void OnDisconnected(string? reason)
    {
    }
}
