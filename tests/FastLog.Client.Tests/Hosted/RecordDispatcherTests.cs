using System.Collections.Concurrent;
using FastLog.Client.Hosting;
using FastLog.Client.Serialization;
using FastLog.Client.Tests.Consuming;
using FastLog.Client.Tests.Fakes;
using FastLog.Client.Tests.Groups;
using FastLog.Client.Tests.Producing;
using FastLog.Protocol;

namespace FastLog.Client.Tests.Hosted;

/// <summary>How the hosted consumer handles records side by side.</summary>
public sealed class RecordDispatcherTests : IAsyncLifetime
{
    private static readonly TopicAndPartition First = new("t", 0);

    private readonly FakeCluster _cluster = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<ConsumedRecord> _seen = [];
    private readonly List<Task> _runs = [];

    private ConsumerOptions Options => GroupConsumerTests.Options(_cluster) with { AutoCommitIntervalMs = 10 };

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Other_keys_pass_a_slow_record_but_its_own_key_and_the_commit_do_not()
    {
        _cluster.Create("t");
        await ProduceAsync(["a", "slow", "b", "slow", "a"]);
        Start(Options with { HandlerConcurrency = 3, HandlerOrder = HandlerOrder.Key }, record => HoldAt(record, 1));

        await Wait.UntilAsync(() => _seen.Count == 4 && Committed() == 1);
        await StopAsync();

        Assert.Equal([0, 1, 2, 4], _seen.Select(record => record.Offset).Order());
        Assert.Equal(3, Committed());
    }

    [Fact]
    public async Task A_stuck_partition_is_read_ahead_only_so_far_and_holds_up_no_other()
    {
        Array.ForEach(_cluster.Create("t", 2), partition => ConsumerTests.Fill(partition, 4, 500));
        var consumer = Start(Options with { HandlerConcurrency = 2, FetchMaxBytes = 64 * 1024 }, r => HoldAt(r, 0));

        await Wait.UntilAsync(() => _seen.Count == 2001);
        Assert.InRange(consumer.Position(First)!.Value, 1, 500);
        _release.SetResult();

        await Wait.UntilAsync(() => Committed() == 2000);
        Assert.All(
            _seen.GroupBy(record => record.Partition, record => (int)record.Offset),
            offsets => Assert.Equal(Enumerable.Range(0, 2000), offsets));
    }

    [Fact]
    public async Task The_record_of_a_quiet_partition_does_not_wait_for_the_backlog_of_a_busy_one()
    {
        var partitions = _cluster.Create("t", 2);
        ConsumerTests.Fill(partitions[0], 1, 500);
        var consumer = Start(Options, record => HoldAt(record, 0));
        await Wait.UntilAsync(() => !_seen.IsEmpty);

        // Once the second record is read, the first is in its backlog.
        foreach (var end in (int[])[1, 2])
        {
            lock (_cluster.Gate)
            {
                ConsumerTests.Fill(partitions[1], 1, 1);
            }

            await Wait.UntilAsync(() => consumer.Position(new("t", 1)) == end);
        }

        _release.SetResult();
        await Wait.UntilAsync(() => _seen.Count > 1);
        Assert.Equal(1, _seen.ElementAt(1).Partition);
    }

    [Theory]
    [MemberData(nameof(GroupConsumerTests.Kinds), MemberType = typeof(GroupConsumerTests))]
    public async Task A_rebalance_waits_for_the_records_at_hand_and_repeats_none(GroupProtocol protocol, bool sticky)
    {
        Array.ForEach(_cluster.Create("t", 4), partition => ConsumerTests.Fill(partition, 5, 10));
        var options = GroupConsumerTests.Options(_cluster, protocol, sticky) with { HandlerConcurrency = 4 };
        var first = Start(options, record => record.Offset == 7 ? _release.Task : Task.CompletedTask);
        await Wait.UntilAsync(() => _seen.Count == 4 * 8);

        var second = Start(options, _ => Task.CompletedTask);
        await Wait.UntilAsync(() => first.IsRebalancing && Committed() == 7);
        Assert.Empty(second.Assignment);
        _release.SetResult();

        await Wait.UntilAsync(() => _seen.Count >= 200 && second.Assignment.Count == 2);
        Assert.All(
            _seen.GroupBy(record => record.Partition, record => (int)record.Offset),
            offsets => Assert.Equal(Enumerable.Range(0, 50), offsets));
    }

    [Fact]
    public async Task A_handler_that_is_too_slow_loses_its_partition_and_the_backlog_with_it()
    {
        ConsumerTests.Fill(_cluster.Create("t")[0], 1, 4);
        var consumer = Start(Options with { MaxPollIntervalMs = 500 }, record => HoldAt(record, 0));

        await Wait.UntilAsync(() => !_seen.IsEmpty && consumer.Member.Epoch < 0);
        _release.SetResult();

        await Wait.UntilAsync(() => Committed() == 4);
        Assert.Equal([0, 0], _seen.Take(2).Select(record => record.Offset));
    }

