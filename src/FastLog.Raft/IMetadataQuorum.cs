using FastLog.Raft.Quorum;

namespace FastLog.Raft;

/// <summary>Who leads the quorum, in which epoch.</summary>
/// <param name="LeaderId">The leader, or <see cref="QuorumState.NoNode"/>.</param>
/// <param name="Epoch">The epoch.</param>
public readonly record struct LeaderAndEpoch(int LeaderId, int Epoch);

/// <summary>
/// The metadata quorum as the rest of the node sees it (Kafka's RaftClient), the same on voters and observers.
/// Thread-safe.
/// </summary>
public interface IMetadataQuorum
{
    /// <summary>The leader as it was last told to the <see cref="Log.ILogFollower"/>.</summary>
    LeaderAndEpoch Leader { get; }

    /// <summary>For how long no leader has answered a fetch of this node; 0 on the leader.</summary>
    long LeaderSilenceMs => 0;

    /// <summary>Offset that the next record gets.</summary>
    long EndOffset { get; }

    /// <summary>Records below it are committed.</summary>
    long HighWatermark { get; }

    /// <summary>Who votes, and where they listen.</summary>
    VoterSet Voters { get; }

    /// <summary>The kraft.version in force: 0 with static voters, 1 when the log says who votes.</summary>
    short KRaftVersion { get; }

    /// <summary>A leader and where it listens; null when that is not known.</summary>
    Voter? FindLeader(int leaderId) => Voters.Find(leaderId);

    /// <summary>Appends one atomic batch. Returns when it is committed and applied by the follower of the
    /// log.</summary>
    /// <param name="epoch">The epoch in which the records were decided.</param>
    /// <param name="values">The records' values, at least one; they are not changed any more.</param>
    /// <param name="mayUseReserve">Whether the room that is kept for a full disk may be used.</param>
    /// <param name="cancellation">Looked at before anything is written.</param>
    /// <returns>Offset of the first record.</returns>
    /// <exception cref="NotLeaderException">This node does not lead that epoch (any more). The batch may still be
    /// committed by the next leader.</exception>
    /// <exception cref="RaftException">The batch could not be written.</exception>
    ValueTask<long> AppendAsync(
        int epoch, IReadOnlyList<ReadOnlyMemory<byte>> values, bool mayUseReserve, CancellationToken cancellation);

    /// <summary>Answers a request of another node or of an operator.</summary>
    /// <param name="request">The request.</param>
    /// <param name="cancellation">The caller has gone.</param>
    Task<RaftResponse> HandleAsync(RaftRequest request, CancellationToken cancellation);

    /// <summary>The quorum as its leader sees it; null when this node does not lead.</summary>
    Task<QuorumDescription?> DescribeAsync();

    /// <summary>Stores what all records below an offset come to, so that the log before it can be cut.</summary>
    /// <param name="end">How far the snapshot goes: the last applied record's end and epoch.</param>
    /// <param name="values">Records that make the same state.</param>
    Task SnapshotAsync(OffsetAndEpoch end, IReadOnlyList<ReadOnlyMemory<byte>> values);

    /// <summary>A leader gives its epoch up, for example because its controller cannot go on.</summary>
    /// <param name="epoch">The epoch; another one is left alone.</param>
    void Resign(int epoch);
}
