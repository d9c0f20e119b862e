using FastLog.Coordination.Runtime;
using FastLog.Coordination.Transactions;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Simulation.Transactions.World;

/// <content>What the coordinator of transactions is asked, and how it has markers written.</content>
internal sealed partial class TransactionBroker
{
    private const int MarkerTimeoutMs = 1_000;
    private const int MarkerBackoffMs = 20;

    public void InitProducerId(InitProducerIdRequest request, Action<InitProducerIdResponse> answer) =>
        Decide(
            (shard, turn, newId, reply) =>
            {
                if (cluster.Plan.EpochsLeft is not { } epochsLeft || shard.Find(request.TransactionalId!) is not null)
                {
                    return shard.InitProducerId(turn, request, newId, reply);
                }

                turn.Write(LongUsed(request, epochsLeft, turn.NowMs));
                turn.Answer(reply, TransactionErrors.Respond<InitProducerIdResponse>(ErrorCode.ConcurrentTransactions));
                return true;
            },
            answer);

    public void EndTransaction(EndTxnRequest request, bool movesEpoch, Action<EndTxnResponse> answer) =>
        Decide((shard, turn, newId, reply) => shard.EndTransaction(turn, request, movesEpoch, newId, reply), answer);

    /// <summary>Makes a partition part of a transaction, or tells whether it is.</summary>
    public void AddPartition(
        TransactionalProducer producer, TopicPartition partition, bool isVerifyOnly, Action<ErrorAnswer> answer) =>
        Run(
            _transactions,
            (shard, turn) =>
            {
                if (isVerifyOnly)
                {
                    shard.VerifyPartitions(turn, producer, given => answer(new ErrorAnswer(
                        given.Error != ErrorCode.None || given.Partitions.Contains(partition)
                            ? given.Error
                            : ErrorCode.TransactionAbortable)));
                }
                else
                {
                    shard.AddPartitions(turn, producer, [partition], given => answer(new ErrorAnswer(given.Error)));
                }
            },
            error => answer(new ErrorAnswer(error)));

    /// <summary>The record of an id whose producers have used nearly all epochs.</summary>
    private CoordinatorRecord LongUsed(InitProducerIdRequest request, int epochsLeft, long nowMs) =>
        CoordinatorRecord.Of(
            new TransactionLogKey { TransactionalId = request.TransactionalId! },
            new TransactionLogValue
            {
                ProducerId = cluster.NewProducerId(),
                ProducerEpoch = (short)(Transaction.EpochMax - epochsLeft),
                TransactionTimeoutMs = request.TransactionTimeoutMs,
                TransactionLastUpdateTimestampMs = nowMs,
            },
            0);

    private void Decide<TResponse>(
        Func<TransactionShard, Turn, long?, Action<TResponse>, bool> decide,
        Action<TResponse> answer,
        long? newProducerId = null)
        where TResponse : class, new()
    {
        var lacksId = false;
        Run(
            _transactions,
            (shard, turn) => lacksId = !decide(shard, turn, newProducerId, answer),
            error => answer(TransactionErrors.Respond<TResponse>(error)));
        if (lacksId)
        {
            After(World.Random.Next(5), () => Decide(decide, answer, cluster.NewProducerId()));
        }
    }

    private void Deliver(MarkerOrder order)
    {
        if (!order.IsDropped)
        {
            World.History.Note($"{order.TransactionalId} ends: {order.Marker}");
            Deliver(order, new MarkerDelivery(order));
        }
    }

    private void Deliver(MarkerOrder order, MarkerDelivery delivery)
    {
        var waitingCount = delivery.Remaining.Count;
        foreach (var partition in delivery.Remaining.OrderBy(p => p.ToString(), StringComparer.Ordinal).ToList())
        {
            var leader = cluster.LeaderOf(partition);
            if (leader == this)
            {
                WriteMarker(order.Marker, partition, answer => After(0, () => Take(answer)));
                continue;
            }

            var boot = leader.BootsCount;
            cluster.Network.Call<ErrorAnswer>(
                this,
                leader,
                MarkerTimeoutMs,
                answer =>
                {
                    // No request outlives the process that it was sent to. And producers that keep their epoch are not
                    // safe from a marker that comes a second time, much later.
                    if (leader.BootsCount == boot
                        && (cluster.MovesEpoch(order.TransactionalId) || delivery.Remaining.Contains(partition)))
                    {
                        leader.WriteMarker(order.Marker, partition, answer);
                    }
                },
                answer => Take(answer ?? new ErrorAnswer(ErrorCode.NetworkException)));

            void Take(ErrorAnswer answer)
            {
                delivery.OnAnswer(partition, answer.Error);
                if (--waitingCount == 0)
                {
                    GoOn(order, delivery);
                }
            }
        }
    }

    private void GoOn(MarkerOrder order, MarkerDelivery delivery)
    {
        if (!delivery.IsOver && cluster.Mistake != PlantedMistake.ForgottenMarkers)
        {
            After(MarkerBackoffMs, () => Deliver(order, delivery));
        }
        else if (!delivery.IsFenced)
        {
            Run(
                _transactions,
                (shard, turn) => shard.CompleteMarkers(turn, order, answer =>
                {
                    if (answer.Error != ErrorCode.None)
                    {
                        After(MarkerBackoffMs, () => GoOn(order, delivery));
                    }
                }),
                static _ => { });
        }
    }
}

/// <summary>An answer that is an error or none, and perhaps an offset.</summary>
internal sealed record ErrorAnswer(ErrorCode Error, long Offset = -1);
