using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Embedded;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Snapshots;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Status;
using FastLog.Iceberg.Tests.Columns;
using FastLog.Iceberg.Tests.Fakes;
using FastLog.Iceberg.Upkeep;
using FastLog.Iceberg.Writing;
using FastLog.Records;
using FastLog.Schemas.Rest;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Writing;

[Trait("Speed", "Slow")]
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
        // The session is longer than writers ask for at first.
        var options = new EmbeddedBrokerOptions
        {
            Properties = { ["group.min.session.timeout.ms"] = "7000", ["delete.topic.retention.ms"] = "3600000" },
        };
        _broker = await EmbeddedBroker.StartAsync(options, Token);
        await _broker.CreateTopicAsync(new EmbeddedTopic(Topic, 2), Token);
        _client = new ProducerOptions { BootstrapServers = _broker.BootstrapServers, MetadataAgeMsMax = 1_000 };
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
    public async Task Records_that_expire_before_a_new_table_can_be_stored_are_a_gap()
    {
        await ProduceAsync(4);
        await _admin.DeleteRecordsAsync(new TopicAndPartition(Topic, 0), 1, Token);
        _lake.Files.BeforeWrite = _ => throw new IOException("slow down");
        Start("a");
        await ReportAsync(report => report is { Error: "a: slow down", Location: null });

        await _admin.DeleteRecordsAsync(new TopicAndPartition(Topic, 0), 3, Token);
        _lake.Files.BeforeWrite = null;

        var gap = Assert.Single((await ReportAsync(report => report.Rows == 1)).Gaps);
        Assert.Equal((1L, 3L, GapCause.Deleted), (gap.FromOffset, gap.ToOffset, gap.Cause));
    }

    [Fact]
    public async Task A_report_shows_the_partitioning_of_the_stored_table_and_that_another_was_asked_for()
    {
        await _lake.OpenAsync(Table with { Partitioning = TimeGrain.Hour }, source: await SourceAsync());

        Start("a");

        var running = await ReportAsync(report => report is { State: TableState.Running, Problems: [_] });
        Assert.Equal(TimeGrain.Hour, running.Definition.Partitioning);
        Assert.Contains("stays partitioned by hour", running.Problems[0]);
    }

    [Fact]
    public async Task A_status_names_no_partitioning_that_the_last_release_cannot_read()
    {
        var owner = new OwnersCatalog();
        await _lake.OpenAsync(source: await SourceAsync(), catalog: owner.Open());
        owner.Repartition(TestLake.Name, TimePartitioning.SourceName, "month");
        await ProduceAsync(1);

        Start("a", owner.Open());

        var running = await ReportAsync(report => report.Rows == 1);
        Assert.Equal(Table.Partitioning, running.Definition.Partitioning);
    }

    [Fact]
    public async Task A_worker_warns_of_a_users_table_near_its_limit_and_removes_no_snapshot()
    {
        var owner = new OwnersCatalog();
        await _lake.OpenAsync(source: await SourceAsync(), catalog: owner.Open());
        owner.AddHistory(TestLake.Name, 850_000);
        var count = owner.Tables[TestLake.Name]["snapshots"]!.AsArray().Count;
        await ProduceAsync(1);

        Start("a", owner.Open(new CatalogLimits(1_000_000)));

        await ReportAsync(report => report.Rows == 1 && report.Problems.Any(one => one.Contains("every 30 minutes")));
        await _stop.CancelAsync();
        await Task.WhenAll(_workers);
        Assert.DoesNotContain("remove-snapshots", owner.Actions);
        Assert.Equal(count + 1, owner.Tables[TestLake.Name]["snapshots"]!.AsArray().Count);
    }

    [Fact]
    public async Task A_refused_login_names_the_registry()
    {
        _lake.Files.BeforeWrite = _ => throw new SchemaRegistryException(401, 401, "Log in.");

        Start("a");

        await ReportAsync(report => report.Error == "a: schema registry: Log in.");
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
    public async Task A_table_gets_each_record_of_a_restored_topic_once()
    {
        Start("a");
        await ProduceAsync(2);
        await ReportAsync(report => report.Rows == 2);

        await _admin.DeleteTopicAsync(Topic, Token);
        await _admin.UndeleteTopicAsync((await _admin.ListDeletedTopicsAsync(Token))[0], cancellationToken: Token);
        await ProduceAsync(1);

        Assert.Empty((await ReportAsync(report => report is { Rows: >= 3, State: TableState.Running })).Gaps);
        Assert.Equal([(0, 0L), (0, 1L), (0, 2L)], await _lake.PlacesAsync());
    }

    [Fact]
    public async Task Records_that_took_the_offsets_of_lost_ones_are_not_skipped()
    {
        await ProduceAsync(1);
        var source = await SourceAsync();
        await _lake.OpenAsync(source: source with { Offsets = [3, 5], LeaderEpochs = [await EndEpochAsync(), -1] });
        await ProduceAsync(3);

        Start("a");

        var after = await ReportAsync(report => report is { Rows: 3, Gaps.Count: 2 });
        Assert.Equal(
            [(0, 1L, 3L, GapCause.Truncated), (1, 0L, 5L, GapCause.Truncated)],
            after.Gaps.Select(gap => (gap.Partition, gap.FromOffset, gap.ToOffset, gap.Cause)).Order());
    }

    [Fact]
    public async Task A_table_goes_on_at_its_offset_when_no_broker_knows_its_epoch()
    {
        await ProduceAsync(3);
        var source = await SourceAsync();
        await _lake.OpenAsync(source: source with { Offsets = [1, 0], LeaderEpochs = [99, -1] });

        Start("a");

        var after = await ReportAsync(report => report is { Rows: 2, State: TableState.Running });
        Assert.Empty(after.Gaps);
        Assert.Equal([(0, 1L), (0, 2L)], await _lake.PlacesAsync());
    }

    [Fact]
    public async Task A_commit_in_the_middle_of_a_fetch_has_the_epoch_of_its_last_record()
    {
        // Rejected records of many days make enough files for an early commit.
        const int Days = 34;
        await using (var producer = new Producer(_client))
        {
            var unfit = new ProducerRecord { Partition = 0, Headers = [new(new byte[] { 0xFF }, new byte[1])] };
            for (var day = 0; day < Days; day++)
            {
                var timestampMs = DateTimeOffset.UtcNow.AddDays(-day).ToUnixTimeMilliseconds();
                await producer.ProduceAsync(Topic, unfit with { TimestampMs = timestampMs }, Token);
            }
        }

        var epoch = await EndEpochAsync();
        await ProduceAsync(1);

        Start("a");

        await ReportAsync(report => report is { Rows: 1, Rejected: Days });
        var table = (await _lake.Catalog.LoadAsync(TestLake.Name, Token))!;
        var early = table.Snapshots
            .Select(snapshot => TableProgress.Of(table with { CurrentSnapshotId = snapshot.Id })!.PositionOf(0))
            .First(position => position.Offset is > 0 and < Days);
        Assert.Equal(epoch, early.LeaderEpoch);
    }

    [Fact]
    public async Task A_discarded_commit_does_not_hide_that_the_winner_read_lost_records()
    {
        await ProduceAsync(1);
        var rival = await _lake.OpenAsync(source: await SourceAsync());
        rival.Advance.Reached[0] = new Position(4, await EndEpochAsync());
        await ProduceAsync(3);
        _lake.Catalog.BeforeCommit = _ =>
        {
            _lake.Catalog.BeforeCommit = null;
            return rival.CommitAsync(Token);
        };

        Start("a");

        await ReportAsync(report => report is { Rows: 3, Gaps: [{ FromOffset: 1, Cause: GapCause.Truncated }] });
        Assert.Equal([(0, 1L), (0, 2L), (0, 3L)], await _lake.PlacesAsync());
    }

    [Fact]
    public async Task A_running_worker_merges_small_files_and_takes_new_partitions()
    {
        var earlier = await _lake.OpenAsync(source: await SourceAsync());
        await ProduceAsync(UpkeepRules.SimilarFilesMin);
        for (var offset = 0; offset < UpkeepRules.SimilarFilesMin; offset++)
        {
            await TestLake.AppendAsync(earlier, 0, new(offset, []));
            await earlier.CommitAsync(Token);
        }

        var places = await _lake.PlacesAsync();
        Start("a", _lake.Catalog.Own);
        await Wait.UntilAsync(async () => await _lake.Catalog.LoadAsync(TestLake.Name, Token) is { } table
            && await new SnapshotReader(_lake.Files).ReadDataFilesAsync(table, Token) is [_]);

        await _admin.CreatePartitionsAsync(Topic, 3, cancellationToken: Token);
        await Wait.UntilAsync(async () => (await _admin.DescribeTopicAsync(Topic, Token)).Partitions.Count == 3);
        await ProduceAsync(1, partition: 2);

        await ReportAsync(report => report.Rows > places.Count);
        Assert.Equal([.. places, (2, 0L)], await _lake.PlacesAsync());
    }

    [Fact]
    public async Task A_backlog_of_three_quarters_of_the_retained_bytes_is_announced()
    {
        var topic = new EmbeddedTopic("small", 1) { Configs = { ["retention.bytes"] = "1000" } };
        await _broker.CreateTopicAsync(topic, Token);
        await using var producer = new Producer(_client);
        await producer.ProduceAsync(topic.Name, new ProducerRecord(), Token);

        Assert.Null(await WarningAsync(recordBytes: 750));
        Assert.Contains("retention.bytes", await WarningAsync(recordBytes: 751));

        async Task<string?> WarningAsync(int recordBytes)
        {
            var progress = TestLake.Source with { Topic = topic.Name, Rows = 1, ReadBytes = recordBytes };
            return (await Backlog.ReadAsync(_admin, progress, null, null, nowMs: 0, Token))!.RetentionWarning;
        }
    }

    private async Task<TableProgress> SourceAsync() => new(
        (await _admin.DescribeClusterAsync(Token)).ClusterId!,
        Topic,
        UuidText.Format((await _admin.DescribeTopicAsync(Topic, Token)).Id));

    /// <summary>Restarts the broker, and returns the leader epoch that the first partition had.</summary>
    private async Task<int> EndEpochAsync()
    {
        var epoch = (await _admin.DescribeTopicAsync(Topic, Token)).Partitions[0].LeaderEpoch;
        await _broker.Nodes[0].StopAsync();
        await _broker.Nodes[0].StartAsync(Token);
        return epoch;
    }

    private TableWorker Start(string name, ICatalog? catalog = null)
    {
        var lake = new Lake(catalog ?? _lake.Catalog, _lake.Files);
        var worker = new TableWorker(name, _client, _ledger, lake, null, new(1, 1 << 24), _lake.Meter)
        {
            UpkeepInterval = TimeSpan.FromMilliseconds(200),
        };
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