    [Theory]
    [InlineData(GroupProtocol.Classic, ApiKey.Heartbeat)]
    [InlineData(GroupProtocol.Consumer, ApiKey.ConsumerGroupHeartbeat)]
    public async Task A_member_whose_session_may_have_run_out_starts_nothing_until_its_group_answers(
        GroupProtocol protocol, ApiKey heartbeat)
    {
        ConsumerTests.Fill(_cluster.Create("t")[0], 1, 4);
        var consumer = Start(Options with { GroupProtocol = protocol, SessionTimeoutMs = 300 }, r => HoldAt(r, 0));
        await Wait.UntilAsync(() => !_seen.IsEmpty);
        FailHeartbeats(100_000);
        var asked = _cluster.Count(heartbeat);
        await Wait.UntilAsync(() => _cluster.Count(heartbeat) > asked && !consumer.IsSurelyMember);

        _release.SetResult();
        await Wait.UntilAsync(() => Committed() > 0);
        Assert.Single(_seen);

        FailHeartbeats(0);
        await Wait.UntilAsync(() => Committed() == 4);
        Assert.Equal([0, 1, 2, 3], _seen.Select(record => record.Offset));

        void FailHeartbeats(int count)
        {
            lock (_cluster.Gate)
            {
                _cluster.Group("g").Fail(heartbeat, [.. Enumerable.Repeat(ErrorCode.NotCoordinator, count)]);
            }
        }
    }

    [Theory]
    [InlineData(OffsetReset.Earliest, 4)]
    [InlineData(OffsetReset.Latest, 0)]
    public async Task A_commit_beyond_the_end_of_the_log_goes_back_with_the_reset(OffsetReset reset, int handled)
    {
        ConsumerTests.Fill(_cluster.Create("t")[0], 1, 4);
        _cluster.Group("g").Offsets[First] = new(100);

        Start(Options with { OffsetReset = reset }, _ => Task.CompletedTask);

        await Wait.UntilAsync(() => Committed() == 4);
        Assert.Equal(handled, _seen.Count);
    }

    [Fact]
    public async Task The_records_before_a_damaged_batch_are_handled_and_committed()
    {
        var partition = _cluster.Create("t")[0];
        ConsumerTests.Fill(partition, 2, 200);
        partition.CorruptLastBatch();
        Start(Options, _ => Task.CompletedTask);

        await Assert.ThrowsAsync<KafkaException>(() => _runs[0].WaitAsync(Wait.Limit));
        _runs.Clear();

        Assert.Equal((200, 200L), (_seen.Count, Committed()));
    }

    [Fact]
    public void In_any_order_of_ends_and_retries_keys_keep_their_order_and_commits_stay_behind_the_unfinished()
    {
        var random = new Random(1);
        var backlog = new PartitionBacklog(First, HandlerOrder.Key);
        var (open, running) = (new List<ConsumedRecord>(), new List<PartitionBacklog.Job>());
        for (var step = 0; step < 5000 || open.Count > 0; step++)
        {
            if (step < 5000 && random.Next(4) == 0)
            {
                open.Add(new ConsumedRecord
                {
                    Topic = "t",
                    Partition = 0,
                    Offset = step,
                    TimestampMs = 0,
                    TimestampType = default,
                    Key = new byte[random.Next(8)],
                });
                backlog.Add(open[^1]);
            }
            else if (backlog.HasReady && random.Next(2) == 0)
            {
                var job = backlog.Take();
                Assert.Same(open.Find(one => one.Key?.Length == job.Record.Key?.Length), job.Record);
                running.Add(job);
            }
            else if (running.Count > 0)
            {
                End(running[random.Next(running.Count)]);
            }

            Assert.Equal(open.FirstOrDefault()?.Offset ?? long.MaxValue, backlog.UnfinishedOffset);
            Assert.True(open.Count == 0 ? backlog.SizeBytes == 0 : backlog.HasReady || running.Count > 0);
        }

        void End(PartitionBacklog.Job job)
        {
            running.Remove(job);
            if (random.Next(5) == 0)
            {
                backlog.MakeReady(job);
            }
            else
            {
                backlog.Finish(job);
                open.Remove(job.Record);
            }
        }
    }

    private Task HoldAt(ConsumedRecord record, long offset) =>
        (record.Partition, record.Offset) == (0, offset) ? _release.Task : Task.CompletedTask;

    private Consumer Start(ConsumerOptions options, Func<ConsumedRecord, Task> work)
    {
        var consumer = new Consumer(options);
        _runs.Add(new RecordDispatcher(consumer, AttemptAsync, _ending).RunAsync(["t"]));
        return consumer;

        async Task<TimeSpan?> AttemptAsync(ConsumedRecord record, int attempts)
        {
            _seen.Enqueue(record);
            await work(record);
            return null;
        }
    }

    private async Task StopAsync()
    {
        await _ending.CancelAsync();
        _release.TrySetResult();
        await Task.WhenAll(_runs).WaitAsync(Wait.Limit);
    }

    private async Task ProduceAsync(string[] keys)
    {
        await using var producer =
            new Producer<string, string>(ProducerTests.Options(_cluster), Serdes.Utf8, Serdes.Utf8);
        await Task.WhenAll(keys.Select(key => producer.ProduceAsync("t", key, "v")));
    }

    private long Committed()
    {
        lock (_cluster.Gate)
        {
            return _cluster.Group("g").Offsets.GetValueOrDefault(First).Offset;
        }
    }
}
