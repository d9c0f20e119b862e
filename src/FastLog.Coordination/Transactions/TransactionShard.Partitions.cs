using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Coordination.Transactions;

/// <content>Which partitions a transaction writes to: AddPartitionsToTxn and AddOffsetsToTxn.</content>
public sealed partial class TransactionShard
{
    /// <summary>Makes partitions part of a producer's transaction, which begins with the first of them.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="producer">Who asks.</param>
    /// <param name="partitions">The partitions.</param>
    /// <param name="reply">Takes the answer.</param>
    public void AddPartitions(
        Turn turn,
        in TransactionalProducer producer,
        IReadOnlyCollection<TopicPartition> partitions,
        Action<PartitionsAnswer> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        ArgumentNullException.ThrowIfNull(partitions);
        // The producer may be a step ahead: it was told its next epoch, or id, before the markers were sent.
        var isEnding = Find(producer.TransactionalId) is { IsEnding: true };
        var answer = new PartitionsAnswer
        {
            Error = isEnding ? ErrorCode.ConcurrentTransactions : CheckWriter(producer),
        };
        turn.Answer(reply, answer);
        if (answer.Error != ErrorCode.None)
        {
            ConfirmRefusal(turn, producer);
            return;
        }

        var before = _ids[producer.TransactionalId].Transaction;
        var isOpen = before.State == TransactionState.Ongoing;
        var all = isOpen ? before.Partitions.Union(partitions) : [.. partitions];
        if (isOpen ? all.Count > before.Partitions.Count : all.Count > 0)
        {
            Write(turn, producer.TransactionalId, before with
            {
                State = TransactionState.Ongoing,
                Partitions = all,
                // Not later than now: the clock of the coordinator before may have been ahead.
                StartMs = isOpen ? Math.Min(before.StartMs, turn.WallMs) : turn.WallMs,
                LastUpdateMs = turn.WallMs,
            });
        }
    }

    /// <summary>Tells which partitions are part of a producer's transaction, and changes nothing (KIP-890).</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="producer">Who asks.</param>
    /// <param name="reply">Takes the answer.</param>
    public void VerifyPartitions(Turn turn, in TransactionalProducer producer, Action<PartitionsAnswer> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        var answer = new PartitionsAnswer { Error = CheckWriter(producer) };
        if (answer.Error != ErrorCode.None)
        {
            ConfirmRefusal(turn, producer);
        }
        else if (_ids[producer.TransactionalId].Transaction is { State: TransactionState.Ongoing } transaction)
        {
            answer.Partitions = transaction.Partitions;
        }

        turn.Answer(reply, answer);
    }

    private ErrorCode CheckWriter(in TransactionalProducer producer) =>
        Find(producer.TransactionalId) is not { } transaction || producer.ProducerId != transaction.ProducerId
            ? ErrorCode.InvalidProducerIdMapping
        : producer.ProducerEpoch != transaction.ProducerEpoch ? ErrorCode.ProducerFenced
        : transaction.IsEnding ? ErrorCode.ConcurrentTransactions
        : transaction.IsEpochOfCoordinator ? ErrorCode.ProducerFenced
        : ErrorCode.None;
}

/// <summary>Who writes in a transaction, as its requests say.</summary>
/// <param name="TransactionalId">The transactional id.</param>
/// <param name="ProducerId">The producer's id.</param>
/// <param name="ProducerEpoch">Its epoch.</param>
public readonly record struct TransactionalProducer(string TransactionalId, long ProducerId, short ProducerEpoch);

/// <summary>What a shard says to partitions of a transaction.</summary>
public sealed class PartitionsAnswer : ShardAnswer
{
    /// <summary>Those that are part of it; only when that was asked.</summary>
    public IReadOnlySet<TopicPartition> Partitions { get; internal set; } = new HashSet<TopicPartition>();
}
