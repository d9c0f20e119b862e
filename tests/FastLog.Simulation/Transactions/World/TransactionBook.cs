using FastLog.Simulation.Brokers;
using FastLog.Testing.Transactions;

namespace FastLog.Simulation.Transactions.World;

/// <summary>What the transactional clients of one history share, and where they note what they were told.</summary>
internal sealed record TransactionBook(BrokerCluster Cluster, TransactionPlan Plan)
{
    public List<WrittenTransaction> Transactions { get; } = [];

    public List<CommittedRead> Reads { get; } = [];

    /// <summary>The producer ids of clients that do not take a new epoch from every end.</summary>
    public HashSet<long> ProducersKeepingEpoch { get; } = [];

    /// <summary>Whether the producers of an id take a new epoch from every end.</summary>
    public bool MovesEpoch(string transactionalId) => Cluster.Plan.TransactionVersion == 2 && transactionalId != "w1";
}
