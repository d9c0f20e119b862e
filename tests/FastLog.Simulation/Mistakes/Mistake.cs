using FastLog.Raft.Quorum;
using FastLog.Simulation.Quorum;
using FastLog.Storage;

namespace FastLog.Simulation.Mistakes;

/// <summary>
/// A mistake planted where a node meets its disk, its network or whoever runs it, so that the production code is the
/// same as ever. This one is none: others replace what they get wrong.
/// </summary>
internal class Mistake
{
    public static readonly Mistake None = new();

    /// <summary>Whether a client hears of success as soon as its batch is written.</summary>
    public virtual bool AcknowledgesTooEarly => false;

    /// <summary>The cluster in which this mistake shows soonest, made of the one that was drawn.</summary>
    public virtual ClusterPlan Suit(ClusterPlan plan) => this == None ? plan : plan with { HasLyingDisk = false };

    /// <summary>The id of an emptied disk; null for a new one.</summary>
    public virtual Guid? DirectoryIdOfEmptied(Guid before) => null;

    /// <summary>The process is about to open its disk.</summary>
    public virtual void BeforeStart(QuorumNode node)
    {
    }

    /// <summary>What the process takes for its promises.</summary>
    public virtual Promises Recall(Promises promises) => promises;

    /// <summary>How the log is kept.</summary>
    public virtual LogConfig Keep(LogConfig config) => config;

    /// <summary>A request on its way out.</summary>
    public virtual RaftRequest Ask(QuorumNode sender, RaftRequest request) => request;

    /// <summary>An answer on its way out.</summary>
    public virtual RaftResponse Answer(QuorumNode sender, RaftRequest request, RaftResponse response) => response;

    /// <summary>What a snapshot is made of.</summary>
    public virtual IReadOnlyList<ReadOnlyMemory<byte>> Snapshot(IReadOnlyList<ReadOnlyMemory<byte>> values) => values;
}
