using FastLog.Storage;

namespace FastLog.Coordination.Runtime;

/// <summary>
/// In which producer's transaction a turn writes: its records count once the transaction is committed.
/// </summary>
/// <param name="ProducerId">The producer.</param>
/// <param name="ProducerEpoch">Its epoch.</param>
/// <param name="Guard">Lets the transaction begin in the log; null when it may begin in any case.</param>
public sealed record ProducerTransaction(long ProducerId, short ProducerEpoch, TransactionGuard? Guard = null);

/// <summary>The end of a producer's transaction, as a marker in the log.</summary>
/// <param name="ProducerId">The producer.</param>
/// <param name="ProducerEpoch">The epoch from which on it may write again.</param>
/// <param name="IsCommitted">Whether what it wrote counts.</param>
/// <param name="CoordinatorEpoch">Leader epoch of the transaction's coordinator.</param>
public sealed record TransactionMarker(
    long ProducerId, short ProducerEpoch, bool IsCommitted, int CoordinatorEpoch)
{
    /// <summary>Whether an operator ends the transaction, whichever is open, and not its coordinator.</summary>
    public bool IsForced { get; init; }

    /// <summary>The version of transactions that it was ended in; from 2 on the marker has a later epoch than the
    /// transaction (KIP-1228).</summary>
    public short TransactionVersion { get; init; }

    /// <summary>What a log is given with the marker.</summary>
    public TransactionGuard? Guard =>
        IsForced ? null : TransactionVersion >= 2 ? TransactionGuard.MarkerOfNextEpoch : TransactionGuard.Marker;
}
