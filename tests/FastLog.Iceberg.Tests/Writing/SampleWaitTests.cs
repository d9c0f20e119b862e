using FastLog.Client;
using FastLog.Embedded;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Tests.Inference;
using FastLog.Iceberg.Writing;
using FastLog.Records;
using FastLog.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Iceberg.Tests.Writing;

public sealed class SampleWaitTests
{
    private readonly StillTime _time = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1, 10)]
    [InlineData(30, 30)]
    [InlineData(1_800, 60)]
    public void A_busy_topic_is_sampled_for_about_a_commit_interval(int intervalSeconds, int waitSeconds)
    {
        var (wait, seconds) = (new SampleWait(_time, TimeSpan.FromSeconds(intervalSeconds)), 0);

        while (wait.TryTake(0, seconds) && !wait.IsOver)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            seconds++;
        }

        Assert.Equal(waitSeconds, seconds);
    }

    [Fact]
    public void Records_that_are_read_again_do_not_prolong_the_wait()
    {
        var wait = new SampleWait(_time, TimeSpan.FromMinutes(1));
        Assert.True(wait.TryTake(0, 7) && wait.TryTake(1, 7));

        _time.Advance(SampleWait.QuietTime);

        Assert.False(wait.TryTake(0, 7));
        Assert.True(wait.IsOver);
    }

    [Theory]
    [InlineData("{'mag':2}", 1, 15)]
    [InlineData("{'in':[{'mag':2}]}", 9, 15)]
    [InlineData("{'mag':2}", 10, 5)]
    [InlineData("{'mag':2.5,'id':1,'by':{'8':1}}", 1, 5)]
    public async Task A_few_whole_numbers_of_a_new_field_wait_longer_for_fractions(string json, int count, int seconds)
    {
        using var table = new JsonTable();
        var (appender, record) = (await table.WriteAsync("{'id':0,'by':{'7':1}}"), JsonTable.RecordOf(json));
        Assert.False(appender.TryAppend(0, 0, record.View with { Offset = 1 }));
        Assert.True(Enumerable.Repeat(record, count).All(one => appender.LookAhead(one.View)));
        var wait = new SampleWait(_time, TimeSpan.FromMinutes(1)) { IsUnsure = appender.IsUnsure() };

        _time.Advance(TimeSpan.FromSeconds(seconds - 1));
        Assert.False(wait.IsOver);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(wait.IsOver);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Records_that_arrive_one_by_one_choose_their_column_together_and_are_stored_once()
    {
        await using var broker = await EmbeddedBroker.StartAsync(new EmbeddedBrokerOptions(), Token);
        await broker.CreateTopicAsync(new EmbeddedTopic(TestLake.Name, 2), Token);
        var client = new ProducerOptions { BootstrapServers = broker.BootstrapServers };
        await using var admin = new AdminClient(client);
        await using var producer = new Producer(client);
        await using var consumer = new Consumer(new ConsumerOptions
        {
            BootstrapServers = broker.BootstrapServers,
            GroupId = "table",
            EnableAutoCommit = false,
            InitialPosition = StartPosition.Earliest,
        });
        using var lake = new TestLake(_time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        using var threads = new PacedThreads(1, TimeProvider.System, stop.Token);
        var table = TestLake.Table with { Values = ValueMode.Json, CommitIntervalMs = 100 };
        var topicId = UuidText.Format((await admin.DescribeTopicAsync(TestLake.Name, Token)).Id);
        var appender = await lake.OpenAsync(table, source: TestLake.Source with { TopicId = topicId });
        var context = new TableContext(
            table, new Lake(lake.Catalog, lake.Files), null, new(1 << 24), new(lake.Meter, () => []), _time);
        var condition = new WriterCondition(context, NullLogger.Instance);
        var feed = threads.RunAsync(
            new TopicFeed(context, appender, consumer, admin, condition, threads, stop.Token).RunAsync);

        await Wait.UntilAsync(() => condition is { Partitions.Count: 2, Progress: not null });
        foreach (var (partition, mag) in new[] { (0, "2"), (0, "3"), (1, "4.5"), (1, "5") })
        {
            var value = JsonTable.RecordOf($"{{'mag':{mag}}}").Value;
            var record = new ProducerRecord { Partition = partition, Value = value };
            var stored = await producer.ProduceAsync(TestLake.Name, record, Token);
            await Wait.UntilAsync(() => consumer.Position(new(TestLake.Name, partition)) > stored.Offset);
        }

        await Wait.UntilAsync(() =>
        {
            _time.Advance(SampleWait.QuietTime);
            return condition.Progress is { Rows: 4 };
        });
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => feed);

        Assert.Equal(["{mag: 2}", "{mag: 3}", "{mag: 4.5}", "{mag: 5}"], await lake.ShowAsync());
    }

    /// <summary>Its timers run, but durations pass only when a test says so.</summary>
    private sealed class StillTime : TimeProvider
    {
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Read(ref _ticks);

        public void Advance(TimeSpan duration) => Interlocked.Add(ref _ticks, duration.Ticks);
    }
}
