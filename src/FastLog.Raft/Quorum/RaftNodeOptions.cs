using System.Collections.Immutable;

namespace FastLog.Raft.Quorum;

/// <summary>What a node of the quorum is told at its start.</summary>
public sealed record RaftNodeOptions
{
    /// <summary>This node and the directory of its metadata log.</summary>
    public required ReplicaKey Self { get; init; }

    /// <summary>The cluster's id.</summary>
    public required string ClusterId { get; init; }

    /// <summary>Where this node's controller listens; empty for a broker, which never votes.</summary>
    public ImmutableArray<QuorumEndPoint> EndPoints { get; init; } = [];

    /// <summary>Whether this node may vote: it has the controller role.</summary>
    public bool CanVote { get; init; } = true;

    /// <summary><c>controller.quorum.auto.join.enable</c>: a node that may vote asks to be made a voter.</summary>
    public bool JoinsByItself { get; init; }

    /// <summary>The voters of <c>controller.quorum.voters</c>; what the log names is stronger.</summary>
    public VoterSet StaticVoters { get; init; } = VoterSet.Empty;

    /// <summary><c>controller.quorum.bootstrap.servers</c>: asked while no leader is known.</summary>
    public ImmutableArray<QuorumEndPoint> BootstrapServers { get; init; } = [];

    /// <summary><c>controller.quorum.election.timeout.ms</c>.</summary>
    public int ElectionTimeoutMs { get; init; } = 1000;

    /// <summary><c>controller.quorum.election.backoff.max.ms</c>.</summary>
    public int ElectionBackoffMsMax { get; init; } = 1000;

    /// <summary><c>controller.quorum.fetch.timeout.ms</c>.</summary>
    public int FetchTimeoutMs { get; init; } = 2000;

    /// <summary><c>controller.quorum.retry.backoff.ms</c>.</summary>
    public int RetryBackoffMs { get; init; } = 20;

    /// <summary><c>controller.quorum.request.timeout.ms</c>: when a request counts as failed, and how long the removal
    /// of a voter may take.</summary>
    public int RequestTimeoutMs { get; init; } = 2000;

    /// <summary>How long a fetch waits at the leader.</summary>
    public int FetchWaitMs { get; init; } = 500;

    /// <summary>Bytes of records that a fetch asks for.</summary>
    public int FetchBytesMax { get; init; } = 8 * 1024 * 1024;

    /// <summary>Gives a number from 0 up to the argument, excluding it: election times must differ between
    /// nodes.</summary>
    public required Func<int, int> Random { get; init; }
}
