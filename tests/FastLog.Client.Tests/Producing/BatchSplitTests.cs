using System.Text;
using FastLog.Client.Tests.Fakes;
using FastLog.Hosting;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Client.Tests.Producing;

/// <summary>A producer whose batches are larger than the topic allows.</summary>
public sealed class BatchSplitTests : IAsyncDisposable
{
    private const int RecordsCount = 2_000;

    private readonly FakeCluster _cluster = new();
    private readonly RecordingHandler _handler = new();
    private readonly FakePartition _partition;

    public BatchSplitTests()
    {
        _partition = _cluster.Create("t")[0];
        _partition.BatchBytesMax = 500;
    }

    private static IEnumerable<string> Values => Enumerable.Range(0, RecordsCount).Select(i => $"value-{i}");

    // Only a full batch or a flush sends.
    private ProducerOptions Options =>
        ProducerTests.Options(_cluster) with { BatchSizeBytes = 8_000, LingerMs = 60_000 };

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData(CompressionType.None, true)]
    [InlineData(CompressionType.Gzip, true)]
    [InlineData(CompressionType.None, false)]
    public async Task All_records_are_stored_in_order_without_a_retry(CompressionType compression, bool isIdempotent)
    {
        await using var producer = new Producer(Options with
        {
            CompressionType = compression,
            EnableIdempotence = isIdempotent,
            MaxInFlightRequestsPerConnection = 1,
            RetriesMax = 0,
        });

        await SendAsync(producer, Values);

        AssertStoredOnce(producer);
        Assert.All(Headers(), header => Assert.Equal(compression, header.CompressionType));
    }

    [Fact]
    public async Task Lost_requests_and_answers_neither_double_nor_reorder_the_parts()
    {
        var random = new Random(TestSeed.Value);
        _cluster.NextFault = () => random.Next(8) == 0 ? (ProduceFault)random.Next(1, 5) : ProduceFault.None;
        await using var producer = new Producer(Options);

        await SendAsync(producer, Values);

        Assert.Equal(Values, _partition.Values());
        Assert.All(_handler.Reports.Values, report => Assert.Equal(ErrorCode.None, report.Error));
        Assert.All(Headers(), header => Assert.Equal(header.BaseOffset, header.BaseSequence));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(700)]
    [InlineData(RecordsCount - 1)]
    public async Task A_record_that_is_too_large_fails_alone(int index)
    {
        await using var producer = new Producer(Options);

        await SendAsync(producer, Values.Select((value, i) => i == index ? new string('x', 600) : value));

        Assert.Equal(Values.Where((_, i) => i != index), _partition.Values());
        var failed = Assert.Single(_handler.Reports, report => report.Value.Error != ErrorCode.None);
        Assert.Equal((index, ErrorCode.MessageTooLarge), (failed.Key, failed.Value.Error));
        Assert.Equal((RecordsCount, 0), (_handler.Reports.Count, producer.BufferedBytes));
    }

    [Fact]
    public async Task A_batch_that_was_stored_before_the_limit_fell_is_not_stored_again()
    {
        var requestsCount = 0;
        _cluster.NextFault = () =>
        {
            _partition.BatchBytesMax = ++requestsCount == 1 ? int.MaxValue : 500;
            return requestsCount == 1 ? ProduceFault.StoreAndDisconnect : ProduceFault.None;
        };
        await using var producer = new Producer(Options);

        await SendAsync(producer, Values.Take(100));

        Assert.Equal(Values.Take(100), _partition.Values());
        Assert.Equal((100, 0), (_handler.Reports.Count, _handler.DuplicateReports));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(0)]
    public async Task A_transaction_commits_its_parts_under_its_epoch(short version)
    {
        await using var cluster = new FakeCluster { TransactionVersion = version };
        var partition = cluster.Create("t")[0];
        partition.BatchBytesMax = 500;
        await using var producer =
            new Producer(Options with { BootstrapServers = cluster.BootstrapServers, TransactionalId = "x" });
        await producer.BeginTransactionAsync();
        await AppendAsync(producer, Values);

        await producer.CommitTransactionAsync(Wait.Timeout());

        Assert.Equal([true], cluster.Transactions.Commits);
        Assert.Equal(Values, partition.Values());
        Assert.All(
            partition.Batches.Select(batch => new RecordBatchView(batch).Header),
            header => Assert.True(header is { IsTransactional: true, ProducerEpoch: 0 }));
    }

    [Fact]
    public async Task A_part_that_is_too_large_fails_its_transaction_and_the_next_one_commits()
    {
        await using var producer = new Producer(Options with { TransactionalId = "x" });
        await producer.BeginTransactionAsync();
        await AppendAsync(producer, ["a", new string('x', 600), "b"]);

        var refusal = await Assert.ThrowsAsync<KafkaException>(() => producer.CommitTransactionAsync(Wait.Timeout()));
        await producer.AbortTransactionAsync(Wait.Timeout());
        await producer.BeginTransactionAsync();
        await AppendAsync(producer, ["c"]);
        await producer.CommitTransactionAsync(Wait.Timeout());

        Assert.True(refusal is { ErrorCode: ErrorCode.MessageTooLarge, RequiresAbort: true });
        Assert.Equal([false, true], _cluster.Transactions.Commits);
        Assert.Equal(["a", "c"], _partition.Values());
    }

    [Fact]
    public async Task Later_batches_are_made_small_enough()
    {
        await using var producer = new Producer(Options);
        await SendAsync(producer, Values);
        var refusedCount = _cluster.Count(ApiKey.Produce) - _partition.Batches.Count;

        await SendAsync(producer, Values);

        Assert.Equal(refusedCount, _cluster.Count(ApiKey.Produce) - _partition.Batches.Count);
    }

    [Fact]
    public async Task Parts_keep_keys_nulls_timestamps_and_headers()
    {
        await using var producer = new Producer(Options);
        var topic = await producer.OpenTopicAsync("t", _handler);
        for (var i = 0; i < 100; i++)
        {
            RecordHeader[] headers = [new("h"u8.ToArray(), new[] { (byte)i })];
            Assert.True(topic.TryAppend(0, 5_000 - i, [(byte)i], false, [], valueIsNull: true, headers, i));
        }

        await producer.FlushAsync(Wait.Timeout());

        Assert.True(_partition is { Batches.Count: > 1, EndOffset: 100 });
        foreach (var batch in _partition.Batches)
        {
            foreach (var record in new RecordBatchView(batch))
            {
                var headers = record.Headers;
                Assert.True(record.ValueIsNull && headers.MoveNext());
                Assert.Equal(
                    (5_000 - record.Offset, record.Offset, record.Offset),
                    (record.TimestampMs, record.Key[0], headers.Current.Value[0]));
            }
        }
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task The_defaults_work_with_a_broker_whose_limit_is_half_of_a_batch()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var node = await NodeHost.StartAsync(
            scratch.Path,
            ["listeners=PLAINTEXT://127.0.0.1:0", "message.max.bytes=65536", ScratchDirectory.SmallJournal]);
        await using var producer = new Producer(new() { BootstrapServers = node.BootstrapServers });

        await SendAsync(producer, Enumerable.Repeat(new string('x', 100), 5_000));

        Assert.Equal(5_000, _handler.Reports.Count);
        Assert.All(_handler.Reports, report => Assert.Equal((0, report.Key, ErrorCode.None), report.Value));
    }

    private IEnumerable<RecordBatchHeader> Headers() =>
        _partition.Batches.Select(batch => new RecordBatchView(batch).Header);

    private async Task AppendAsync(Producer producer, IEnumerable<string> values)
    {
        var topic = await producer.OpenTopicAsync("t", _handler);
        foreach (var (index, value) in values.Index())
        {
            Assert.True(topic.TryAppend(Encoding.UTF8.GetBytes(value), index));
        }
    }

    private async Task SendAsync(Producer producer, IEnumerable<string> values)
    {
        await AppendAsync(producer, values);
        await producer.FlushAsync(Wait.Timeout());
    }

    private void AssertStoredOnce(Producer producer)
    {
        Assert.Equal(Values, _partition.Values());
        Assert.Equal((RecordsCount, 0, 0), (_handler.Reports.Count, _handler.DuplicateReports, producer.BufferedBytes));
        Assert.All(_handler.Reports, report => Assert.Equal((0, report.Key, ErrorCode.None), report.Value));
    }
}
