using FastLog.Coordination.Runtime;

namespace FastLog.Coordination.Transactions;

/// <summary>A transactional id as its shard keeps it.</summary>
/// <param name="id">The id.</param>
internal sealed class TransactionalId(string id)
{
    /// <summary>The id.</summary>
    public string Id { get; } = id;

    /// <summary>What the log says of it.</summary>
    public required Transaction Transaction { get; set; }

    /// <summary>
    /// An earlier epoch with which InitProducerId is still taken, since no other producer has followed: this one may
    /// not have heard its answer, or the coordinator has aborted its transaction. -1 for none, as after a start.
    /// </summary>
    public short LastEpoch { get; set; } = -1;

    /// <summary>
    /// The markers that are being written: another order's, of a transaction before, say nothing of this one.
    /// </summary>
    public MarkerOrder? Order { get; set; }

    /// <summary>When its transaction is overdue, or the id is forgotten.</summary>
    public required Deadline Due { get; init; }
}
