using System.Buffers;
using FastLog.Records;
using FastLog.Storage.Logs;

namespace FastLog.Storage;

/// <content>What the state of its producer says of a batch: it may be stored already, or come out of order.</content>
public sealed partial class PartitionLog
{
    /// <returns>False if the batch is to be written. Otherwise the attempt has its result.</returns>
    private bool IsDecidedByProducer(
        in ReadOnlySequence<byte> records, in BatchAdmission admission, ref Attempt attempt)
    {
        ref readonly var header = ref admission.First;
        var isOfClient = attempt.Origin == AppendOrigin.Client;
        if (isOfClient && Damage.HoldsProducersBack)
        {
            return attempt.Refuse(AppendError.StorageError, "The log is being repaired.");
        }

        if (isOfClient && FindForgetful(header, attempt) is { } producer)
        {
            new RetryLookup(Set).RecallEarlierBatches(producer);
        }

        ProducerBatch duplicate = default;
        SequenceCheck check;
        bool isNewest;
        using (InMemoryUnlessHeld(attempt))
        {
            var table = Producers.Table;
            check = isOfClient
                ? table.Check(header, out duplicate, RestoredEndOffset)
                : table.CheckCoordinator(header, MarkerOf(records, header), admission.Guard);
            var mayOpen = check == SequenceCheck.Accepted && header.IsTransactional && !header.IsControl;
            if (mayOpen && admission.Guard is { } guard)
            {
                check = table.CheckTransaction(header, guard);
            }

            isNewest = check == SequenceCheck.Duplicate && duplicate == table.Find(header.ProducerId)!.Batches.Newest;
        }

        return check == SequenceCheck.Duplicate ? IsAnsweredByCopy(duplicate, isNewest, ref attempt)
            : check != SequenceCheck.Accepted && Refuse(check, ref attempt);
    }

    private static EndMarker? MarkerOf(in ReadOnlySequence<byte> batch, in RecordBatchHeader header) =>
        header.IsControl ? EndMarker.Read(header, batch.Slice(RecordBatchHeader.SizeInBytes)) : null;

    private static bool Refuse(SequenceCheck check, ref Attempt attempt) => check switch
    {
        SequenceCheck.InvalidEpoch => attempt.Refuse(
            AppendError.InvalidProducerEpoch, "A newer instance of the producer has written to the partition."),
        SequenceCheck.OutOfOrder => attempt.Refuse(
            AppendError.OutOfOrderSequenceNumber, "The batch's sequence does not follow the producer's last one."),
        SequenceCheck.FencedCoordinator => attempt.Refuse(
            AppendError.CoordinatorFenced, "A newer transaction coordinator has written to the partition."),
        SequenceCheck.EndedTransaction => attempt.Refuse(
            AppendError.InvalidTransactionState, "The transaction has ended, or the partition is not part of it."),
        _ => attempt.Refuse(
            AppendError.InvalidTransactionState,
            "The producer has an open transaction in this partition, and must commit or abort it first."),
    };

    private ProducerState? FindForgetful(in RecordBatchHeader header, in Attempt attempt)
    {
        using var memory = InMemoryUnlessHeld(attempt);
        return Producers.Table.FindForgetful(header);
    }

    private bool IsAnsweredByCopy(in ProducerBatch copy, bool isNewest, ref Attempt attempt)
    {
        if (!new RetryLookup(Set).HasBatchAt(copy.FirstOffset, out var isSkipped))
        {
            // Only a producer's last batch can be appended again without breaking its order.
            return !(isSkipped && isNewest)
                && attempt.Refuse(AppendError.StorageError, "The stored copy of the batch is damaged.");
        }

        // With log append time the first append stamped the batch, and the duplicate gets the same answer.
        var isStamped = attempt.Config.MessageTimestampType == TimestampType.LogAppendTime;
        attempt.AppendTimeMs = isStamped ? copy.TimestampMs : -1;
        return attempt.Accept(copy.FirstOffset, copy.LastOffset, LogStartOffset, isDuplicate: true);
    }
}
