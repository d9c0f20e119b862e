using FastLog.Broker.Coordinators;
using FastLog.Coordination.Transactions;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Broker.Transactions;

/// <summary>
/// Makes partitions part of transactions, or tells whether they are: as the coordinator of a transaction, or by
/// asking it.
/// </summary>
/// <param name="context">The broker.</param>
/// <param name="coordinator">The transaction coordinator of this broker.</param>
/// <param name="markers">Sends that coordinator's markers.</param>
public sealed class TransactionPartitions(
    CoordinatorContext context, TransactionCoordinator coordinator, MarkerSender markers)
{
    // As long as a producer waits for an answer by default.
    private const int TimeoutMs = 30_000;

    /// <summary>Answers as the transaction's coordinator. What is decided is so in the order of the calls.</summary>
    /// <param name="producer">Whose transaction.</param>
    /// <param name="partitions">The partitions.</param>
    /// <param name="isVerifyOnly">Only tell, and change nothing.</param>
    /// <returns>An error for each partition, in their order.</returns>
    public Task<ErrorCode[]> AnswerAsync(
        TransactionalProducer producer, IReadOnlyList<TopicPartition> partitions, bool isVerifyOnly)
    {
        if (producer.TransactionalId.Length == 0)
        {
            return Task.FromResult(All(partitions, ErrorCode.InvalidRequest));
        }

        var image = context.Node.Image;
        var isMissing = partitions.Select(p => image.FindPartition(p.Topic, p.Partition) is null).ToArray();
        if (isMissing.Contains(true))
        {
            return Task.FromResult(isMissing
                .Select(missing => missing ? ErrorCode.UnknownTopicOrPartition : ErrorCode.OperationNotAttempted)
                .ToArray());
        }

        return coordinator.Shards.AskAsync<ErrorCode[]>(
            producer.TransactionalId,
            (shard, turn, reply) =>
            {
                if (isVerifyOnly)
                {
                    shard.VerifyPartitions(turn, producer, answer => reply([.. partitions.Select(p =>
                        answer.Error != ErrorCode.None ? answer.Error
                        : answer.Partitions.Contains(p) ? ErrorCode.None
                        : ErrorCode.TransactionAbortable)]));
                }
                else
                {
                    shard.AddPartitions(turn, producer, partitions, answer => reply(All(partitions, answer.Error)));
                }
            },
            error => All(partitions, error));
    }

    /// <summary>
    /// Adds partitions for a client, as its coordinator. A request that comes before the last markers are written waits
    /// for them, because the client would sleep after CONCURRENT_TRANSACTIONS.
    /// </summary>
    /// <returns>An error for each partition, in their order.</returns>
    public async Task<ErrorCode[]> AddForClientAsync(
        TransactionalProducer producer, IReadOnlyList<TopicPartition> partitions)
    {
        await markers.WaitForEndAsync(producer.TransactionalId).ConfigureAwait(false);
        return await AnswerAsync(producer, partitions, isVerifyOnly: false).ConfigureAwait(false);
    }

    /// <summary>
    /// Asks the transaction's coordinator. While it still writes the markers of the transaction before, a broker that
    /// adds partitions waits or asks again for a moment: a producer would wait longer before it comes again.
    /// </summary>
    /// <param name="producer">Whose transaction.</param>
    /// <param name="partitions">The partitions.</param>
    /// <param name="isVerifyOnly">Only ask, and change nothing.</param>
    /// <param name="takeGuards">
    /// Called each time before it is asked: a marker that comes in between takes away the guards of before.
    /// </param>
    /// <param name="areGuardsValid">Tells whether no marker has done so.</param>
    /// <returns>An error for each partition, in their order.</returns>
    public async Task<ErrorCode[]> AskAsync(
        TransactionalProducer producer,
        IReadOnlyList<TopicPartition> partitions,
        bool isVerifyOnly,
        Action takeGuards,
        Func<bool> areGuardsValid)
    {
        var config = context.Node.Config.Transactions;
        var question = new Question<AddPartitionsToTxnResponse, ErrorCode[]>(
            () => AnswerAsync(producer, partitions, isVerifyOnly),
            () => ToRequest(producer, partitions, isVerifyOnly),
            response => Read(response, partitions),
            error => All(partitions, error),
            TimeoutMs);
        if (!isVerifyOnly)
        {
            // The shortest pause of a timer is longer than the markers take.
            await markers.WaitForEndAsync(producer.TransactionalId).ConfigureAwait(false);
        }

        var answer = await RepeatAsync().ConfigureAwait(false);

        // The marker of the transaction before may have overtaken the question, and all of them are written by now. A
        // producer that adds its partitions itself has waited for them, so a marker shows that its batch is late.
        return !isVerifyOnly && answer.Contains(ErrorCode.None) && !areGuardsValid()
            ? await RepeatAsync().ConfigureAwait(false)
            : answer;

        Task<ErrorCode[]> RepeatAsync() => context.RepeatAsync(
            // Markers mostly take a millisecond or two, and a producer of small transactions waits for them with each.
            new Backoff(FirstMs: 1, config.AddPartitionsBackoffMs, config.AddPartitionsBackoffMsMax),
            () =>
            {
                takeGuards();
                return context.AskCoordinatorAsync(InternalTopics.TransactionState, producer.TransactionalId, question);
            },
            // A batch that only needs verifying belongs to the transaction that is ending. A second question could let
            // it into the next one.
            errors => isVerifyOnly || !errors.Contains(ErrorCode.ConcurrentTransactions));
    }

    private static ErrorCode[] All(IReadOnlyList<TopicPartition> partitions, ErrorCode error) =>
        [.. partitions.Select(_ => error)];

    private static AddPartitionsToTxnRequest ToRequest(
        TransactionalProducer producer, IReadOnlyList<TopicPartition> partitions, bool isVerifyOnly)
    {
        var request = new AddPartitionsToTxnRequest();
        var entry = request.Transactions.Add();
        entry.TransactionalId = producer.TransactionalId;
        entry.ProducerId = producer.ProducerId;
        entry.ProducerEpoch = producer.ProducerEpoch;
        entry.VerifyOnly = isVerifyOnly;
        foreach (var topic in partitions.GroupBy(p => p.Topic))
        {
            var topicEntry = entry.Topics.Add();
            topicEntry.Name = topic.Key;
            topicEntry.Partitions.AddRange([.. topic.Select(p => p.Partition)]);
        }

        return request;
    }

    private static ErrorCode[] Read(AddPartitionsToTxnResponse response, IReadOnlyList<TopicPartition> partitions)
    {
        var missing = response.ErrorCode == ErrorCode.None ? ErrorCode.UnknownServerError : response.ErrorCode;
        var errors = response.ResultsByTransaction
            .SelectMany(result => result.TopicResults)
            .SelectMany(topic => topic.ResultsByPartition.Select(
                p => KeyValuePair.Create(new TopicPartition(topic.Name, p.PartitionIndex), p.PartitionErrorCode)))
            .ToDictionary();
        return [.. partitions.Select(p => errors.GetValueOrDefault(p, missing))];
    }
}
