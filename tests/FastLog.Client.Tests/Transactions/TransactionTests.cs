using FastLog.Client.Tests.Fakes;
using FastLog.Client.Tests.Producing;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Client.Tests.Transactions;

/// <summary>A transactional producer against a coordinator that loses requests, loses answers and refuses.</summary>
public sealed class TransactionTests
{
    private static readonly ProducerRecord Record = new() { Value = "v"u8.ToArray() };

    [Theory]
    [InlineData(2)]
    [InlineData(0)]
    public async Task Every_transaction_has_its_own_epoch_where_the_cluster_moves_them(short version)
    {
        await using var cluster = new FakeCluster { TransactionVersion = version };
        var partitions = cluster.Create("t", 2);
        await using var producer = new Producer(Options(cluster));

        for (var round = 0; round < 3; round++)
        {
            await producer.BeginTransactionAsync();
            var records = new[]
            {
                producer.ProduceAsync("t", Record with { Partition = 0 }),
                producer.ProduceAsync("t", Record with { Partition = 1 }),
            };
            await producer.CommitTransactionAsync();
            await Task.WhenAll(records);
        }

        Assert.Equal([true, true, true], cluster.Transactions.Commits);
        foreach (var headers in partitions.Select(HeadersOf))
        {
            Assert.All(headers, header => Assert.True(header.IsTransactional));
            Assert.Equal(version == 2 ? [0, 1, 2] : [0, 0, 0], headers.Select(header => (int)header.ProducerEpoch));
            Assert.Equal(version == 2 ? [0, 0, 0] : [0, 1, 2], headers.Select(header => header.BaseSequence));
        }

        Assert.Equal(version == 2 ? 0 : 3, Math.Min(3, cluster.Count(ApiKey.AddPartitionsToTxn)));
    }

    [Theory]
    [InlineData(2, TransactionFault.Lose)]
    [InlineData(2, TransactionFault.LoseAnswer)]
    [InlineData(0, TransactionFault.LoseAnswer)]
    [InlineData(2, TransactionFault.Refuse)]
    public async Task A_commit_is_asked_for_until_its_outcome_is_known(short version, object fault)
    {
        await using var cluster = new FakeCluster { TransactionVersion = version };
        cluster.Create("t");
        var faults = 5;
        cluster.Transactions.NextFault =
            api => api == ApiKey.EndTxn && faults-- > 0 ? (TransactionFault)fault : TransactionFault.None;
        await using var producer = new Producer(Options(cluster));

        await producer.BeginTransactionAsync();
        await producer.ProduceAsync("t", Record);
        await producer.CommitTransactionAsync();

        Assert.Equal([true], cluster.Transactions.Commits);
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync("t", Record);
        await producer.CommitTransactionAsync();
        Assert.Equal([true, true], cluster.Transactions.Commits);
    }

    [Fact]
    public async Task A_commit_that_was_cancelled_goes_on_with_the_next_call_and_cannot_be_aborted()
    {
        await using var cluster = new FakeCluster();
        cluster.Create("t");
        var isAway = true;
        cluster.Transactions.NextFault = api =>
            api == ApiKey.EndTxn && Volatile.Read(ref isAway) ? TransactionFault.LoseAnswer : TransactionFault.None;
        await using var producer = new Producer(Options(cluster));
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync("t", Record);
        using var impatience = new CancellationTokenSource();
        var commit = producer.CommitTransactionAsync(impatience.Token);
        await Wait.UntilAsync(() => cluster.Count(ApiKey.EndTxn) > 0);
        await impatience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => commit);

        await Assert.ThrowsAsync<InvalidOperationException>(() => producer.AbortTransactionAsync());
        Volatile.Write(ref isAway, false);
        await producer.CommitTransactionAsync();

