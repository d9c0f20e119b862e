using FastLog.Raft.Quorum;
using FastLog.Simulation.Quorum;
using FastLog.Storage;

namespace FastLog.Simulation.Mistakes;

/// <summary>A restart forgets whom the node has voted for.</summary>
internal sealed class ForgottenVote : Mistake
{
    // Short logs and many elections.
    public override ClusterPlan Suit(ClusterPlan plan) => base.Suit(plan) with
    {
        NodesCount = 5,
        VotersCount = 5,
        HasDynamicVoters = false,
        CalmMsMax = 30,
        AppendMsMax = 1_000,
        ElectionTimeoutMs = 100,
    };

    public override Promises Recall(Promises promises) =>
        promises with { State = promises.State with { VotedId = QuorumState.NoNode, VotedDirectoryId = Guid.Empty } };
}

/// <summary>The disk says that it has synced, and has not.</summary>
internal sealed class SkippedSync : Mistake
{
    public override void BeforeStart(QuorumNode node) => node.Disk.SkipsSync = true;
}

/// <summary>A node names the end that is written, not the one that is durable.</summary>
internal sealed class WrittenForDurableEnd : Mistake
{
    public override LogConfig Keep(LogConfig config) => config with { FlushMessages = long.MaxValue };
}

/// <summary>An emptied disk comes back under the id of the full one.</summary>
internal sealed class OldIdOnEmptiedDisk : Mistake
{
    public override Guid? DirectoryIdOfEmptied(Guid before) => before;
}
