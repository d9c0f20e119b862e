using FastLog.Coordination.Runtime;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Coordination.Transactions;

/// <summary>Transactional ids as records of <c>__transaction_state</c>.</summary>
internal static class TransactionRecords
{
    private const short PlainVersion = 0;
    private const short FlexibleVersion = 1;

    /// <summary>Says how an id stands.</summary>
    /// <param name="id">The transactional id.</param>
    /// <param name="transaction">How it stands.</param>
    /// <param name="mayBeFlexible">
    /// Whether all brokers read the newer format. The next producer id is kept in no other one, so it is used for that
    /// in any case.
    /// </param>
    public static CoordinatorRecord Of(string id, Transaction transaction, bool mayBeFlexible)
    {
        var value = new TransactionLogValue
        {
            ProducerId = transaction.ProducerId,
            ProducerEpoch = transaction.ProducerEpoch,
            TransactionTimeoutMs = transaction.TimeoutMs,
            TransactionStatus = (sbyte)transaction.State,
            TransactionLastUpdateTimestampMs = transaction.LastUpdateMs,
            TransactionStartTimestampMs = transaction.StartMs,
        };
        // Kafka has no list here in this one state.
        value.TransactionPartitions = transaction.State == TransactionState.Empty ? null : new();
        foreach (var topic in transaction.Partitions.GroupBy(p => p.Topic).OrderBy(t => t.Key, StringComparer.Ordinal))
        {
            var entry = new TransactionLogValue.PartitionsSchema { Topic = topic.Key };
            entry.PartitionIds.AddRange([.. topic.Select(p => p.Partition).Order()]);
            value.TransactionPartitions!.Add(entry);
        }

        var isFlexible = mayBeFlexible || transaction.NextProducerId != Transaction.NoProducer;
        if (isFlexible)
        {
            value.PreviousProducerId = transaction.PreviousProducerId;
            value.NextProducerId = transaction.NextProducerId;
            value.ClientTransactionVersion = transaction.ClientVersion;
        }

        return CoordinatorRecord.Of(KeyOf(id), value, isFlexible ? FlexibleVersion : PlainVersion);
    }

    public static CoordinatorRecord Tombstone(string id) => CoordinatorRecord.Of(KeyOf(id), null);

    public static Transaction Read(TransactionLogValue value) => new()
    {
        ProducerId = value.ProducerId,
        PreviousProducerId = value.PreviousProducerId,
        NextProducerId = value.NextProducerId,
        // Earlier releases let the last epoch wrap.
        ProducerEpoch = value.ProducerEpoch < -1 ? short.MaxValue : value.ProducerEpoch,
        TimeoutMs = value.TransactionTimeoutMs,
        State = (TransactionState)value.TransactionStatus,
        Partitions =
        [
            .. (value.TransactionPartitions ?? [])
                .SelectMany(topic => topic.PartitionIds.Select(index => new TopicPartition(topic.Topic, index))),
        ],
        LastUpdateMs = value.TransactionLastUpdateTimestampMs,
        StartMs = value.TransactionStartTimestampMs,
        ClientVersion = value.ClientTransactionVersion,
    };

    private static TransactionLogKey KeyOf(string id) => new() { TransactionalId = id };
}
