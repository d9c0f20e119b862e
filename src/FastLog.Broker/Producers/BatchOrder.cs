using FastLog.Broker.Delayed;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Replication;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Producers;

/// <summary>
/// Keeps a batch from its log while its producer has yet to send an earlier one again: one that this connection was
/// refused (<see cref="RefusedBatches"/>), or one that went to another leader.
/// </summary>
/// <param name="clock">Tells the time.</param>
/// <param name="rivals">Who may lead in this broker's place without its knowing.</param>
internal sealed class BatchOrder(TimerWheel clock, Func<Rivals> rivals)
{
    /// <summary>What a producer is told of a batch that is kept back.</summary>
    public const string Message = "An earlier batch of the producer is not stored yet: send both again, in order.";

    /// <summary>The retriable error for a batch that is kept back; None when the log is to judge it.</summary>
    public ErrorCode Check(in SentBatch batch, Partition partition)
    {
        if (!batch.Header.HasProducerId)
        {
            return ErrorCode.None;
        }

        if (partition.ReplicasCount > 1
            && partition.MayLackRecords(rivals())
            && partition.LacksBatchBefore(batch.Header))
        {
            // A new leader may have the batch before, and OUT_OF_ORDER_SEQUENCE_NUMBER would be fatal to librdkafka.
            Note(batch, ErrorCode.NotLeaderOrFollower);
            return ErrorCode.NotLeaderOrFollower;
        }

        if (!batch.Refused.IsEmpty && CheckBehindRefused(batch, partition) is { } error)
        {
            return error;
        }

        if (partition.HasTakenOver(RefusedBatches.InFlightMsMax) && partition.LacksBatchBefore(batch.Header))
        {
            // Producers come again for this error, without looking for another leader.
            Note(batch, ErrorCode.NotEnoughReplicas);
            return ErrorCode.NotEnoughReplicas;
        }

        return ErrorCode.None;
    }

    /// <summary>Notes what became of a batch that was not kept back.</summary>
    public void Note(in SentBatch batch, ErrorCode error)
    {
        if (!batch.Header.HasProducerId || (error == ErrorCode.None && batch.Refused.IsEmpty))
        {
            return;
        }

        lock (batch.Refused.Lock)
        {
            if (error == ErrorCode.None)
            {
                batch.Refused.Remove(batch.Topic, batch.Index, batch.Header, batch.Number);
                return;
            }

            batch.Refused.NoteGap(error, clock.ElapsedMs());
            if (RefusedBatches.IsPassing(error) || RefusedBatches.IsTooLarge(error))
            {
                batch.Refused.Add(batch.Topic, batch.Index, batch.Header, error, clock.ElapsedMs(), batch.Number);
            }
        }
    }

    /// <summary>Notes a batch for an id that is unknown here: its topic may be known by the next batch.</summary>
    public void NoteUnknown(in SentBatch batch, Guid topicId)
    {
        if (batch.Header.HasProducerId)
        {
            lock (batch.Refused.Lock)
            {
                batch.Refused.AddUnknown(topicId, batch.Index, batch.Header, clock.ElapsedMs());
            }
        }
    }

    /// <returns>Null if no refusal of a batch of the producer has a bearing on this one.</returns>
    private ErrorCode? CheckBehindRefused(in SentBatch batch, Partition partition)
    {
        var (refused, number, topic, index, header) = batch;
        var isUnchecked = partition.Log.TakesAnySequence(header);
        var mayLeaveGap = isUnchecked ? header.BaseSequence > 0 : partition.LacksBatchBefore(header);
        lock (refused.Lock)
        {
            refused.Name(partition.Replica.TopicId, topic, index, header);
            if (!refused.Has(topic, index, header, clock.ElapsedMs()))
            {
                return null;
            }

            // After a batch that was too large, the log refuses a gap if it can see it. Otherwise a producer gets an
            // error that it retries. In a transaction, librdkafka needs the log's own error to take a new epoch.
            var error = mayLeaveGap ? refused.RefuseBehind(topic, index, header, number) : ErrorCode.None;
            return !RefusedBatches.IsTooLarge(error) ? error
                : !isUnchecked ? null
                : header.IsTransactional ? ErrorCode.OutOfOrderSequenceNumber
                : ErrorCode.NotEnoughReplicas;
        }
    }
}

/// <summary>A batch as <see cref="BatchOrder"/> knows it.</summary>
/// <param name="Refused">What its connection was refused.</param>
/// <param name="Number">Its place among the batches of that connection.</param>
/// <param name="Topic">Its topic.</param>
/// <param name="Index">Its partition.</param>
/// <param name="Header">Its header.</param>
internal readonly record struct SentBatch(
    RefusedBatches Refused, long Number, string Topic, int Index, RecordBatchHeader Header);