        Assert.Equal([true], cluster.Transactions.Commits);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(0)]
    public async Task A_fenced_producer_cannot_go_on(short version)
    {
        await using var cluster = new FakeCluster { TransactionVersion = version };
        cluster.Create("t");
        await using var producer = new Producer(Options(cluster));
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync("t", Record);
        cluster.Transactions.TakeOver();
        cluster.Transactions.TakeOver();

        var refused = await Assert.ThrowsAsync<KafkaException>(() => producer.CommitTransactionAsync());

        Assert.Equal(ErrorCode.ProducerFenced, refused.ErrorCode);
        Assert.True(refused is { IsFatal: true, RequiresAbort: false, IsRetriable: false, MayHaveCommitted: false });
        Assert.True((await Assert.ThrowsAsync<KafkaException>(() => producer.BeginTransactionAsync())).IsFatal);
        Assert.True((await Assert.ThrowsAsync<KafkaException>(() => producer.AbortTransactionAsync())).IsFatal);
        Assert.True((await Assert.ThrowsAsync<KafkaException>(() => producer.ProduceAsync("t", Record))).IsFatal);
    }

    [Fact]
    public async Task Who_is_fenced_before_a_lost_answer_came_again_hears_that_nobody_knows()
    {
        await using var cluster = new FakeCluster();
        cluster.Create("t");
        cluster.Transactions.NextFault = api =>
        {
            if (api != ApiKey.EndTxn)
            {
                return TransactionFault.None;
            }

            if (cluster.Transactions.Commits.Count == 0)
            {
                return TransactionFault.LoseAnswer;
            }

            cluster.Transactions.TakeOver();
            return TransactionFault.None;
        };
        await using var producer = new Producer(Options(cluster));
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync("t", Record);

        var refused = await Assert.ThrowsAsync<KafkaException>(() => producer.CommitTransactionAsync());
        Assert.True(refused is { IsFatal: true, MayHaveCommitted: true });
    }

    [Theory]
    [InlineData(2)]
    [InlineData(0)]
    public async Task A_lost_record_means_abort_and_the_next_transaction_goes_well(short version)
    {
        await using var cluster = new FakeCluster
        {
            TransactionVersion = version,
            FaultError = ErrorCode.MessageTooLarge
        };
        var partitions = cluster.Create("t");
        var produces = 0;
        cluster.NextFault = () => produces++ == 1 ? ProduceFault.Refuse : ProduceFault.None;
        await using var producer = new Producer(Options(cluster));
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync("t", Record);
        var lost = producer.ProduceAsync("t", Record);

        var refused = await Assert.ThrowsAsync<KafkaException>(() => producer.CommitTransactionAsync());

        Assert.True(refused is { RequiresAbort: true, IsFatal: false, IsRetriable: false });
        Assert.True((await Assert.ThrowsAsync<KafkaException>(() => lost)).RequiresAbort);
        Assert.True((await Assert.ThrowsAsync<KafkaException>(() => producer.ProduceAsync("t", Record))).RequiresAbort);
        await producer.AbortTransactionAsync();
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync("t", Record);
        await producer.CommitTransactionAsync();
        Assert.Equal([false, true], cluster.Transactions.Commits);
        Assert.Equal([0, 1], HeadersOf(partitions[0]).Select(header => (int)header.ProducerEpoch));
    }

    [Fact]
    public async Task A_producer_without_the_right_to_its_id_starts_once_it_has_it()
    {
        await using var cluster = new FakeCluster();
        cluster.Create("t");
        cluster.Transactions.Refusal = ErrorCode.TransactionalIdAuthorizationFailed;
        cluster.Transactions.NextFault = _ => TransactionFault.Refuse;
        await using var producer = new Producer(Options(cluster));

        var refused = await Assert.ThrowsAsync<KafkaException>(() => producer.BeginTransactionAsync());
        cluster.Transactions.NextFault = null;
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync("t", Record);
        await producer.CommitTransactionAsync();

        Assert.True(refused is { ErrorCode: ErrorCode.TransactionalIdAuthorizationFailed, IsFatal: false });
        Assert.Equal([true], cluster.Transactions.Commits);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(0)]
    public async Task An_abort_drops_what_cannot_be_sent(short version)
    {
        await using var cluster = new FakeCluster
        {
            TransactionVersion = version,
            FaultError = ErrorCode.NotEnoughReplicas
        };
        var partitions = cluster.Create("t");
        var isRefusing = true;
        cluster.NextFault = () => Volatile.Read(ref isRefusing) ? ProduceFault.Refuse : ProduceFault.None;
        await using var producer = new Producer(Options(cluster) with { BatchRecordsMax = 1 });
        await producer.BeginTransactionAsync();
        var records = Enumerable.Range(0, 20).Select(_ => producer.ProduceAsync("t", Record)).ToList();
        await Wait.UntilAsync(() => cluster.Count(ApiKey.Produce) > 2);

        await producer.AbortTransactionAsync();

        await Wait.UntilAsync(() => records.All(record => record.IsFaulted));
        Volatile.Write(ref isRefusing, false);
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync("t", Record);
        await producer.CommitTransactionAsync();
        Assert.Single(partitions[0].Batches);
        Assert.Equal(0, producer.BufferedBytes);
    }

    [Fact]
    public async Task Nothing_is_produced_outside_of_a_transaction_and_none_is_opened_twice()
    {
        await using var cluster = new FakeCluster();
        cluster.Create("t");
        await using var producer = new Producer(Options(cluster));
        var topic = await producer.OpenTopicAsync("t", new RecordingHandler());

        Assert.Throws<InvalidOperationException>(() => topic.TryAppend("v"u8));
        Assert.Throws<InvalidOperationException>(() => { _ = producer.ProduceAsync("t", Record); });
        await Assert.ThrowsAsync<InvalidOperationException>(() => producer.CommitTransactionAsync());
        await producer.BeginTransactionAsync();
        await Assert.ThrowsAsync<InvalidOperationException>(() => producer.BeginTransactionAsync());
        Assert.True(topic.TryAppend("v"u8));
        await producer.CommitTransactionAsync();
        Assert.Throws<InvalidOperationException>(() => topic.TryAppend("v"u8));

        await using var plain = new Producer(ProducerTests.Options(cluster));
        await Assert.ThrowsAsync<InvalidOperationException>(() => plain.BeginTransactionAsync());
        Assert.Throws<ArgumentException>(() => new Producer(Options(cluster) with { Acks = Acks.Leader }));
    }

    [Fact]
    public async Task A_transaction_without_records_costs_the_coordinator_nothing()
    {
        await using var cluster = new FakeCluster();
        await using var producer = new Producer(Options(cluster));

        await producer.BeginTransactionAsync();
        await producer.CommitTransactionAsync();
        await producer.BeginTransactionAsync();
        await producer.AbortTransactionAsync();

        Assert.Equal(0, cluster.Count(ApiKey.EndTxn));
    }

    [Fact]
    public async Task A_commit_waits_for_records_that_nobody_awaits()
    {
        await using var cluster = new FakeCluster { AutoCreates = true };
        await using var producer = new Producer(Options(cluster));
        await producer.BeginTransactionAsync();

        // The topic has to be made first, so none of them is in a batch yet.
        for (var i = 0; i < 10; i++)
        {
            _ = producer.ProduceAsync("new", Record);
        }

        await producer.CommitTransactionAsync();

        Assert.Equal(10, cluster.Partition("new", 0)!.EndOffset);
    }

    [Fact]
    public async Task A_record_that_reaches_no_batch_keeps_the_transaction_from_being_committed()
    {
        await using var cluster = new FakeCluster();
        cluster.Create("t");
        await using var producer = new Producer(Options(cluster));
        await producer.BeginTransactionAsync();
        _ = producer.ProduceAsync("t", Record with { Partition = 7 });

        var refused = await Assert.ThrowsAsync<KafkaException>(() => producer.CommitTransactionAsync());

        Assert.True(refused.RequiresAbort);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, refused.ErrorCode);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(0)]
    public async Task Offsets_go_with_the_transaction(short version)
    {
        await using var cluster = new FakeCluster { TransactionVersion = version };
        await using var producer = new Producer(Options(cluster));
        var offsets = new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new("in", 3)] = new(42) };

        await producer.BeginTransactionAsync();
        await producer.SendOffsetsToTransactionAsync(offsets, new ConsumerGroupMetadata("g"));
        await producer.CommitTransactionAsync();

        Assert.Equal([("g", "in", 3, 42L)], cluster.Transactions.Offsets);
        Assert.Equal(version == 2 ? 0 : 1, cluster.Count(ApiKey.AddOffsetsToTxn));

        await producer.BeginTransactionAsync();
        var refused = await Assert.ThrowsAsync<KafkaException>(() =>
            producer.SendOffsetsToTransactionAsync(offsets, new ConsumerGroupMetadata("g", 101, "old")));
        Assert.Equal(ErrorCode.IllegalGeneration, refused.ErrorCode);
        Assert.True(refused.RequiresAbort);
        Assert.True((await Assert.ThrowsAsync<KafkaException>(() => producer.CommitTransactionAsync())).RequiresAbort);
        await producer.AbortTransactionAsync();
        Assert.Equal([true, false], cluster.Transactions.Commits);
    }

    [Fact]
    public async Task Closing_aborts_what_is_open()
    {
        await using var cluster = new FakeCluster();
        cluster.Create("t");
        await using (var producer = new Producer(Options(cluster)))
        {
            await producer.BeginTransactionAsync();
            await producer.ProduceAsync("t", Record);
        }

        Assert.Equal([false], cluster.Transactions.Commits);
    }

    private static List<RecordBatchHeader> HeadersOf(FakePartition partition) =>
        [.. partition.Batches.Select(batch => new RecordBatchView(batch).Header)];

    private static ProducerOptions Options(FakeCluster cluster) =>
        ProducerTests.Options(cluster) with { TransactionalId = "id" };
}
