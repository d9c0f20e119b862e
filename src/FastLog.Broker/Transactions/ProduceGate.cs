using FastLog.Broker.Authorization;
using FastLog.Broker.Coordinators;
using FastLog.Broker.Producers;
using FastLog.Cluster.Node;
using FastLog.Coordination.Transactions;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Broker.Transactions;

/// <summary>
/// Sees to it that no batch opens a transaction in a log unless the coordinator knows that it is there, and will end it
/// (KIP-890). New producers leave it to this broker to tell the coordinator; older ones have told it themselves.
/// </summary>
/// <param name="node">This node.</param>
/// <param name="partitions">Asks the coordinator.</param>
public sealed class ProduceGate(IBrokerNode node, TransactionPartitions partitions)
{
    private const short AbortableVersionMin = 11;
    private const short AddingVersionMin = 12;

    /// <summary>Looks at a produce with a transactional id; nothing is allocated when nobody need be asked.</summary>
    /// <param name="request">The request.</param>
    /// <param name="version">Its version.</param>
    /// <param name="refusals">The topics that are not written to; null for none.</param>
    /// <param name="usual">What the transactions of its connection write to.</param>
    public ProduceAdmission Look(
        ProduceRequest request, short version, ProduceRefusals? refusals, UsualPartitions usual)
    {
        var movesEpoch = version >= AddingVersionMin;
        var isChecked = movesEpoch || node.Config.Transactions.IsVerificationEnabled;
        TransactionalProducer? first = null;
        ProduceAdmission? admission = null;
        foreach (var topic in request.TopicData)
        {
            if (refusals is not null && refusals.Of(topic.Name) != ErrorCode.None)
            {
                continue;
            }

            foreach (var data in topic.PartitionData)
            {
                if (!RecordBatchHeader.TryRead(data.Records.Bytes, out var header) || !header.IsTransactional)
                {
                    continue;
                }

                var producer = new TransactionalProducer(
                    request.TransactionalId!, header.ProducerId, header.ProducerEpoch);
                if ((first ??= producer) != producer)
                {
                    return ProduceAdmission.OfSeveralProducers;
                }

                var partition = isChecked ? node.Replicas.Find(topic.Name, data.Index) : null;
                var guard = partition?.GuardTransaction(
                    header.ProducerId, header.ProducerEpoch, header.BaseSequence, movesEpoch);
                if (!isChecked || guard == TransactionGuard.Opened)
                {
                    continue;
                }

                var key = new TopicPartition(topic.Name, data.Index);
                admission ??= new ProduceAdmission(isChecked: true, movesEpoch) { Producer = producer };
                if (partition is null)
                {
                    admission.AddNotLed(key);
                }
                else if (!movesEpoch && usual.Use(key, guard!, EpochsOf(partition, request.TransactionalId!)))
                {
                    admission.AddConfirmed(partition, header, guard!);
                }
                else
                {
                    admission.Add(partition, header);
                }
            }
        }

        return admission ?? (isChecked ? ProduceAdmission.Known : ProduceAdmission.Unchecked);
    }

    /// <summary>Asks the coordinator for the partitions that the transaction is not open in.</summary>
    /// <param name="admission">What <see cref="Look"/> gave; takes the answers.</param>
    /// <param name="version">The version of the produce.</param>
    /// <param name="usual">Further partitions to verify with the same question; null for none.</param>
    public async Task AskAsync(ProduceAdmission admission, short version, UsualPartitions? usual)
    {
        var (asked, isVerifyOnly) = (admission.Partitions, version < AddingVersionMin);
        var guesses = isVerifyOnly && usual is not null ? Guard(usual.Guess().Except(asked), admission.Producer) : [];
        var errors = await partitions
            .AskAsync(
                admission.Producer,
                [.. asked, .. guesses.Select(guess => guess.Partition)],
                isVerifyOnly,
                admission.TakeGuards,
                admission.AreGuardsValid)
            .ConfigureAwait(false);
        if (guesses.Count > 0 && errors[0] == ErrorCode.OperationNotAttempted)
        {
            // The coordinator may have refused the question for a guess, whose topic is deleted.
            await AskAsync(admission, version, usual: null).ConfigureAwait(false);
            return;
        }

        for (var i = 0; i < asked.Count; i++)
        {
            admission.Answer(asked[i], InProduce(version, errors[i]));
        }

        foreach (var (guess, error) in guesses.Zip(errors.Skip(asked.Count)))
        {
            if (error == ErrorCode.None)
            {
                usual!.Confirm(guess.Partition, guess.Guard, guess.Epochs);
            }
        }
    }

    /// <summary>Takes the guards of those partitions that are led here and have no open transaction of a producer. No
    /// sequence is known yet: the batch lowers the guard's when it comes.</summary>
    private List<Guess> Guard(IEnumerable<TopicPartition> keys, TransactionalProducer producer) =>
    [
        .. from key in keys
           let partition = node.Replicas.Find(key.Topic, key.Partition)
           where partition is not null
           let epochs = EpochsOf(partition, producer.TransactionalId)
           let guard = partition.GuardTransaction(
               producer.ProducerId, producer.ProducerEpoch, baseSequence: int.MaxValue, movesEpoch: false)
           where guard != TransactionGuard.Opened
           select new Guess(key, guard, epochs),
    ];

    private (int Leader, int Coordinator) EpochsOf(Partition partition, string transactionalId)
    {
        var image = node.Image;
        var state = image.PartitionOf(InternalTopics.TransactionState, transactionalId);
        var coordinated = state is { } at ? image.FindPartition(at.Topic, at.Partition) : null;
        return (partition.LeaderEpoch, coordinated?.LeaderEpoch ?? -1);
    }

    /// <summary>The coordinator's errors as producers know them.</summary>
    private static ErrorCode InProduce(short version, ErrorCode error) => error switch
    {
        ErrorCode.ProducerFenced => ErrorCode.InvalidProducerEpoch,
        ErrorCode.TransactionAbortable when version < AbortableVersionMin => ErrorCode.InvalidTxnState,
        // Producers come again for this one, without looking for another leader.
        ErrorCode.ConcurrentTransactions or ErrorCode.NetworkException or ErrorCode.CoordinatorLoadInProgress
            or ErrorCode.CoordinatorNotAvailable or ErrorCode.NotCoordinator => ErrorCode.NotEnoughReplicas,
        // The coordinator has yet to hear of another partition of the produce.
        ErrorCode.OperationNotAttempted => ErrorCode.NotEnoughReplicas,
        _ => error,
    };

    private sealed record Guess(TopicPartition Partition, TransactionGuard Guard, (int Leader, int Coordinator) Epochs);
}
