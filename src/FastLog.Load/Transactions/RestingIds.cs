using FastLog.Client;
using FastLog.Load.Connecting;
using FastLog.Load.Loads;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Load.Transactions;

/// <summary>Has many transactional ids commit one record each, over a few connections: a client for each would take
/// longer than what is to be measured.</summary>
internal static class RestingIds
{
    private const int ConnectionsCount = 32;
    private const int TimeoutMs = 60_000;
    private const sbyte TransactionKeyType = 1;

    /// <summary>Makes them.</summary>
    /// <exception cref="LoadFailedException">The broker refuses, or does not coordinate all of them.</exception>
    /// <exception cref="KafkaException">The broker cannot be reached, or is older than transaction version
    /// 2.</exception>
    public static async Task MakeAsync(LoadTarget target, string prefix, int count, CancellationToken cancellationToken)
    {
        var made = 0;
        using var progress = LiveProgress.Start(target, "transactional ids", count, () => Volatile.Read(ref made));
        using var pool = new BlockPool();
        var next = -1;
        await Task.WhenAll(Enumerable.Range(0, Math.Min(count, ConnectionsCount)).Select(async _ =>
        {
            await using var connection = await target.ConnectAsync(pool, cancellationToken).ConfigureAwait(false);
            while (Interlocked.Increment(ref next) is var index && index < count)
            {
                await CommitOneAsync(connection, target, $"{prefix}-resting-{index}", index, cancellationToken)
                    .ConfigureAwait(false);
                Interlocked.Increment(ref made);
            }
        })).ConfigureAwait(false);
    }

    private static async Task CommitOneAsync(
        BrokerConnection connection, LoadTarget target, string id, int index, CancellationToken cancellationToken)
    {
        var producer = await InitAsync(connection, id, cancellationToken).ConfigureAwait(false);
        using var builder = new RecordBatchBuilder();
        builder.Begin(
            producerId: producer.ProducerId,
            producerEpoch: producer.ProducerEpoch,
            baseSequence: 0,
            isTransactional: true);
        builder.TryAppend(
            DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), default, keyIsNull: true, "resting"u8, valueIsNull: false);
        var produce = new ProduceRequest { TransactionalId = id, Acks = -1, TimeoutMs = TimeoutMs };
        var topic = produce.TopicData.Add();
        topic.Name = target.Topic;
        var data = topic.PartitionData.Add();
        data.Index = index % target.PartitionsCount;
        data.Records = new RecordsField(builder.Build());
        var stored = await connection.RequestAsync(produce, cancellationToken).ConfigureAwait(false);
        ThrowOnError(id, stored.Responses[0].PartitionResponses[0].ErrorCode);
        var end = new EndTxnRequest
        {
            TransactionalId = id,
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.ProducerEpoch,
            Committed = true,
        };
        ThrowOnError(id, (await connection.RequestAsync(end, cancellationToken).ConfigureAwait(false)).ErrorCode);
    }

    private static async Task<InitProducerIdResponse> InitAsync(
        BrokerConnection connection, string id, CancellationToken cancellationToken)
    {
        // Who asks for the coordinator first has its topic made.
        var find = new FindCoordinatorRequest { KeyType = TransactionKeyType };
        find.CoordinatorKeys.Add(id);
        var init = new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = TimeoutMs };
        await CoordinatorConnections.WhenReadyAsync(
            () => connection.RequestAsync(find, cancellationToken),
            found => [found.Coordinators[0].ErrorCode],
            cancellationToken).ConfigureAwait(false);
        return await CoordinatorConnections.WhenReadyAsync(
            () => connection.RequestAsync(init, cancellationToken), given => [given.ErrorCode], cancellationToken)
            .ConfigureAwait(false);
    }

    private static void ThrowOnError(string id, ErrorCode error)
    {
        if (error != ErrorCode.None)
        {
            throw new LoadFailedException($"the transaction of {id} was refused: {error.Message()}");
        }
    }
}
