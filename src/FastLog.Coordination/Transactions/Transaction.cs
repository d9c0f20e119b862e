using System.Collections.Immutable;
using FastLog.Storage;

namespace FastLog.Coordination.Transactions;

/// <summary>
/// What <c>__transaction_state</c> says of one transactional id. Immutable: a change is a new record.
/// </summary>
public sealed record Transaction
{
    /// <summary>
    /// The last epoch that a producer is given. One more is left for the coordinator, which can so always fence it.
    /// </summary>
    public const short EpochMax = short.MaxValue - 1;

    /// <summary>Stands for no producer.</summary>
    public const long NoProducer = -1;

    /// <summary>The producer's id.</summary>
    public required long ProducerId { get; init; }

    /// <summary>
    /// The id before this one, whose epochs were used up; <see cref="NoProducer"/> when there was none.
    /// </summary>
    public long PreviousProducerId { get; init; } = NoProducer;

    /// <summary>
    /// The id that follows once the markers are written; <see cref="NoProducer"/> when this one stays.
    /// </summary>
    public long NextProducerId { get; init; } = NoProducer;

    /// <summary>The epoch: a producer with an earlier one is fenced.</summary>
    public required short ProducerEpoch { get; init; }

    /// <summary>How long a transaction may be open.</summary>
    public required int TimeoutMs { get; init; }

    /// <summary>Where it stands.</summary>
    public required TransactionState State { get; init; }

    /// <summary>The partitions that the open transaction has written to, or may have.</summary>
    public ImmutableHashSet<TopicPartition> Partitions { get; init; } = [];

    /// <summary>When this was written, in milliseconds since 1970.</summary>
    public required long LastUpdateMs { get; init; }

    /// <summary>When the transaction began, in milliseconds since 1970; -1 for none.</summary>
    public long StartMs { get; init; } = -1;

    /// <summary>The version of transactions that the producer uses: 2 for a new epoch with each of them.</summary>
    public short ClientVersion { get; init; }

    /// <summary>Whether no producer can be given a further epoch of the id.</summary>
    public bool IsEpochExhausted => ProducerEpoch >= EpochMax;

    /// <summary>Whether the epoch is the one that is left for the coordinator: no producer writes in it.</summary>
    public bool IsEpochOfCoordinator => ProducerEpoch > EpochMax;

    /// <summary>The epoch that ends this one. It never wraps: partitions would refuse the markers.</summary>
    public short NextEpoch => (short)Math.Min(ProducerEpoch + 1, short.MaxValue);

    /// <summary>Whether it is decided and markers are being written.</summary>
    public bool IsEnding => State is TransactionState.PrepareCommit or TransactionState.PrepareAbort;

    /// <summary>Whether the last transaction has ended everywhere, and no other has begun.</summary>
    public bool IsComplete => State is TransactionState.CompleteCommit or TransactionState.CompleteAbort;

    /// <summary>Whether it was, or is being, committed.</summary>
    public bool IsCommit => State is TransactionState.PrepareCommit or TransactionState.CompleteCommit;

    /// <summary>
    /// The epoch that the producer had when it ended its last transaction itself and got this one for it. It may not
    /// have heard so; -1 when there is none.
    /// </summary>
    public short EpochBeforeEnd =>
        ClientVersion < 2 || !IsComplete ? (short)-1
        : ProducerEpoch == 0 ? EpochMax
        : (short)(ProducerEpoch - 1);

    /// <summary>The state after all markers are written.</summary>
    /// <param name="nowMs">The time.</param>
    public Transaction Complete(long nowMs)
    {
        var next = this with
        {
            State = IsCommit ? TransactionState.CompleteCommit : TransactionState.CompleteAbort,
            Partitions = [],
            LastUpdateMs = nowMs,
        };
        return NextProducerId == NoProducer ? next : next with
        {
            ProducerId = NextProducerId,
            PreviousProducerId = ProducerId,
            NextProducerId = NoProducer,
            ProducerEpoch = 0,
        };
    }
}
