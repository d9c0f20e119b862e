using System.Text;
using FastLog.Client.Share;
using FastLog.Client.Tests.Fakes;
using FastLog.Hosting;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Client.Tests.Share;

/// <summary>The share consumer and the admin calls with a broker in this process.</summary>
[Trait("Speed", "Slow")]
public sealed class ShareConsumerTests : IAsyncLifetime
{
    private static readonly TopicAndPartition Jobs = new("jobs", 0);

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private NodeHost _broker = null!;
    private AdminClient _admin = null!;

    private string Servers => _broker.BootstrapServers;

    public async ValueTask InitializeAsync()
    {
        _broker = await NodeHost.StartAsync(_scratch.Path,
        [
            ScratchDirectory.SmallJournal,
            "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
            "share.coordinator.state.topic.num.partitions=1",
            "group.share.min.record.lock.duration.ms=1000", "group.share.record.lock.duration.ms=60000",
        ]);
        _admin = new AdminClient(new ClientOptions { BootstrapServers = Servers });
        await _admin.CreateTopicAsync(new NewTopic(Jobs.Topic, 1, 1));
        await ConfigureAsync("share.auto.offset.reset", "earliest");
    }

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _broker.DisposeAsync();
        _scratch.Dispose();
    }

    [Fact]
    public async Task Two_workers_share_one_compressed_batch_and_get_only_what_is_released_again()
    {
        await WriteAsync("a", "b", "c", "d");
        await using var first = Join();
        await using var second = Join();
        var held = await TakeAsync(first, 3);
        Assert.Equal("a1 b1 c1", Show(held));
        Assert.Equal("d1", Show(await TakeAsync(second, 1)));

        held[2].Acknowledge(AcknowledgeType.Reject);
        held[0].Acknowledge();
        held[1].Acknowledge(AcknowledgeType.Release);
        await first.CommitAsync();

        Assert.All(held, record => Assert.True(record.IsConfirmed));
        Assert.Equal("b2", Show(await second.PollAsync(Wait.Limit)));
        Assert.Empty(await first.PollAsync(TimeSpan.Zero));
        Assert.Equal(new ShareGroupOffset(1, 2), (await _admin.ListShareGroupOffsetsAsync("g"))[Jobs]);
    }

    [Fact]
    public async Task Closing_sends_acknowledgements_releases_the_rest_and_leaves_the_group()
    {
        await WriteAsync("a", "b");
        await using var first = Join();
        var held = await TakeAsync(first, 2);
        var member = Assert.Single((await _admin.DescribeGroupAsync("g")).Members);
        Assert.Equal((first.MemberId, Jobs), (member.MemberId, member.Assignment.Single()));
        var refusal = await Assert.ThrowsAsync<KafkaException>(() =>
            _admin.AlterShareGroupOffsetsAsync("g", new Dictionary<TopicAndPartition, long> { [Jobs] = 2 }));
        Assert.Equal(ErrorCode.NonEmptyGroup, refusal.ErrorCode);

        held[0].Acknowledge();
        await first.DisposeAsync();

        Assert.Throws<ObjectDisposedException>(() => held[1].Acknowledge());
        Assert.Empty((await _admin.DescribeShareGroupAsync("g")).Members);
        await using var second = Join();
        Assert.Equal("b2", Show(await second.PollAsync(Wait.Limit)));
    }

    [Fact]
    public async Task A_worker_that_throws_uses_up_a_try_of_that_record_only()
    {
        await ConfigureAsync("fastlog.share.retry.backoff.ms", "0");
        await WriteAsync("a", "b", "c");

        await Assert.ThrowsAsync<InvalidDataException>(async () =>
        {
            await using var worker = Join();
            await foreach (var record in worker.RecordsAsync(Wait.Timeout()))
            {
                record.Acknowledge(record.Offset == 0 ? AcknowledgeType.Accept : throw new InvalidDataException());
            }
        });

        await using var next = Join();
        Assert.Equal("b2 c1", Show(await TakeAsync(next, 2)));
    }

    [Theory]
    [InlineData("fastlog.share.retry.backoff.max.ms", "1", 30)]
    [InlineData("share.delivery.count.limit", "2", 2)]
    public async Task A_released_job_has_thirty_tries_unless_its_group_has_a_limit(string key, string value, int tries)
    {
        await ConfigureAsync(key, value);
        await WriteAsync("a");
        await using var worker = Join();

        for (var count = 1; count <= tries; count++)
        {
            var held = await TakeAsync(worker, 1);
            Assert.Equal($"a{count}", Show(held));
            held[0].Acknowledge(AcknowledgeType.Release);
        }

        await worker.CommitAsync();
        Assert.Equal(new ShareGroupOffset(1, 0), (await _admin.ListShareGroupOffsetsAsync("g"))[Jobs]);
    }

    [Fact]
    public async Task A_lock_that_ran_out_does_not_spoil_the_releases_of_the_close()
    {
        await ConfigureAsync("share.record.lock.duration.ms", "1000");
        await WriteAsync("a");
        await using var slow = Join();
        await using var other = Join();
        await TakeAsync(slow, 1);
        await ConfigureAsync("share.record.lock.duration.ms", "60000");
        Assert.Equal("a2", Show(await TakeAsync(other, 1)));
        await WriteAsync("b");
        Assert.Equal("b1", Show(await TakeAsync(slow, 1)));

        await slow.DisposeAsync();

        Assert.Equal("b2", Show(await TakeAsync(other, 1)));
    }

    [Fact]
    public async Task A_lock_that_ran_out_is_neither_renewed_nor_acknowledged()
    {
        await ConfigureAsync("share.record.lock.duration.ms", "1000");
        await WriteAsync("a");
        await using var slow = Join();
        await using var other = Join();
        var held = await TakeAsync(slow, 1);
        Assert.Equal(TimeSpan.FromSeconds(1), held[0].LockDuration);
        Assert.Equal("a2", Show(await TakeAsync(other, 1)));

        var renewal = await Assert.ThrowsAsync<KafkaException>(() => slow.RenewAsync(held));
        held[0].Acknowledge();
        var commit = await Assert.ThrowsAsync<KafkaException>(() => slow.CommitAsync());

        Assert.All([renewal, commit], failure => Assert.Equal(ErrorCode.InvalidRecordState, failure.ErrorCode));
        Assert.False(held[0].IsConfirmed);
        await slow.CommitAsync();
    }

    [Fact]
    public async Task A_slow_loop_has_its_acknowledgements_stored_before_its_poll_is_worked_off()
    {
        await WriteAsync("a", "b");
        await using var worker = Join();
        await using var records = worker.RecordsAsync(Wait.Timeout()).GetAsyncEnumerator();
        await records.MoveNextAsync();
        var first = records.Current;

        // The work takes longer than the interval of checkpoints.
        await Task.Delay(300);
        first.Acknowledge();
        await records.MoveNextAsync();

        Assert.True(first.IsConfirmed);
        Assert.Equal("a1 b1", Show([first, records.Current]));
    }

    [Fact]
    public async Task A_renewed_record_stays_with_its_worker()
    {
        await WriteAsync("a");
        await using var worker = Join();
        var held = await TakeAsync(worker, 1);

        await worker.RenewAsync(held);

        Assert.False(held[0].IsConfirmed);
        Assert.Empty(await worker.PollAsync(TimeSpan.Zero));
        held[0].Acknowledge();
        await worker.CommitAsync();
        Assert.True(held[0].IsConfirmed);
    }

    [Fact]
    public async Task What_the_fetch_of_a_cancelled_poll_acquires_comes_with_the_next_poll()
    {
        await using var worker = Join();
        await Wait.UntilAsync(() => worker.Assignment.Count > 0);
        using var cancelling = new CancellationTokenSource();
        var poll = worker.PollAsync(Timeout.InfiniteTimeSpan, cancelling.Token);
        await Assert.ThrowsAsync<InvalidOperationException>(() => worker.PollAsync(TimeSpan.Zero));
        await cancelling.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => poll);

        await WriteAsync("a");

        Assert.Equal("a1", Show([await worker.RecordsAsync(Wait.Timeout()).FirstAsync()]));
    }

    [Theory]
    [InlineData(null, "a1 b1")]
    [InlineData("read_committed", "a1 b1")]
    [InlineData("read_uncommitted", "a1 aborted1 b1")]
    public async Task A_worker_gets_past_markers_and_aborted_records_unless_its_group_wants_those(
        string? level, string expected)
    {
        await (level is null ? Task.CompletedTask : ConfigureAsync("share.isolation.level", level));
        await using var producer = new Producer(new() { BootstrapServers = Servers, TransactionalId = "t" });
        await producer.InitTransactionsAsync();
        foreach (var value in (string[])["a", "aborted", "b"])
        {
            await producer.BeginTransactionAsync();
            await producer.ProduceAsync(Jobs.Topic, new() { Value = Encoding.UTF8.GetBytes(value) });
            await (value == "aborted" ? producer.AbortTransactionAsync() : producer.CommitTransactionAsync());
        }

        await using var worker = Join();
        var held = await TakeAsync(worker, expected.Split(' ').Length);
        held.ForEach(record => record.Acknowledge());

        Assert.Equal(expected, Show(held));
        await Wait.UntilAsync(async () =>
        {
            Assert.Empty(await worker.PollAsync(TimeSpan.Zero));
            return (await _admin.ListShareGroupOffsetsAsync("g"))[Jobs] == new ShareGroupOffset(6, 0);
        });
    }

    [Fact]
    public async Task A_worker_follows_a_topic_that_is_made_anew()
    {
        await WriteAsync("old");
        await using var worker = Join();
        await TakeAsync(worker, 1);

        await _admin.DeleteTopicAsync(Jobs.Topic);
        await _admin.CreateTopicAsync(new NewTopic(Jobs.Topic, 1, 1));
        await WriteAsync("new");

        Assert.Equal("new1", Show(await TakeAsync(worker, 1)));
    }

    [Fact]
    public async Task Keys_headers_and_null_values_arrive_as_they_were_written()
    {
        await using var producer = new Producer(new() { BootstrapServers = Servers });
        await producer.ProduceAsync(
            Jobs.Topic,
            new() { Key = "k"u8.ToArray(), Headers = [new("h"u8.ToArray(), "v"u8.ToArray())], TimestampMs = 7 });
        await using var worker = Join();

        var view = (await TakeAsync(worker, 1))[0].View;

        var record = ConsumedRecord.From(Jobs.Topic, 0, TimestampType.CreateTime, view);
        Assert.Equal("k"u8.ToArray(), record.Key?.ToArray());
        Assert.True(view.ValueIsNull);
        Assert.Equal(("h", 7), (Assert.Single(record.Headers).Key, record.TimestampMs));
    }

    private static string Show(IEnumerable<ShareRecord> records) =>
        string.Join(' ', records.Select(item => $"{Encoding.UTF8.GetString(item.Value.Span)}{item.DeliveryCount}"));

    private static async Task<List<ShareRecord>> TakeAsync(ShareConsumer consumer, int count)
    {
        List<ShareRecord> records = [];
        while (records.Count < count)
        {
            records.AddRange(await consumer.PollAsync(count - records.Count, Timeout.InfiniteTimeSpan, Wait.Timeout()));
        }

        return records;
    }

    private ShareConsumer Join() => new(new() { BootstrapServers = Servers, GroupId = "g" }, [Jobs.Topic]);

    private Task ConfigureAsync(string key, string value) =>
        _admin.IncrementalAlterConfigsAsync(ConfigResourceType.Group, "g", [new(key, ConfigChangeKind.Set, value)]);

    private async Task WriteAsync(params string[] values)
    {
        await using var producer =
            new Producer(new() { BootstrapServers = Servers, CompressionType = CompressionType.Lz4 });
        var topic = await producer.OpenTopicAsync(Jobs.Topic, new RecordingHandler());
        Assert.All(values, value => Assert.True(topic.TryAppend(Encoding.UTF8.GetBytes(value))));
        await producer.FlushAsync();
    }
}
