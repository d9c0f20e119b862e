using System.Globalization;
using System.Text;
using FastLog.Client.Tests.Fakes;
using FastLog.Hosting;
using FastLog.Protocol;

namespace FastLog.Client.Tests.Transactions;

/// <summary>Transactions of this client with a broker in this process.</summary>
public sealed class BrokerTransactionTests : IAsyncLifetime
{
    private const int RecordsCount = 60;

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly StoppableTime _brokerTime = new();
    private NodeHost _broker = null!;
    private string _servers = "";

    public async ValueTask InitializeAsync()
    {
        _broker = await NodeHost.StartAsync(_scratch.Path,
        [
            ScratchDirectory.SmallJournal,
            "group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=2",
            "transaction.state.log.num.partitions=2",
        ], new NodeHostOptions { Time = _brokerTime });
        _servers = _broker.BootstrapServers;
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = _servers });
        await admin.CreateTopicAsync(new NewTopic("in", 2, 1));
        await admin.CreateTopicAsync(new NewTopic("out", 2, 1));
    }

    public async ValueTask DisposeAsync()
    {
        await _broker.DisposeAsync();
        _scratch.Dispose();
    }

    [Theory]
    [InlineData(2)]
    [InlineData(1)]
    [Trait("Speed", "Slow")]
    public async Task What_is_read_is_written_once_although_every_third_transaction_is_aborted(short version)
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = _servers });
        if (version < 2)
        {
            await admin.UpdateFeaturesAsync([new FeatureChange("transaction.version", version, IsDowngrade: true)]);
        }

        await WriteInputAsync();
        await using var consumer = new Consumer(new ConsumerOptions
        {
            BootstrapServers = _servers,
            GroupId = "copiers",
            EnableAutoCommit = false,
            MaxPartitionFetchBytes = 100,
        });
        await using var producer = new Producer(Options("copier"));
        await producer.InitTransactionsAsync();
        consumer.Subscribe(["in"]);
        var done = 0;
        for (var round = 1; done < RecordsCount; round++)
        {
            using var records = await consumer.ReadAsync(Wait.Timeout());
            await producer.BeginTransactionAsync();
            var copied = records.ToList();
            List<Task> sent = [.. copied.Select(
                record => producer.ProduceAsync("out", new ProducerRecord { Value = record.Value }))];
            await producer.SendOffsetsToTransactionAsync(consumer);
            if (round % 3 == 0)
            {
                // An abort takes back what was not sent yet; here it is to end what the log holds.
                await Task.WhenAll(sent);
                await producer.AbortTransactionAsync();
                consumer.SeekToCommitted();
            }
            else
            {
                await producer.CommitTransactionAsync();
                done += copied.Count;
            }
        }

        Assert.Equal(Numbers(), await ReadAsync(IsolationLevel.ReadCommitted));
        Assert.True((await ReadAsync(IsolationLevel.ReadUncommitted)).Count > RecordsCount);
        var committed = await consumer.CommittedAsync([new("in", 0), new("in", 1)]);
        Assert.Equal(RecordsCount, committed.Values.Sum(offset => offset.Offset));
    }

    [Fact]
    public async Task The_next_producer_of_an_id_ends_what_the_one_before_has_left_open()
    {
        await using var before = new Producer(Options("id"));
        await before.BeginTransactionAsync();
        await before.ProduceAsync("out", Value("lost"));
        await using var after = new Producer(Options("id"));
        await after.InitTransactionsAsync();

        var refused = await Assert.ThrowsAsync<KafkaException>(() => before.CommitTransactionAsync());
        Assert.True(refused is { IsFatal: true, MayHaveCommitted: false }, refused.Message);
        await after.BeginTransactionAsync();
        await after.ProduceAsync("out", Value("stored"));
        await after.CommitTransactionAsync();

        Assert.Equal(["stored"], await ReadAsync(IsolationLevel.ReadCommitted));
    }

    [Fact]
    public async Task A_transaction_that_took_too_long_can_be_aborted_and_written_again()
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = _servers });
        await using var producer = new Producer(Options("slow") with { TransactionTimeoutMs = 50 });
        await producer.BeginTransactionAsync();
        // On a busy machine, the transaction would otherwise time out before its first record is stored.
        _brokerTime.Stop();
        await producer.ProduceAsync("out", Value("lost"));
        _brokerTime.Resume();
        await WaitForStateAsync(admin, "slow", "CompleteAbort");

        var refused = await Assert.ThrowsAsync<KafkaException>(() => producer.CommitTransactionAsync());
        Assert.True(refused.RequiresAbort, refused.Message);
        await producer.AbortTransactionAsync();
        await using var patient = new Producer(Options("slow"));
        await patient.BeginTransactionAsync();
        await patient.ProduceAsync("out", Value("stored"));
        await patient.CommitTransactionAsync();

        Assert.Equal(["stored"], await ReadAsync(IsolationLevel.ReadCommitted));
    }

    [Fact]
    public async Task Operators_see_what_is_open()
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = _servers });
        await using var producer = new Producer(Options("open"));
        await producer.BeginTransactionAsync();
        var stored = await producer.ProduceAsync("out", Value("v"));

        var listed = Assert.Single(await admin.ListTransactionsAsync(["Ongoing"]));
        Assert.Equal(("open", "Ongoing"), (listed.TransactionalId, listed.State));
        Assert.Empty(await admin.ListTransactionsAsync(["Empty"]));
        Assert.Empty(await admin.ListTransactionsAsync(openForMs: 600_000));
        Assert.Single(await admin.ListTransactionsAsync(producerIds: [listed.ProducerId]));
        Assert.Equal(
            ErrorCode.InvalidRequest,
            (await Assert.ThrowsAsync<KafkaException>(() => admin.ListTransactionsAsync(["Onging"]))).ErrorCode);
        var described = await admin.DescribeTransactionAsync("open");
        var partition = new TopicAndPartition("out", stored.Partition);
        Assert.Equal([partition], described.Partitions);
        Assert.Equal((listed.CoordinatorId, 60_000), (described.CoordinatorId, described.TimeoutMs));
        Assert.NotNull(described.StartMs);
        var writer = Assert.Single(await admin.DescribeProducersAsync([partition]));
        Assert.Equal((listed.ProducerId, stored.Offset), (writer.ProducerId, writer.TransactionStartOffset));
        await producer.CommitTransactionAsync();
        // The partition hears of the end after the producer does.
        await WaitForStateAsync(admin, "open", "CompleteCommit");
        Assert.Null(Assert.Single(await admin.DescribeProducersAsync([partition])).TransactionStartOffset);
        Assert.Equal(
            ErrorCode.TransactionalIdNotFound,
            (await Assert.ThrowsAsync<KafkaException>(() => admin.DescribeTransactionAsync("nobody"))).ErrorCode);
    }

    private static async Task WaitForStateAsync(AdminClient admin, string id, string state)
    {
        while ((await admin.DescribeTransactionAsync(id, Wait.Timeout())).State != state)
        {
            await Task.Delay(5);
        }
    }

    private static IEnumerable<string> Numbers() =>
        Enumerable.Range(0, RecordsCount).Select(number => number.ToString(CultureInfo.InvariantCulture))
            .Order(StringComparer.Ordinal);

    private static ProducerRecord Value(string text) => new() { Value = Encoding.UTF8.GetBytes(text) };

    private async Task WriteInputAsync()
    {
        await using var plain = new Producer(new ProducerOptions { BootstrapServers = _servers });
        var number = 0;
        foreach (var text in Numbers())
        {
            await plain.ProduceAsync("in", Value(text) with { Partition = number++ % 2 });
        }
    }

    private async Task<List<string>> ReadAsync(IsolationLevel isolation)
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = _servers });
        await using var reader = new Consumer(new ConsumerOptions
        {
            BootstrapServers = _servers,
            IsolationLevel = isolation,
        });
        TopicAndPartition[] partitions = [new("out", 0), new("out", 1)];
        var ends = await admin.ListOffsetsAsync(
            [.. partitions.Select(partition => KeyValuePair.Create(partition, StartPosition.Latest))]);
        List<string> values = [];
        foreach (var partition in partitions.Where(partition => ends[partition].Offset > 0))
        {
            reader.Assign(partition, StartPosition.Earliest);
            while (reader.Position(partition) is null || reader.Position(partition) < ends[partition].Offset)
            {
                using var records = await reader.ReadAsync(Wait.Timeout());
                values.AddRange(records.ToList().Select(record => Encoding.UTF8.GetString(record.Value!.Value.Span)));
            }

            reader.Unassign(partition);
        }

        return [.. values.Order(StringComparer.Ordinal)];
    }

    private ProducerOptions Options(string id) => new() { BootstrapServers = _servers, TransactionalId = id };
}
