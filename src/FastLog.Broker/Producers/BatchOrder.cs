using FastLog.Broker.Delayed;
using FastLog.Broker.Requests;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Producers;

/// <summary>
/// Keeps a batch from its log while its producer has yet to send an earlier one again: one that this connection was
/// refused (<see cref="RefusedBatches"/>), or one that went to another leader.
/// </summary>
/// <param name="clock">Tells the time.</param>
/// <param name="mayBeReplaced">Whether others may lead in this broker's place without its knowing.</param>
internal sealed class BatchOrder(TimerWheel clock, Func<bool> mayBeReplaced)
{
    /// <summary>What a producer is told of a batch that is kept back.</summary>
    public const string Message = "An earlier batch of the producer is not stored yet: send both again, in order.";

    /// <summary>The retriable error for a batch that is kept back; None when the log is to judge it.</summary>
    public ErrorCode Check(ConnectionState connection, Partition partition, in RecordBatchHeader batch)
    {
        if (!batch.HasProducerId)
        {
            return ErrorCode.None;
        }

        connection.Refused?.Name(partition.Replica.TopicId, partition.Topic, partition.Index, batch);
        if (partition.ReplicasCount > 1 && mayBeReplaced() && partition.LacksBatchBefore(batch))
        {
            // A new leader may have the batch before, and OUT_OF_ORDER_SEQUENCE_NUMBER would be fatal to librdkafka.
            Note(connection, partition.Topic, partition.Index, batch, ErrorCode.NotLeaderOrFollower);
            return ErrorCode.NotLeaderOrFollower;
        }

        if (connection.Refused is { } refused
            && refused.Has(partition.Topic, partition.Index, batch, clock.ElapsedMs()))
        {
            return partition.LacksBatchBefore(batch)
                ? refused.RefuseBehind(partition.Topic, partition.Index, batch)
                : ErrorCode.None;
        }

        if (partition.HasTakenOver(RefusedBatches.InFlightMsMax) && partition.LacksBatchBefore(batch))
        {
            // Producers come again for this error, without looking for another leader.
            Note(connection, partition.Topic, partition.Index, batch, ErrorCode.NotEnoughReplicas);
            return ErrorCode.NotEnoughReplicas;
        }

        return ErrorCode.None;
    }

    /// <summary>Notes what became of a batch that was not kept back.</summary>
    public void Note(
        ConnectionState connection, string topic, int partition, in RecordBatchHeader batch, ErrorCode error)
    {
        if (!batch.HasProducerId)
        {
            return;
        }

        if (error == ErrorCode.None)
        {
            connection.Refused?.Remove(topic, partition, batch);
        }
        else if (RefusedBatches.IsPassing(error))
        {
            (connection.Refused ??= new RefusedBatches()).Add(topic, partition, batch, error, clock.ElapsedMs());
        }
    }

    /// <summary>Notes a batch for an id that is unknown here: its topic may be known by the next batch.</summary>
    public void NoteUnknown(ConnectionState connection, Guid topicId, int partition, in RecordBatchHeader batch)
    {
        if (batch.HasProducerId)
        {
            (connection.Refused ??= new RefusedBatches()).AddUnknown(topicId, partition, batch, clock.ElapsedMs());
        }
    }
}
