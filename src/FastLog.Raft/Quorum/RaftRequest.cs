using System.Collections.Immutable;
using FastLog.Protocol;

namespace FastLog.Raft.Quorum;

/// <summary>
/// What nodes of a quorum ask each other: Kafka's requests without their nesting in topics and partitions. The codec in
/// <c>Wire/</c> turns them into Kafka's frames and back.
/// </summary>
public closed record RaftRequest
{
    /// <summary>The cluster's id; null when the sender does not say. Another cluster's is refused.</summary>
    public string? ClusterId { get; init; }

    /// <summary>A candidate asks for a vote, or whether it would get one (pre-vote, KIP-996).</summary>
    /// <param name="Candidate">Who stands.</param>
    /// <param name="Epoch">For which epoch; in a pre-vote the epoch that the candidate is in.</param>
    /// <param name="LogEnd">The candidate's log: only one that is no shorter than the voter's may win.</param>
    /// <param name="IsPreVote">Whether nothing is promised yet.</param>
    /// <param name="Voter">Whom it asks; another one with the same id must not answer. Id -1 when an old sender does
    /// not say.</param>
    public sealed record Vote(ReplicaKey Candidate, int Epoch, OffsetAndEpoch LogEnd, bool IsPreVote, ReplicaKey Voter)
        : RaftRequest;

    /// <summary>A new leader tells a voter of itself.</summary>
    /// <param name="LeaderId">The leader.</param>
    /// <param name="Epoch">Its epoch.</param>
    /// <param name="Voter">Whom it tells; id -1 when an old sender does not say.</param>
    /// <param name="LeaderEndPoints">Where the leader listens.</param>
    public sealed record BeginQuorumEpoch(
        int LeaderId, int Epoch, ReplicaKey Voter, ImmutableArray<QuorumEndPoint> LeaderEndPoints) : RaftRequest;

    /// <summary>A leader resigns and names who should stand next.</summary>
    /// <param name="LeaderId">The leader.</param>
    /// <param name="Epoch">The epoch that ends.</param>
    /// <param name="Successors">The voters, the one with the most records first.</param>
    /// <param name="LeaderEndPoints">Where the leader listens.</param>
    public sealed record EndQuorumEpoch(
        int LeaderId, int Epoch, ImmutableArray<ReplicaKey> Successors, ImmutableArray<QuorumEndPoint> LeaderEndPoints)
        : RaftRequest;

    /// <summary>A voter or an observer asks for what follows its log.</summary>
    /// <param name="Replica">Who asks.</param>
    /// <param name="Epoch">The epoch it is in.</param>
    /// <param name="LogEnd">Where its durable log ends: everything before it counts as held by this replica.</param>
    /// <param name="WaitMsMax">How long the leader may keep the request when there is nothing new.</param>
    /// <param name="BytesMax">Bytes of records at most, but always one batch.</param>
    public sealed record Fetch(ReplicaKey Replica, int Epoch, OffsetAndEpoch LogEnd, int WaitMsMax, int BytesMax)
        : RaftRequest
    {
        /// <summary>What the replica knows to be committed, or -1; null when it does not say (KIP-1166).</summary>
        public long? HighWatermark { get; init; }
    }

    /// <summary>Asks for a part of a snapshot.</summary>
    /// <param name="Replica">Who asks.</param>
    /// <param name="Epoch">The epoch it is in.</param>
    /// <param name="Snapshot">Which snapshot.</param>
    /// <param name="Position">The first byte.</param>
    /// <param name="BytesMax">Bytes at most.</param>
    public sealed record FetchSnapshot(
        ReplicaKey Replica, int Epoch, OffsetAndEpoch Snapshot, long Position, int BytesMax) : RaftRequest;

    /// <summary>An operator adds a voter (KIP-853).</summary>
    /// <param name="Voter">The new voter, which follows the log already.</param>
    /// <param name="TimeoutMs">How long it may take.</param>
    public sealed record AddVoter(Voter Voter, int TimeoutMs) : RaftRequest
    {
        /// <summary>Whether the answer waits for the commit of the change, and not only until it is written.</summary>
        public bool AckWhenCommitted { get; init; } = true;
    }

    /// <summary>An operator raises kraft.version to 1: the static voters are written into the log. Only the leader's
    /// own controller asks this.</summary>
    /// <param name="ValidateOnly">Answer whether it can be done, and change nothing.</param>
    public sealed record UpgradeVoters(bool ValidateOnly) : RaftRequest;

    /// <summary>An operator takes a voter away.</summary>
    /// <param name="Key">The voter.</param>
    public sealed record RemoveVoter(ReplicaKey Key) : RaftRequest;

    /// <summary>A voter tells the leader where it listens now.</summary>
    /// <param name="Epoch">The epoch it is in.</param>
    /// <param name="Voter">The voter as it is now.</param>
    public sealed record UpdateVoter(int Epoch, Voter Voter) : RaftRequest;

    /// <summary>The leader asks a node that is to vote which kraft.version it works at.</summary>
    public sealed record ApiVersions : RaftRequest;
}

