using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Transactions;

/// <content>
/// EndTxn, and what follows it. Producers of transaction version 2 get a new epoch with every end (KIP-890): what they
/// sent in the old one cannot reach their next transaction, however late it comes.
/// </content>
public sealed partial class TransactionShard
{
    /// <summary>EndTxn; answered when the decision is durable, before any marker is written.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="request">The request.</param>
    /// <param name="movesEpoch">Whether the producer takes a new epoch from the answer: EndTxn 5 and later.</param>
    /// <param name="newProducerId">A producer id that nobody has, or null to see whether one is needed.</param>
    /// <param name="reply">Takes the answer.</param>
    /// <returns>False when a new producer id is needed: nothing was done.</returns>
    public bool EndTransaction(
        Turn turn, EndTxnRequest request, bool movesEpoch, long? newProducerId, Action<EndTxnResponse> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        ArgumentNullException.ThrowIfNull(request);
        if (_ids.GetValueOrDefault(request.TransactionalId) is not { } known)
        {
            turn.Answer(reply, ShardAnswer.Failed<EndTxnResponse>(ErrorCode.InvalidProducerIdMapping));
            return true;
        }

        var judged = movesEpoch ? JudgeMoving(known.Transaction, request) : JudgeStaying(known.Transaction, request);
        if (judged == Verdict.Repeated)
        {
            turn.Answer(reply, Ended(known.Transaction));
            return true;
        }

        if (judged != Verdict.Decide)
        {
            ConfirmRefusal(turn, new(known.Id, request.ProducerId, request.ProducerEpoch));
            turn.Answer(reply, ShardAnswer.Failed<EndTxnResponse>(ErrorOf(judged)));
            return true;
        }

        if (movesEpoch && known.Transaction.IsEpochExhausted && newProducerId is null)
        {
            return false;
        }

        Decide(turn, known, request.Committed, movesEpoch, newProducerId, reply);
        return true;
    }

    /// <summary>All markers of a transaction are written.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="order">What was to be written.</param>
    /// <param name="reply">
    /// Told when nothing is left to do: None, or the error for which it is to be tried again.
    /// </param>
    public void CompleteMarkers(Turn turn, MarkerOrder order, Action<ShardAnswer> reply)
    {
        ArgumentNullException.ThrowIfNull(turn);
        ArgumentNullException.ThrowIfNull(order);
        turn.Answer(reply, new ShardAnswer());
        if (_ids.GetValueOrDefault(order.TransactionalId) is { Transaction: { IsEnding: true } transaction } known
            && ReferenceEquals(known.Order, order))
        {
            Write(turn, order.TransactionalId, transaction.Complete(turn.WallMs));
        }
    }

    private static ErrorCode ErrorOf(Verdict verdict) => verdict switch
    {
        Verdict.UnderWay => ErrorCode.ConcurrentTransactions,
        Verdict.OtherProducer => ErrorCode.InvalidProducerIdMapping,
        Verdict.Fenced => ErrorCode.ProducerFenced,
        _ => ErrorCode.InvalidTxnState,
    };

    private static Verdict JudgeStaying(Transaction transaction, EndTxnRequest request) =>
        request.ProducerId != transaction.ProducerId ? Verdict.OtherProducer
        : request.ProducerEpoch != transaction.ProducerEpoch ? Verdict.Fenced
        : transaction.IsEnding ? Verdict.UnderWay
        : transaction.State == TransactionState.Ongoing ? Verdict.Decide
        : transaction.IsComplete && transaction.IsCommit == request.Committed ? Verdict.Repeated
        : Verdict.WrongState;

    private static Verdict JudgeMoving(Transaction transaction, EndTxnRequest request)
    {
        // The producer may be a step ahead: it was told its next epoch, or id, before the markers were sent.
        if (transaction.IsEnding)
        {
            return Verdict.UnderWay;
        }

        // A producer that has not heard the answer asks again with the epoch of before.
        var isRepeated = request.ProducerId == transaction.ProducerId
            ? request.ProducerEpoch == transaction.ProducerEpoch - 1
            : request.ProducerId == transaction.PreviousProducerId
                && request.ProducerEpoch >= Transaction.EpochMax
                && transaction.ProducerEpoch == 0;
        if (request.ProducerId != transaction.ProducerId && !isRepeated)
        {
            return Verdict.OtherProducer;
        }

        if (isRepeated)
        {
            return !transaction.IsComplete ? Verdict.Fenced
                : transaction.IsCommit != request.Committed ? Verdict.WrongState
                // The coordinator has aborted in the very last epoch: the producer goes on under another id.
                : transaction.IsEpochOfCoordinator ? Verdict.Decide
                : Verdict.Repeated;
        }

        if (request.ProducerEpoch != transaction.ProducerEpoch)
        {
            return Verdict.Fenced;
        }

        // An abort is taken even if nothing was written as far as is known here: a late batch may be under way.
        return transaction.State == TransactionState.Ongoing || !request.Committed
            ? Verdict.Decide
            : Verdict.WrongState;
    }

    private void Decide(
        Turn turn,
        TransactionalId known,
        bool isCommit,
        bool movesEpoch,
        long? newProducerId,
        Action<EndTxnResponse> reply)
    {
        var before = known.Transaction;
        var isOpen = before.State == TransactionState.Ongoing;
        var decided = before with
        {
            State = isCommit ? TransactionState.PrepareCommit : TransactionState.PrepareAbort,
            ProducerEpoch = movesEpoch ? before.NextEpoch : before.ProducerEpoch,
            NextProducerId = movesEpoch && before.IsEpochExhausted ? newProducerId!.Value : Transaction.NoProducer,
            StartMs = isOpen ? before.StartMs : turn.WallMs,
            LastUpdateMs = turn.WallMs,
            ClientVersion = (short)(movesEpoch ? 2 : 0),
        };
        var complete = decided.Complete(turn.WallMs);
        if (isOpen)
        {
            Write(turn, known.Id, decided);
            SendMarkers(turn, known.Id, decided);
        }
        else
        {
            // There is no partition to write a marker to.
            Write(turn, known.Id, complete);
        }

        turn.OnAppended(_ => known.LastEpoch = -1);
        turn.Answer(reply, Ended(complete));
    }

    private static EndTxnResponse Ended(Transaction complete) =>
        new() { ProducerId = complete.ProducerId, ProducerEpoch = complete.ProducerEpoch };

    private enum Verdict
    {
        Decide,
        Repeated,
        UnderWay,
        OtherProducer,
        Fenced,
        WrongState,
    }
}
