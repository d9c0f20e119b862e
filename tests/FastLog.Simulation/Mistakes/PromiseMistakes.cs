using FastLog.Raft.Log;
using FastLog.Raft.Quorum;
using FastLog.Simulation.Quorum;

namespace FastLog.Simulation.Mistakes;

/// <summary>Shows among three voters of which one has a lying disk.</summary>
internal abstract class VoterMistake : Mistake
{
    public override ClusterPlan Suit(ClusterPlan plan) =>
        plan with { NodesCount = 3, VotersCount = 3, HasDynamicVoters = false, HasLyingDisk = true };
}

/// <summary>Shows in an observer whose only voter is put back to an older copy.</summary>
internal abstract class ObserverMistake : Mistake
{
    public override ClusterPlan Suit(ClusterPlan plan) =>
        plan with { NodesCount = 2, VotersCount = 1, HasDynamicVoters = false, HasLyingDisk = false };
}

/// <summary>A voter whose log was set aside votes as if it had lost nothing.</summary>
internal sealed class LackingTakenForWhole : VoterMistake
{
    public override Promises Recall(Promises promises) =>
        promises.Standing == Standing.Lacking ? Promises.None with { State = promises.State } : promises;
}

/// <summary>A voter with an emptied directory votes as if it had never promised anything.</summary>
internal sealed class BlankTakenForWhole : VoterMistake
{
    public override Promises Recall(Promises promises) =>
        promises.Standing == Standing.Blank ? promises with { Standing = Standing.Whole } : promises;
}

/// <summary>A start does not hold the log against how far it reached, so that damage passes for a torn write.</summary>
internal sealed class UnnoticedShortLog : VoterMistake
{
    public override void BeforeStart(QuorumNode node)
    {
        if (PromisesFile.Read(node.Disk, QuorumNode.Root) is { } promises)
        {
            PromisesFile.Create(node.Disk, QuorumNode.Root, promises with { LogEnd = default, Committed = default });
        }
    }
}

/// <summary>A restart forgets what was committed.</summary>
internal sealed class ForgottenHighWatermark : ObserverMistake
{
    public override Promises Recall(Promises promises) => promises with { Committed = default };
}

/// <summary>A follower does not compare its last batch with the leader's.</summary>
internal sealed class SkippedComparison : ObserverMistake
{
    public override RaftResponse Answer(QuorumNode sender, RaftRequest request, RaftResponse response) =>
        request is RaftRequest.Fetch { Replica.Id: < 0 } && response is RaftResponse.Fetch look
            ? look with { Records = default }
            : response;
}
