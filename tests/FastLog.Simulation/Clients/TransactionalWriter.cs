using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;
using FastLog.Testing.Transactions;

namespace FastLog.Simulation.Clients;

/// <summary>Writes transactions under an id that other writers take from it, and notes what it was told.</summary>
internal sealed class TransactionalWriter(
    SimulatedWorld world, BrokerCluster cluster, int id, string topic, int partitionsCount)
    : SimulatedClient(world, cluster, id)
{
    private const string TransactionalId = "writer";

    private long _producerId;
    private short _epoch;

    public List<WrittenTransaction> Transactions { get; } = [];

    protected override async Task RunAsync()
    {
        while (!Cluster.IsEnding)
        {
            var request = new InitProducerIdRequest { TransactionalId = TransactionalId, TransactionTimeoutMs = 3_000 };
            var answer = await RepeatAsync(InternalTopics.TransactionState, 0, request, 4, one => one.ErrorCode);
            (_producerId, _epoch) = (answer.ProducerId, answer.ProducerEpoch);
            while (answer.ErrorCode == ErrorCode.None && !Cluster.IsEnding && await TryWriteAsync())
            {
                await PauseAsync(World.Random.Next(200));
            }

            await PauseAsync(World.Random.Next(3_000));
        }
    }

    /// <returns>False when it needs a new epoch.</returns>
    private async Task<bool> TryWriteAsync()
    {
        var transaction = new WrittenTransaction($"{Id}#{Transactions.Count}");
        Transactions.Add(transaction);
        var (first, isCommit) = (World.Random.Next(partitionsCount), World.Happens(0.7));
        for (var partition = first; partition < partitionsCount; partition++)
        {
            var value = $"{transaction.Name}.{partition}";
            var isStored = await TrySendAsync(partition, value);
            transaction.Records.Add(new SentRecord($"{topic}-{partition}", value, isStored));
            isCommit &= isStored;
        }

        var request = new EndTxnRequest
        {
            TransactionalId = TransactionalId,
            ProducerId = _producerId,
            ProducerEpoch = _epoch,
            Committed = isCommit,
        };
        var answer = await RepeatAsync(InternalTopics.TransactionState, 0, request, 5, one => one.ErrorCode);
        var hasEnded = answer.ErrorCode == ErrorCode.None;
        World.History.Note($"transaction {transaction.Name} {(isCommit ? "commits" : "aborts")}: {answer.ErrorCode}");
        transaction.Outcome = !isCommit ? Outcome.Aborted : hasEnded ? Outcome.Committed : Outcome.Unknown;
        (_producerId, _epoch) = (answer.ProducerId, answer.ProducerEpoch);
        return hasEnded;
    }

    private async Task<bool> TrySendAsync(int partition, string value)
    {
        var batch = TestBatches.Make(
            1,
            producerId: _producerId,
            producerEpoch: _epoch,
            baseSequence: 0,
            isTransactional: true,
            keyOf: _ => value);
        var request = new ProduceRequest { TransactionalId = TransactionalId, Acks = -1, TimeoutMs = 1_000 };
        var entry = request.TopicData.Add();
        entry.Name = topic;
        entry.PartitionData.Add(new() { Index = partition, Records = new RecordsField(batch) });
        return ErrorOf(await RepeatAsync(topic, partition, request, 12, ErrorOf)) == ErrorCode.None;

        static ErrorCode ErrorOf(ProduceResponse answer) => answer.Responses[0].PartitionResponses[0].ErrorCode;
    }

    private async Task<TResponse> RepeatAsync<TResponse>(
        string ledTopic, int partition, IRequest<TResponse> request, short version, Func<TResponse, ErrorCode> errorOf)
        where TResponse : class, IResponse, new()
    {
        while (true)
        {
            var place = await FindAsync(ledTopic, partition);
            if (await AskAsync(place.Leader, request, version) is { } answer
                && errorOf(answer) is not ErrorCode.ConcurrentTransactions and var error
                && !error.IsRetriable())
            {
                return answer;
            }

            await PauseAsync(World.Random.Next(100));
        }
    }
}
