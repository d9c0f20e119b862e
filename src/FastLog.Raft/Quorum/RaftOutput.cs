using System.Collections.Immutable;

namespace FastLog.Raft.Quorum;

/// <summary>
/// What the rules of the quorum want done. All of them are carried out in the order given, each to its end, before the
/// next input: so what Raft needs on disk is there before anybody is told of it.
/// </summary>
internal closed record RaftOutput
{
    /// <summary>Write <c>quorum-state</c> and sync it: a vote that a crash forgets could be given twice.</summary>
    /// <param name="State">What to store.</param>
    public sealed record StoreState(QuorumState State) : RaftOutput;

    /// <summary>Append what the leader sent. The machine is told at once that the log has changed, and again when it is
    /// durable.</summary>
    /// <param name="Records">Whole batches with their offsets and epochs.</param>
    public sealed record AppendFetched(ReadOnlyMemory<byte> Records) : RaftOutput;

    /// <summary>Append the control batch with which this leader begins its epoch, or changes the voters.</summary>
    /// <param name="Batch">What the batch says.</param>
    public sealed record AppendControl(ControlBatch Batch) : RaftOutput;

    /// <summary>Cut the log at an offset; nothing of it may come back after a crash.</summary>
    /// <param name="EndOffset">Where the log ends from here on; never below the high watermark.</param>
    public sealed record TruncateLog(long EndOffset) : RaftOutput;

    /// <summary>The leader lacks records that were committed. This node keeps them, and takes part no more.</summary>
    /// <param name="LeaderId">The leader.</param>
    /// <param name="Finding">What it does or has, for people.</param>
    public sealed record RefuseLeader(int LeaderId, string Finding) : RaftOutput;

    /// <summary>Keep a part of a snapshot that is being fetched; they come in order, the first at position 0.</summary>
    /// <param name="Snapshot">Which snapshot.</param>
    /// <param name="Position">The first byte.</param>
    /// <param name="Bytes">The part.</param>
    /// <param name="IsLast">Whether the snapshot is whole now: check it, sync it, and restart the log at its
    /// end.</param>
    public sealed record StoreSnapshot(OffsetAndEpoch Snapshot, long Position, ReadOnlyMemory<byte> Bytes, bool IsLast)
        : RaftOutput;

    /// <summary>Send a request. Its answer or its failure comes back with the same id.</summary>
    /// <param name="RequestId">Given by the machine, never used twice.</param>
    /// <param name="To">Whom to ask; a bootstrap server has an id below -1.</param>
    /// <param name="EndPoints">Where it listens.</param>
    /// <param name="Request">The request.</param>
    public sealed record Send(long RequestId, int To, ImmutableArray<QuorumEndPoint> EndPoints, RaftRequest Request)
        : RaftOutput;

    /// <summary>Answer a request that this node was asked.</summary>
    /// <param name="CallerId">As the request came in.</param>
    /// <param name="Response">The answer. The shell adds the records of a fetch, or the bytes and size of a snapshot,
    /// from <see cref="ReadFrom"/> on; it refuses a snapshot that is not there (any more) and a position outside of
    /// it.</param>
    public sealed record Answer(long CallerId, RaftResponse Response) : RaftOutput
    {
        /// <summary>Where to read the records (or the snapshot's bytes) that belong to the answer; null for
        /// none.</summary>
        public long? ReadFrom { get; init; }

        /// <summary>How many bytes at most, but always one batch.</summary>
        public int ReadBytesMax { get; init; }
    }

    /// <summary>Records below the offset are committed and go to those who follow the log.</summary>
    /// <param name="HighWatermark">The offset.</param>
    public sealed record Commit(long HighWatermark) : RaftOutput;

    /// <summary>Another leader or epoch. A leader is named to itself only when all records of before are
    /// committed.</summary>
    /// <param name="LeaderId">The leader, or <see cref="QuorumState.NoNode"/>.</param>
    /// <param name="Epoch">The epoch.</param>
    public sealed record ChangeLeader(int LeaderId, int Epoch) : RaftOutput;
}

/// <summary>A control batch of the leader: who leads, and who votes where that is kept in the log (KIP-853).</summary>
/// <param name="Epoch">The leader's epoch.</param>
internal sealed record ControlBatch(int Epoch)
{
    /// <summary>The leader and who granted its epoch, in the first batch of an epoch; else null.</summary>
    public LeaderChange? Leader { get; init; }

    /// <summary>The kraft.version to write down; null for none.</summary>
    public short? KRaftVersion { get; init; }

    /// <summary>The voters to write down; null for none.</summary>
    public VoterSet? Voters { get; init; }
}

/// <summary>Who leads an epoch, and by whose votes.</summary>
/// <param name="LeaderId">The leader.</param>
/// <param name="Voters">All voters.</param>
/// <param name="GrantingVoters">Those that voted for it.</param>
internal sealed record LeaderChange(int LeaderId, ImmutableArray<int> Voters, ImmutableArray<int> GrantingVoters);
