using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Server.Commands.Transactions;

/// <summary>Finds transactions that are open in a partition and that no coordinator will end there.</summary>
/// <param name="admin">Whom to ask.</param>
/// <param name="time">The clock.</param>
internal sealed class HangingTransactions(AdminClient admin, TimeProvider time)
{
    /// <summary>Looks for them.</summary>
    /// <param name="topics">Topics, or some of their partitions, as <c>--topic</c> names them; none for all.</param>
    /// <param name="brokerId">Only partitions that this broker has a copy of, and that copy; null for all and their
    /// leaders.</param>
    /// <param name="timeoutMax">Transactions written to within this time may still be ended.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">UnknownTopicOrPartition, ...</exception>
    public async Task<IReadOnlyList<HangingTransaction>> FindAsync(
        string[] topics, int? brokerId, TimeSpan timeoutMax, CancellationToken cancellationToken)
    {
        var partitions = await TopicPartitions.FindAsync(admin, topics, cancellationToken).ConfigureAwait(false);
        var producers = await admin.DescribeProducersAsync(
            [
                .. partitions
                    .Where(item => brokerId is not { } id || item.Metadata.Replicas.Contains(id))
                    .Select(item => item.Partition),
            ],
            brokerId,
            cancellationToken).ConfigureAwait(false);
        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        List<ProducerDescription> old =
        [
            .. producers.Where(producer => producer.TransactionStartOffset is not null
                && nowMs - producer.LastTimestampMs > timeoutMax.TotalMilliseconds),
        ];
        var known = await KnownAsync(old, cancellationToken).ConfigureAwait(false);
        old.RemoveAll(producer => known.Contains((producer.ProducerId, producer.Partition)));
        return
        [
            .. (await StillOpenAsync(old, brokerId, cancellationToken).ConfigureAwait(false))
                .Select(producer => new HangingTransaction(
                    producer.Partition.Topic,
                    producer.Partition.Partition,
                    producer.ProducerId,
                    producer.ProducerEpoch,
                    producer.CoordinatorEpoch,
                    producer.TransactionStartOffset!.Value,
                    producer.LastTimestampMs,
                    nowMs - producer.LastTimestampMs))
                .OrderBy(item => item.Topic, StringComparer.Ordinal).ThenBy(item => item.Partition)
                .ThenBy(item => item.StartOffset),
        ];
    }

    /// <summary>Refuses a transaction that its coordinator will end. If one partition aborted it, its producer could
    /// still commit, and would never learn that the records of that partition are lost.</summary>
    /// <exception cref="KafkaException">InvalidTxnState, ...</exception>
    public async Task RequireHangingAsync(ProducerDescription producer, CancellationToken cancellationToken)
    {
        var known = await KnownAsync([producer], cancellationToken).ConfigureAwait(false);
        if (known.Contains((producer.ProducerId, producer.Partition)))
        {
            throw new KafkaException(
                ErrorCode.InvalidTxnState,
                $"{producer.Partition}: this transaction is not hanging, and its producer may still commit it, so "
                + "nothing was aborted: wait for its timeout, or restart the producer that "
                + $"'fastlog transaction list --producer-id {producer.ProducerId}' names");
        }
    }

    /// <summary>A coordinator does not know a transaction either that it has ended since the first look.</summary>
    private async Task<IEnumerable<ProducerDescription>> StillOpenAsync(
        List<ProducerDescription> suspects, int? brokerId, CancellationToken cancellationToken)
    {
        if (suspects.Count == 0)
        {
            return suspects;
        }

        var producers = await admin.DescribeProducersAsync(
            [.. suspects.Select(producer => producer.Partition).Distinct()], brokerId, cancellationToken)
            .ConfigureAwait(false);
        return suspects.IntersectBy(producers.Select(TransactionOf), TransactionOf);

        static (TopicAndPartition, long, long?) TransactionOf(ProducerDescription producer) =>
            (producer.Partition, producer.ProducerId, producer.TransactionStartOffset);
    }

    /// <summary>Where the coordinators will still write the end of a producer's transaction.</summary>
    private async Task<HashSet<(long ProducerId, TopicAndPartition Partition)>> KnownAsync(
        List<ProducerDescription> producers, CancellationToken cancellationToken)
    {
        HashSet<(long ProducerId, TopicAndPartition Partition)> known = [];
        if (producers.Count == 0)
        {
            return known;
        }

        var listed = await admin.ListTransactionsAsync(
            producerIds: [.. producers.Select(producer => producer.ProducerId).Distinct()],
            cancellationToken: cancellationToken).ConfigureAwait(false);
        foreach (var listing in listed)
        {
            try
            {
                var described = await admin.DescribeTransactionAsync(listing.TransactionalId, cancellationToken)
                    .ConfigureAwait(false);
                known.UnionWith(described.Partitions.Select(partition => (listing.ProducerId, partition)));
            }
            catch (KafkaException e) when (e.ErrorCode == ErrorCode.TransactionalIdNotFound)
            {
                // Forgotten since it was listed.
            }
        }

        return known;
    }
}

/// <summary>A transaction that nobody ends.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Partition">The partition.</param>
/// <param name="ProducerId">Its producer's id.</param>
/// <param name="ProducerEpoch">Its producer's epoch.</param>
/// <param name="CoordinatorEpoch">The epoch of the coordinator that ended a transaction of it here last, or -1.</param>
/// <param name="StartOffset">Where it begins.</param>
/// <param name="LastTimestampMs">The time of its last batch, in ms since 1970.</param>
/// <param name="AgeMs">How long ago that is.</param>
internal sealed record HangingTransaction(
    string Topic,
    int Partition,
    long ProducerId,
    int ProducerEpoch,
    int CoordinatorEpoch,
    long StartOffset,
    long LastTimestampMs,
    long AgeMs);
