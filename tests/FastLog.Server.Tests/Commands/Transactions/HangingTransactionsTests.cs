using FastLog.Client;
using FastLog.Hosting;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Server.Commands.Transactions;

namespace FastLog.Server.Tests.Commands.Transactions;

/// <summary>Transactions that no coordinator knows of, as clients before KIP-890 could leave them behind.</summary>
public sealed class HangingTransactionsTests : IAsyncLifetime
{
    private const long HangingProducerId = 4711;

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private NodeHost _broker = null!;
    private AdminClient _admin = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await NodeHost.StartAsync(
            _scratch.Path, [ScratchDirectory.SmallJournal, "transaction.partition.verification.enable=false"]);
        _admin = new AdminClient(Options());
        await _admin.CreateTopicAsync(new NewTopic("t", 2, 1));
    }

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _broker.DisposeAsync();
        _scratch.Dispose();
    }

    [Fact]
    public async Task A_hanging_transaction_is_found_and_aborted_and_one_that_goes_on_is_left_alone()
    {
        await using var producer = new Producer(new ProducerOptions
        {
            BootstrapServers = Options().BootstrapServers,
            TransactionalId = "alive",
        });
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync("t", new ProducerRecord { Value = "v"u8.ToArray(), Partition = 1 });
        await HangAsync(partition: 1);
        var search = new HangingTransactions(_admin, TimeProvider.System);

        var found = Assert.Single(
            await search.FindAsync(["t"], null, -TimeSpan.FromMinutes(1), CancellationToken.None));
        Assert.Equal(
            ("t", 1, HangingProducerId, 1L), (found.Topic, found.Partition, found.ProducerId, found.StartOffset));
        Assert.Equal([found.StartOffset], (await search.FindAsync(
            [], _broker.Config.NodeId, -TimeSpan.FromMinutes(1), CancellationToken.None))
            .Select(item => item.StartOffset));
        Assert.Empty(await search.FindAsync(["t:0"], null, -TimeSpan.FromMinutes(1), CancellationToken.None));
        Assert.Empty(await search.FindAsync(["t"], null, TimeSpan.FromMinutes(15), CancellationToken.None));

        var writers = await _admin.DescribeProducersAsync([new TopicAndPartition("t", 1)]);
        var hanging = writers.Single(writer => writer.ProducerId == HangingProducerId);
        await search.RequireHangingAsync(hanging, CancellationToken.None);
        await _admin.AbortTransactionAsync(hanging);
        await producer.CommitTransactionAsync();

        Assert.Empty(await search.FindAsync(["t"], null, -TimeSpan.FromMinutes(1), CancellationToken.None));

        // The markers are written after the commit is answered.
        await Wait.UntilAsync(async () => await CommittedEndAsync(new TopicAndPartition("t", 1)) == 4);
    }

    private async Task<long> CommittedEndAsync(TopicAndPartition partition)
    {
        var ends = await _admin.ListOffsetsAsync(
            [KeyValuePair.Create(partition, StartPosition.Latest)], IsolationLevel.ReadCommitted);
        return ends[partition].Offset;
    }

    private ClientOptions Options() => new() { BootstrapServers = _broker.BootstrapServers };

    private async Task HangAsync(int partition)
    {
        using var batch = new RecordBatchBuilder();
        batch.Begin(producerId: HangingProducerId, producerEpoch: 0, baseSequence: 0, isTransactional: true);
        batch.TryAppend(
            TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(), default, keyIsNull: true, "v"u8,
            valueIsNull: false);
        var request = new ProduceRequest { TransactionalId = "nobody", Acks = -1, TimeoutMs = 10_000 };
        var topic = request.TopicData.Add();
        topic.Name = "t";
        var data = topic.PartitionData.Add();
        data.Index = partition;
        data.Records = new RecordsField(batch.Build());
        using var pool = new BlockPool();
        await using var connection = await BrokerConnection.OpenAsync(
            BrokerEndpoint.ParseList(Options().BootstrapServers)[0],
            Options(),
            pool,
            continuesOnReadLoop: false,
            CancellationToken.None);
        var answer = await connection.RequestAsync(request, CancellationToken.None, versionMax: 11);
        Assert.Equal(ErrorCode.None, answer.Responses[0].PartitionResponses[0].ErrorCode);
    }
}
