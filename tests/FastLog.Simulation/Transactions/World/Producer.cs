using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Machines;
using FastLog.Storage;
using FastLog.Testing.Transactions;

namespace FastLog.Simulation.Transactions.World;

/// <summary>
/// A transactional producer as clients are: it repeats what got no answer, aborts when something is refused, and writes
/// down what it was told. Of version 2 it takes a new epoch from every end; older ones name their partitions first, and
/// ask for another epoch after an error.
/// </summary>
internal sealed class Producer(TransactionClient machine, TransactionBook book, string id, bool movesEpoch)
{
    private const int TriesMax = 12;

    private readonly Dictionary<TopicPartition, int> _sequences = [];
    private readonly HashSet<TopicPartition> _named = [];
    private long _producerId = -1;
    private short _epoch = -1;
    private bool _hasFailed;
    private WrittenTransaction _current = new("none");

    /// <summary>Whether another producer has followed it, or it cannot know better: it has to begin anew.</summary>
    public bool IsFenced { get; private set; } = true;

    /// <summary>Gets an epoch, which fences whoever had the one before.</summary>
    /// <param name="isSame">It goes on as the producer that it was, unless another has followed it.</param>
    public async Task InitAsync(bool isSame = false)
    {
        var request = new InitProducerIdRequest
        {
            TransactionalId = id,
            TransactionTimeoutMs = book.Plan.TransactionTimeoutMs,
            ProducerId = isSame ? _producerId : -1,
            ProducerEpoch = isSame ? _epoch : (short)-1,
        };
        while (true)
        {
            var answer = await AskCoordinatorAsync(request, version: 4);
            switch (answer?.ErrorCode)
            {
                case ErrorCode.None:
                    Take(answer.ProducerId, answer.ProducerEpoch);
                    book.Cluster.History.Note($"{id}/{machine.Id} is producer {_producerId} in epoch {_epoch}");
                    IsFenced = false;
                    return;
                case ErrorCode.ProducerFenced or ErrorCode.InvalidProducerIdMapping:
                    IsFenced = true;
                    return;
                default:
                    await machine.BackOffAsync(TransactionWorld.Transactions);
                    break;
            }
        }
    }

    /// <summary>Begins a transaction.</summary>
    public WrittenTransaction Begin()
    {
        _current = new WrittenTransaction($"{id}/{machine.Id}#{book.Transactions.Count}");
        book.Transactions.Add(_current);
        _named.Clear();
        _hasFailed = false;
        return _current;
    }

    /// <summary>Writes a batch; false when the transaction can only be aborted.</summary>
    public async Task<bool> SendAsync(TopicPartition partition, params string[] values)
    {
        if (!movesEpoch && !await NameAsync(partition))
        {
            return false;
        }

        var sequence = _sequences.GetValueOrDefault(partition);
        var batch = TestBatches.Make(
            values.Length,
            producerId: _producerId,
            producerEpoch: _epoch,
            baseSequence: sequence,
            isTransactional: true,
            keyOf: i => values[i]);
        var first = _current.Records.Count;
        _current.Records.AddRange(values.Select(value => new SentRecord(partition.ToString(), value, false)));
        var request = new ProduceRequest { TransactionalId = id, Acks = -1, TimeoutMs = 500 };
        var topic = request.TopicData.Add();
        topic.Name = partition.Topic;
        topic.PartitionData.Add(new() { Index = partition.Partition, Records = new RecordsField(batch) });
        if (!await RepeatAsync(
            partition, request, VersionOf(moving: 12), answer => answer.Responses[0].PartitionResponses[0].ErrorCode))
        {
            return false;
        }

        book.Cluster.History.Note($"{values[0]} is acknowledged in {partition}");
        _sequences[partition] = sequence + values.Length;
        for (var i = first; i < first + values.Length; i++)
        {
            _current.Records[i] = _current.Records[i] with { IsAcknowledged = true };
        }

        return true;
    }

    /// <summary>Commits a group's progress with the transaction; false when that can only be aborted.</summary>
    public async Task<bool> SendOffsetAsync(ProcessedRange range, TopicPartition consumed)
    {
        _current.Processed.Add(range);
        if (!movesEpoch && !await NameAsync(TransactionWorld.Offsets))
        {
            return false;
        }

        var request = new TxnOffsetCommitRequest
        {
            TransactionalId = id,
            GroupId = range.Group,
            ProducerId = _producerId,
            ProducerEpoch = _epoch,
        };
        var topic = request.Topics.Add();
        topic.Name = consumed.Topic;
        var entry = topic.Partitions.Add();
        (entry.PartitionIndex, entry.CommittedOffset) = (consumed.Partition, range.ToOffset);
        return await RepeatAsync(
            TransactionWorld.Offsets,
            request,
            VersionOf(moving: 5),
            answer => answer.Topics[0].Partitions[0].ErrorCode);
    }

