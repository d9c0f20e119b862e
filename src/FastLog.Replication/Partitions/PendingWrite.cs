using FastLog.Protocol;

namespace FastLog.Replication.Partitions;

/// <summary>Waits for the outcome of <see cref="Partition.Settle"/>, under the rules of every waiter.</summary>
public abstract class PendingWrite : IOffsetWaiter
{
    internal bool IsAcksAll { get; set; }

    internal bool IsOfClient { get; set; }

    /// <summary>The outcome: None when the records may be acknowledged.</summary>
    public abstract void OnSettled(ErrorCode error);

    /// <summary>The records stay, but replicas may have left since they were let in.</summary>
    public void OnOffsetReached(Partition p) =>
        OnSettled(IsAcksAll && !p.HasEnoughInSyncReplicas ? ErrorCode.NotEnoughReplicasAfterAppend : ErrorCode.None);

    /// <inheritdoc/>
    public void OnPartitionFailed(Partition p, ErrorCode error) => OnSettled(error);
}
