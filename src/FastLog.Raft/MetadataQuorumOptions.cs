using FastLog.Platform;
using FastLog.Raft.Log;
using FastLog.Raft.Quorum;
using FastLog.Storage;

namespace FastLog.Raft;

/// <summary>What a <see cref="MetadataQuorum"/> is told at its start.</summary>
public sealed record MetadataQuorumOptions
{
    /// <summary>Who this node is, who votes, and how long they wait for each other.</summary>
    public required RaftNodeOptions Node { get; init; }

    /// <summary><c>controller.quorum.request.timeout.ms</c>: after it a request counts as lost.</summary>
    public int RequestTimeoutMs { get; init; } = 2000;

    /// <summary>How the log is kept.</summary>
    public LogConfig Log { get; init; } = MetadataLog.Config;

    /// <summary>How much of the past is kept.</summary>
    public SnapshotRetention Retention { get; init; } = SnapshotRetention.Default;

    /// <summary>Options of a node that is its cluster's only controller and has no listener for others.</summary>
    /// <param name="self">The node.</param>
    /// <param name="clusterId">The cluster's id.</param>
    public static MetadataQuorumOptions Alone(ReplicaKey self, string clusterId) => new()
    {
        Node = new RaftNodeOptions
        {
            Self = self,
            ClusterId = clusterId,
            StaticVoters = new VoterSet([new Voter(self, [])]),
            Random = NodeEnvironment.Current.Random.Next,
        },
    };
}