    /// <summary>Commits or aborts.</summary>
    /// <returns>Whether it is committed, as far as the producer knows.</returns>
    public async Task<bool> EndAsync(bool isCommit)
    {
        var request = new EndTxnRequest
        {
            TransactionalId = id,
            ProducerId = _producerId,
            ProducerEpoch = _epoch,
            Committed = isCommit,
        };
        _current.Outcome = isCommit ? Outcome.Unknown : Outcome.Aborted;
        while (true)
        {
            var answer = await AskCoordinatorAsync(request, VersionOf(moving: 5));
            var deed = isCommit ? "commits" : "aborts";
            book.Cluster.History.Note($"{_current.Name} in epoch {_epoch} {deed}: {answer?.ErrorCode.ToString()}");
            switch (answer?.ErrorCode)
            {
                case ErrorCode.None:
                    _current.Outcome = isCommit ? Outcome.Committed : Outcome.Aborted;
                    if (movesEpoch)
                    {
                        Take(answer.ProducerId, answer.ProducerEpoch);
                    }
                    else if (_hasFailed)
                    {
                        await InitAsync(isSame: true);
                    }

                    return isCommit;
                case ErrorCode.ProducerFenced or ErrorCode.InvalidProducerIdMapping:
                    IsFenced = true;
                    return false;
                case ErrorCode.InvalidTxnState:
                    // There is no such transaction: whatever was to be committed is not.
                    _current.Outcome = Outcome.Aborted;
                    IsFenced = true;
                    return false;
                default:
                    await machine.BackOffAsync(TransactionWorld.Transactions);
                    break;
            }
        }
    }

    private void Take(long producerId, short epoch)
    {
        if ((producerId, epoch) != (_producerId, _epoch))
        {
            _sequences.Clear();
        }

        (_producerId, _epoch) = (producerId, epoch);
        if (!movesEpoch)
        {
            book.ProducersKeepingEpoch.Add(producerId);
        }
    }

    private async Task<bool> NameAsync(TopicPartition partition)
    {
        if (_named.Contains(partition))
        {
            return true;
        }

        var request = new AddPartitionsToTxnRequest
        {
            V3AndBelowTransactionalId = id,
            V3AndBelowProducerId = _producerId,
            V3AndBelowProducerEpoch = _epoch,
        };
        var topic = request.V3AndBelowTopics.Add();
        topic.Name = partition.Topic;
        topic.Partitions.Add(partition.Partition);
        if (!await RepeatAsync(
            TransactionWorld.Transactions,
            request,
            version: 3,
            answer => answer.ResultsByTopicV3AndBelow[0].ResultsByPartition[0].PartitionErrorCode))
        {
            return false;
        }

        return _named.Add(partition);
    }

    private async Task<bool> RepeatAsync<TResponse>(
        TopicPartition leaderOf,
        IRequest<TResponse> request,
        short version,
        Func<TResponse, ErrorCode> errorOf)
        where TResponse : class, IResponse, new()
    {
        for (var tries = 0; tries < TriesMax; tries++)
        {
            var answer = await machine.AskAsync(leaderOf, request, version);
            switch (answer is null ? ErrorCode.NetworkException : errorOf(answer))
            {
                case ErrorCode.None:
                    return true;
                case ErrorCode.NetworkException or ErrorCode.ConcurrentTransactions or ErrorCode.NotEnoughReplicas
                    or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NotCoordinator
                    or ErrorCode.CoordinatorNotAvailable or ErrorCode.NotLeaderOrFollower
                    or ErrorCode.NotEnoughReplicasAfterAppend or ErrorCode.RequestTimedOut:
                    await machine.BackOffAsync(leaderOf);
                    break;
                case ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch or ErrorCode.InvalidProducerIdMapping
                    or ErrorCode.InvalidTxnState or ErrorCode.TransactionAbortable
                    or ErrorCode.OutOfOrderSequenceNumber:
                case ErrorCode.PolicyViolation or ErrorCode.UnknownTopicOrPartition
                    when book.Cluster.Remote is not null:
                    _hasFailed = true;
                    return false;
                case var error:
                    throw new SimulationFailure($"{id}/{machine.Id} gets {error} for {request.ApiKey}");
            }
        }

        _hasFailed = true;
        return false;
    }

    private Task<TResponse?> AskCoordinatorAsync<TResponse>(IRequest<TResponse> request, short version)
        where TResponse : class, IResponse, new() =>
        machine.AskAsync(TransactionWorld.Transactions, request, version);

    /// <summary>The first version of an API that moves the epoch, or the last one that does not.</summary>
    private short VersionOf(short moving) => movesEpoch ? moving : (short)(moving - 1);
}
