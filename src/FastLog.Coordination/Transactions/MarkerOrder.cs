using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Coordination.Transactions;

/// <summary>A transaction was decided, which is durable: its markers are to be written to all its partitions.</summary>
/// <param name="TransactionalId">Whose transaction.</param>
/// <param name="Marker">The marker.</param>
/// <param name="Partitions">Where to write it.</param>
public sealed record MarkerOrder(
    string TransactionalId, TransactionMarker Marker, IReadOnlyCollection<TopicPartition> Partitions)
    : IShardOrder, IFailable
{
    /// <summary>When the transaction began, in milliseconds since 1970.</summary>
    public long StartMs { get; init; }

    /// <summary>Whether the decision was not stored after all, or its shard is gone: nothing is to be sent.</summary>
    public bool IsDropped { get; private set; }

    internal void Drop() => IsDropped = true;

    void IFailable.Fail(ErrorCode error) => Drop();
}
