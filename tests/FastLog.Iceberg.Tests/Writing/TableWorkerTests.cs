using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Embedded;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Status;
using FastLog.Iceberg.Tests.Columns;
using FastLog.Iceberg.Writing;
using FastLog.Records;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Writing;

public sealed class TableWorkerTests : IAsyncLifetime
{
    private const string Topic = TestLake.Name;

    private static readonly TableDefinition Table = new(TestLake.Name, Topic) { CommitIntervalMs = 200 };

    private readonly TestLake _lake = new(TimeProvider.System);
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _workers = [];
    private EmbeddedBroker _broker = null!;
    private ProducerOptions _client = null!;
    private AdminClient _admin = null!;
    private TableLedger _ledger = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _broker = await EmbeddedBroker.StartAsync(cancellationToken: Token);
        await _broker.CreateTopicAsync(new EmbeddedTopic(Topic, 2), Token);
        _client = new ProducerOptions { BootstrapServers = _broker.BootstrapServers };
        (_admin, _ledger) = (new AdminClient(_client), new TableLedger(_client));
        await _ledger.CreateTopicAsync(Token);
        await _ledger.PutAsync(Table, Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_workers);
        await _ledger.DisposeAsync();
        await _admin.DisposeAsync();
        await _broker.DisposeAsync();
        _lake.Dispose();
    }

    [Fact]
    public async Task Two_workers_store_the_committed_records_on_threads_of_their_own()
    {
        ConcurrentBag<string?> threads = [];
        _lake.Files.BeforeWrite = path =>
        {
            if (path.EndsWith(".parquet", StringComparison.Ordinal))
            {
                threads.Add(Thread.CurrentThread.Name);
            }

            return Task.CompletedTask;
        };
        Start("a");
        Start("b");
        await using var producer = new Producer(_client with { TransactionalId = "t" });
        await producer.InitTransactionsAsync(Token);
        foreach (var commits in new[] { false, true })
        {
            await producer.BeginTransactionAsync(Token);
            await producer.ProduceAsync(Topic, WithHeader(0, "h"u8.ToArray()), Token);
            await producer.ProduceAsync(Topic, WithHeader(1, [0xFF]), Token);
            await (commits ? producer.CommitTransactionAsync(Token) : producer.AbortTransactionAsync(Token));
        }

        await ReportAsync(report => report is { Rows: 1, Rejected: 1, Lag: 0, Writers: ["a", "b"], Problems: [] });

        var row = Assert.Single(await _lake.RowsAsync());
        Assert.Equal(
            ["2", "0x01", """[{key: "h", value: 0x02}]""", "null"],
            new[] { "kafka_offset", "kafka_key", "kafka_headers", "value" }.Select(key => ParquetRows.Show(row[key])));
        Assert.Equal([(1, 2L)], await _lake.PlacesAsync(TestLake.RejectedName));
        Assert.Equal([PacedThreads.ThreadName], threads.Distinct());

        static ProducerRecord WithHeader(int partition, byte[] key) =>
            new() { Partition = partition, Key = new byte[] { 1 }, Headers = [new(key, new byte[] { 2 })] };
    }

    [Fact]
    public async Task Retention_is_announced_and_its_gap_is_named()
    {
        Start("a");
        await ReportAsync(report => report.State == TableState.Running);
        await _ledger.PutAsync(Table with { IsPaused = true }, Token);
        await Wait.UntilAsync(async () => (await _ledger.ReadAsync(Token)).StatusesOf(Topic) is [{ IsStopped: true }]);
        await ProduceAsync(3, ageDays: 6);
        Assert.Contains("retention.ms", (await ReportAsync(report => report.Lag == 3)).RetentionWarning);

        await _admin.DeleteRecordsAsync(new TopicAndPartition(Topic, 0), 2, Token);
        await ReportAsync(report => report is { State: TableState.Paused, Gaps: [{ FromOffset: 0, ToOffset: 2 }] });
        await _ledger.PutAsync(Table, Token);

        var resumed = await ReportAsync(report => report is { Rows: 1, State: TableState.Running });
        Assert.Equal(["offsets 0 to 1 of partition 0 were deleted before they reached the table"], resumed.Problems);
        Assert.Equal([(0, 2L)], await _lake.PlacesAsync());
    }

    [Fact]
    public async Task A_writer_searches_the_log_for_old_records_only_every_ten_minutes_until_it_finds_one()
    {
        await ProduceAsync(1);
        await ProduceAsync(1, ageDays: 6, partition: 1);
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var young = await ReadAsync(partition: 0, null, minutes: 0);

        var early = await ReadAsync(partition: 1, young, minutes: 9);
        var due = await ReadAsync(partition: 1, early, minutes: 10);
        var next = await ReadAsync(partition: 1, due, minutes: 11);

        Assert.Equal([false, true, true], new[] { early, due, next }.Select(one => one!.RetentionWarning is not null));

        Task<Backlog?> ReadAsync(int partition, Backlog? previous, int minutes) => Backlog.ReadAsync(
            _admin, TestLake.Source, [new(Topic, partition)], previous, nowMs + (minutes * 60_000), Token);
    }

    [Fact]
    public async Task A_table_outlives_a_failing_store_and_its_topic()
    {
        var worker = Start("a");
        await ReportAsync(report => report.State == TableState.Running);
        _lake.Files.BeforeWrite = _ => throw new IOException("slow down");
        await ProduceAsync(1);
        await ReportAsync(report => report is { State: TableState.Failing, Error: "a: slow down" });
        Assert.Contains("table orders: slow down", worker.Problems);

        await _admin.DeleteTopicAsync(Topic, Token);
        await _broker.CreateTopicAsync(new EmbeddedTopic(Topic, 1), Token);
        await ProduceAsync(2);
        _lake.Files.BeforeWrite = null;

        var after = await ReportAsync(report => report is { Rows: 3, State: TableState.Running });
        Assert.Equal(GapCause.TopicReplaced, Assert.Single(after.Gaps).Cause);
        Assert.Equal([(0, 0L), (0, 0L), (0, 1L)], await _lake.PlacesAsync());
    }

    [Fact]
    public async Task Records_that_took_the_offsets_of_lost_ones_are_not_skipped()
    {
        await ProduceAsync(1);
        var clusterId = (await _admin.DescribeClusterAsync(Token)).ClusterId!;
        var topic = await _admin.DescribeTopicAsync(Topic, Token);
        await _lake.OpenAsync(source: new TableProgress(clusterId, Topic, UuidText.Format(topic.Id))
        {
            Offsets = [3, 5],
            LeaderEpochs = [topic.Partitions[0].LeaderEpoch, -1],
        });
        await _broker.Nodes[0].StopAsync();
        await _broker.Nodes[0].StartAsync(Token);
        await ProduceAsync(3);

        Start("a");

        var after = await ReportAsync(report => report is { Rows: 3, Gaps.Count: 2 });
        Assert.Equal(
            [(0, 1L, 3L, GapCause.Truncated), (1, 0L, 5L, GapCause.Truncated)],
            after.Gaps.Select(gap => (gap.Partition, gap.FromOffset, gap.ToOffset, gap.Cause)).Order());
    }

    private TableWorker Start(string name)
    {
        var worker = new TableWorker(
            name, _client, _ledger, new Lake(_lake.Catalog, _lake.Files), null, new(1, 1 << 24), _lake.Meter);
        _workers.Add(Task.Run(() => worker.RunAsync(_stop.Token), Token));
        return worker;
    }

    private async Task ProduceAsync(int count, int ageDays = 0, int partition = 0)
    {
        await using var producer = new Producer(_client);
        var timestampMs = DateTimeOffset.UtcNow.AddDays(-ageDays).ToUnixTimeMilliseconds();
        for (var i = 0; i < count; i++)
        {
            var record = new ProducerRecord { Partition = partition, TimestampMs = timestampMs };
            await producer.ProduceAsync(Topic, record, Token);
        }
    }

    private async Task<TableReport> ReportAsync(Func<TableReport, bool> isAwaited)
    {
        using var limit = new CancellationTokenSource(2 * Wait.Limit);
        while (true)
        {
            var report = Assert.Single(await TableReports.ReadAsync(_admin, Token));
            if (isAwaited(report))
            {
                return report;
            }

            Assert.False(limit.IsCancellationRequested, $"The table stays at {report}");
            await Task.Delay(200, Token);
        }
    }
}
