using FastLog.Coordination.Runtime;
using FastLog.Platform.Memory;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Transactions;

/// <content>InitProducerId: gives a producer its epoch, and fences those before it (KIP-98, KIP-360).</content>
public sealed partial class TransactionShard
{
    /// <summary>InitProducerId with a transactional id.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="request">The request; its id is not empty.</param>
    /// <param name="newProducerId">A producer id that nobody has, or null to see whether one is needed.</param>
    /// <param name="reply">Takes the answer.</param>
    /// <returns>False when a new producer id is needed: nothing was done.</returns>
    public bool InitProducerId(
        Turn turn, InitProducerIdRequest request, long? newProducerId, Action<InitProducerIdResponse> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        ArgumentNullException.ThrowIfNull(request);
        var id = request.TransactionalId!;
        var known = _ids.GetValueOrDefault(id);
        var refusal = request.TransactionTimeoutMs <= 0 || request.TransactionTimeoutMs > options.TimeoutMsMax
            ? ErrorCode.InvalidTransactionTimeout
            : known is null ? ErrorCode.None : CheckExpected(known, request);
        if (refusal != ErrorCode.None)
        {
            turn.Answer(reply, ShardAnswer.Failed<InitProducerIdResponse>(refusal));
            return true;
        }

        if (known?.Transaction is { State: TransactionState.Ongoing })
        {
            // The producer asks again, and gets an epoch of its own once the transaction of the one before it has
            // ended.
            Fence(turn, known, turn.WallMs, isFollowed: !IsCurrent(known.Transaction, request));
            turn.Answer(reply, ShardAnswer.Failed<InitProducerIdResponse>(ErrorCode.ConcurrentTransactions));
            return true;
        }

        return known is null
            ? Begin(turn, request, newProducerId, reply)
            : MoveOn(turn, known, request, newProducerId, reply);
    }

    /// <summary>
    /// A producer that names its id and epoch goes on where it was: it is refused when another one has followed it.
    /// </summary>
    private static ErrorCode CheckExpected(TransactionalId known, InitProducerIdRequest request)
    {
        var transaction = known.Transaction;
        if (transaction.IsEnding)
        {
            return ErrorCode.ConcurrentTransactions;
        }

        if (request.ProducerId >= 0
            && request.ProducerId != transaction.ProducerId
            && !(request.ProducerId == transaction.PreviousProducerId && request.ProducerEpoch >= Transaction.EpochMax))
        {
            return ErrorCode.ProducerFenced;
        }

        if (request.ProducerId >= 0
            && transaction.State == TransactionState.Ongoing
            && (request.ProducerId != transaction.ProducerId || request.ProducerEpoch < transaction.ProducerEpoch))
        {
            // Late, or of a producer that was followed by the one whose transaction this is. One with a later epoch is
            // neither: it shows that this coordinator was replaced, or that its log has lost records.
            return ErrorCode.ProducerFenced;
        }

        return ErrorCode.None;
    }

    private static bool IsCurrent(Transaction transaction, InitProducerIdRequest request) =>
        request.ProducerId == transaction.ProducerId && request.ProducerEpoch == transaction.ProducerEpoch;

    private bool Begin(
        Turn turn, InitProducerIdRequest request, long? newProducerId, Action<InitProducerIdResponse> reply)
    {
        if (newProducerId is not { } producerId)
        {
            return false;
        }

        var id = request.TransactionalId!;
        if (!turn.TryKeep(StateKind.TransactionalIds, id, StateCosts.OfTransactionalId(id)))
        {
            turn.Answer(reply, ShardAnswer.Failed<InitProducerIdResponse>(LogErrors.NoRoom));
            return true;
        }

        Give(turn, id, reply, new Transaction
        {
            ProducerId = producerId,
            ProducerEpoch = 0,
            TimeoutMs = request.TransactionTimeoutMs,
            State = TransactionState.Empty,
            LastUpdateMs = turn.WallMs,
        });
        return true;
    }

    private bool MoveOn(
        Turn turn,
        TransactionalId known,
        InitProducerIdRequest request,
        long? newProducerId,
        Action<InitProducerIdResponse> reply)
    {
        var before = known.Transaction;
        var isExpected = request.ProducerId >= 0;
        if (isExpected && !IsCurrent(before, request))
        {
            var isLast = request.ProducerEpoch == known.LastEpoch;
            if (request.ProducerEpoch < 0 || !(isLast || request.ProducerEpoch == before.EpochBeforeEnd))
            {
                turn.Answer(reply, ShardAnswer.Failed<InitProducerIdResponse>(ErrorCode.ProducerFenced));
                return true;
            }

            // The epoch of an abort by the coordinator is not given out: a late copy of its markers would end the
            // producer's next transaction.
            if (!(isLast && before.IsComplete) && !before.IsEpochOfCoordinator)
            {
                // It has not heard the answer that gave it this epoch.
                turn.Answer(reply, Given(before));
                return true;
            }
        }

        var next = before with
        {
            State = TransactionState.Empty,
            Partitions = [],
            TimeoutMs = request.TransactionTimeoutMs,
            LastUpdateMs = turn.WallMs,
            StartMs = -1,
        };
        if (!before.IsEpochExhausted)
        {
            next = next with { ProducerEpoch = before.NextEpoch };
        }
        else if (newProducerId is { } producerId)
        {
            next = next with { ProducerId = producerId, PreviousProducerId = before.ProducerId, ProducerEpoch = 0 };
        }
        else
        {
            return false;
        }

        Give(turn, known.Id, reply, next);
        turn.OnAppended(_ => known.LastEpoch = isExpected ? request.ProducerEpoch : (short)-1);
        return true;
    }

    private void Give(Turn turn, string id, Action<InitProducerIdResponse> reply, Transaction transaction)
    {
        Write(turn, id, transaction);
        turn.Answer(reply, Given(transaction));
    }

    private static InitProducerIdResponse Given(Transaction transaction) =>
        new() { ProducerId = transaction.ProducerId, ProducerEpoch = transaction.ProducerEpoch };
}