/// <summary>
/// An answer to a <see cref="RaftRequest"/>. All of them tell who leads in which epoch, so that whoever is behind
/// catches up by being refused.
/// </summary>
/// <param name="Error">None, or Kafka's error.</param>
/// <param name="LeaderId">The leader that the answering node knows, or <see cref="QuorumState.NoNode"/>.</param>
/// <param name="Epoch">The epoch that it is in.</param>
public abstract record RaftResponse(ErrorCode Error, int LeaderId, int Epoch)
{
    /// <summary>Where the leader listens, as far as the answering node knows.</summary>
    public ImmutableArray<QuorumEndPoint> LeaderEndPoints { get; init; } = [];

    /// <summary>The cause of an error for people, where Kafka's answer has room for it.</summary>
    public string? Message { get; init; }

    /// <summary>Answers a vote.</summary>
    /// <param name="Error">None, or Kafka's error.</param>
    /// <param name="LeaderId">The leader known.</param>
    /// <param name="Epoch">The epoch.</param>
    /// <param name="IsGranted">Whether the candidate has the vote.</param>
    public sealed record Vote(ErrorCode Error, int LeaderId, int Epoch, bool IsGranted)
        : RaftResponse(Error, LeaderId, Epoch);

    /// <summary>Answers what has nothing more to say: the begin and end of epochs, changes of voters.</summary>
    /// <param name="Error">None, or Kafka's error.</param>
    /// <param name="LeaderId">The leader known.</param>
    /// <param name="Epoch">The epoch.</param>
    public sealed record Plain(ErrorCode Error, int LeaderId, int Epoch) : RaftResponse(Error, LeaderId, Epoch);

    /// <summary>Answers what a node works at.</summary>
    /// <param name="Error">None, or Kafka's error.</param>
    /// <param name="KRaftVersionMax">The highest kraft.version.</param>
    public sealed record ApiVersions(ErrorCode Error, short KRaftVersionMax)
        : RaftResponse(Error, QuorumState.NoNode, Epoch: 0);

    /// <summary>Answers a fetch with records, with where the logs part, or with the snapshot to fetch first.</summary>
    /// <param name="Error">None, or Kafka's error.</param>
    /// <param name="LeaderId">The leader known.</param>
    /// <param name="Epoch">The epoch.</param>
    public sealed record Fetch(ErrorCode Error, int LeaderId, int Epoch) : RaftResponse(Error, LeaderId, Epoch)
    {
        /// <summary>Records below it are committed; -1 while the leader does not know.</summary>
        public long HighWatermark { get; init; } = -1;

        /// <summary>Where the leader's log starts.</summary>
        public long LogStartOffset { get; init; }

        /// <summary>Whole batches that follow the fetcher's log; the leader's shell reads them from disk.</summary>
        public ReadOnlyMemory<byte> Records { get; init; }

        /// <summary>Where the fetcher's log parts from the leader's: it truncates there.</summary>
        public OffsetAndEpoch? Diverging { get; init; }

        /// <summary>What the fetcher needs first, as the log does not reach back to its end.</summary>
        public OffsetAndEpoch? Snapshot { get; init; }
    }

    /// <summary>Answers with a part of a snapshot.</summary>
    /// <param name="Error">None, or Kafka's error.</param>
    /// <param name="LeaderId">The leader known.</param>
    /// <param name="Epoch">The epoch.</param>
    public sealed record FetchSnapshot(ErrorCode Error, int LeaderId, int Epoch) : RaftResponse(Error, LeaderId, Epoch)
    {
        /// <summary>Which snapshot.</summary>
        public OffsetAndEpoch Snapshot { get; init; }

        /// <summary>Bytes of the whole snapshot.</summary>
        public long SizeInBytes { get; init; }

        /// <summary>The first byte of <see cref="Bytes"/>.</summary>
        public long Position { get; init; }

        /// <summary>The part.</summary>
        public ReadOnlyMemory<byte> Bytes { get; init; }
    }
}
