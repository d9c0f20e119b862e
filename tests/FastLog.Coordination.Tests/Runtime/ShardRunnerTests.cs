using FastLog.Coordination.Runtime;
using FastLog.Coordination.Tests.Simulation;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Testing;
using Microsoft.Extensions.Logging;

namespace FastLog.Coordination.Tests.Runtime;

/// <summary>The runtime runs a state machine that has nothing to do with groups.</summary>
public sealed class ShardRunnerTests : IDisposable
{
    private readonly ManualClock _time = new();
    private readonly SimulatedLog _log = new();
    private readonly RecordingLogger _logger = new();
    private readonly ShardRunner<CounterShard> _runner;
    private long _countMax = long.MaxValue;

    public ShardRunnerTests()
    {
        _runner = NewRunner();
        _runner.Load(CancellationToken.None);
    }

    private ShardRunnerOptions Options =>
        new("counters", CompressionType.None, new SteadyClock(_time), _time, _logger);

    public void Dispose() => _runner.Dispose();

    [Fact]
    public void An_answer_leaves_when_what_it_tells_of_is_durable()
    {
        var first = Add("a");
        var second = Add("a");
        _time.Advance(100);
        Assert.Empty(first);
        Assert.Empty(second);
        _log.Flush();
        Assert.Equal((1, ErrorCode.None), Assert.Single(first));
        Assert.Equal((2, ErrorCode.None), Assert.Single(second));
    }

    [Fact]
    public void A_shard_that_is_loaded_goes_on_where_the_one_before_ended()
    {
        Add("a");
        Add("a");
        Add("b");
        _log.Flush();
        _runner.Dispose();
        using var next = NewRunner();
        Assert.Equal((0, ErrorCode.CoordinatorLoadInProgress), Assert.Single(Add("a", next)));
        next.Load(CancellationToken.None);
        var added = Add("a", next);
        _log.Flush();
        Assert.Equal((3, ErrorCode.None), Assert.Single(added));

        // Deadlines are no records: the shard has set them anew.
        Assert.Equal(["a", "b"], IdsOf(next));
        _time.Advance(CounterShard.IdleMsMax);
        Assert.Empty(IdsOf(next));
    }

    [Fact]
    public void A_log_that_cannot_be_read_is_not_served()
    {
        Add("a");
        _log.IsUnreadable = true;
        using var next = NewRunner();
        next.Load(CancellationToken.None);
        Assert.Equal((0, ErrorCode.NotCoordinator), Assert.Single(Add("a", next)));
    }

    [Fact]
    public async Task A_failed_load_is_named_and_repeated_and_then_does_what_was_asked_for_meanwhile()
    {
        Flushed(Add("a"));
        _runner.Dispose();
        _log.IsUnreadable = true;
        var (logger, attemptsCount) = (new RecordingLogger(), 0);
        using var shards = new ShardTable<CounterShard>(NewShard, Options with { Logger = logger });
        List<long> counts = [];

        shards.Follow([_log]);
        await AdvanceUntilAsync(() => Volatile.Read(ref attemptsCount) > 2);
        shards.RunForAll((shard, _, id) => counts.Add(shard.CountOf(id)));

        Assert.Contains("cannot be loaded", Assert.Single(shards.Problems));
        Assert.Single(logger.Lines);

        _log.IsUnreadable = false;
        await AdvanceUntilAsync(() => counts.Count > 0);

        Assert.Equal([1], counts);
        Assert.Empty(shards.Problems);

        CounterShard NewShard()
        {
            Interlocked.Increment(ref attemptsCount);
            return new CounterShard(() => _countMax);
        }

        Task AdvanceUntilAsync(Func<bool> isDone) => Wait.UntilAsync(() =>
        {
            _time.Advance(100);
            return isDone();
        });
    }

    [Fact]
    public void A_deadline_runs_at_its_time_and_again_when_the_log_refuses_it()
    {
        Add("a");
        _time.Advance(CounterShard.IdleMsMax / 2);
        Add("a");
        _time.Advance(CounterShard.IdleMsMax - 1);
        Assert.Equal(["a"], IdsOf(_runner));
        RefuseNext(ErrorCode.NotEnoughReplicas);
        _time.Advance(1);
        Assert.Equal(["a"], IdsOf(_runner));
        _time.Advance(500);
        Assert.Empty(IdsOf(_runner));
    }

    [Theory]
    [InlineData(ErrorCode.MessageTooLarge, ErrorCode.MessageTooLarge, ErrorCode.UnknownServerError)]
    [InlineData(ErrorCode.NotLeaderOrFollower, ErrorCode.NotCoordinator, ErrorCode.NotCoordinator)]
    [InlineData(ErrorCode.NotEnoughReplicas, ErrorCode.CoordinatorNotAvailable, ErrorCode.CoordinatorNotAvailable)]
    public void What_the_log_refuses_changes_nothing_and_is_told_to_all_who_wait(
        ErrorCode refusal, ErrorCode told, ErrorCode toldToOthers)
    {
        Add("a");
        _log.Flush();
        var watched = Watch();
        RefuseNext(refusal);
        Assert.Equal(told, Assert.Single(Add("a")).Error);
        Assert.Equal(toldToOthers, Assert.Single(watched).Error);
        var added = Add("a");
        _log.Flush();
        Assert.Equal((2, ErrorCode.None), Assert.Single(added));
    }

    [Fact]
    public void Who_waits_is_answered_in_a_later_turn_or_when_the_shard_is_unloaded()
    {
        var first = Watch();
        Add("a");
        Assert.Empty(first);
        _log.Flush();
        Assert.Equal((1, ErrorCode.None), Assert.Single(first));
        var second = Watch();
        _runner.Dispose();
        Assert.Equal((0, ErrorCode.NotCoordinator), Assert.Single(second));
    }

    [Fact]
    public void A_turn_sees_what_is_outside_as_it_is_when_the_turn_begins()
    {
        _countMax = 1;
        Add("a");
        Assert.Equal(ErrorCode.InvalidRequest, Assert.Single(Flushed(Add("a"))).Error);
        _countMax = 2;
        Assert.Equal((2, ErrorCode.None), Assert.Single(Flushed(Add("a"))));
    }

    [Fact]
    public void Each_id_is_kept_by_the_shard_of_its_partition()
    {
        using var shards = new ShardTable<CounterShard>(() => new CounterShard(() => 10), Options);
        var logs = new[] { new SimulatedLog(), new SimulatedLog(), new SimulatedLog() };
        shards.Follow(logs);
        string[] ids = ["a", "b", "c", "d"];
        foreach (var id in ids)
        {
            shards.Run(id, (shard, turn) => shard.Add(turn, id, _ => { }), error => Assert.Fail($"{error}"));
        }

        Assert.Equal(
            ids.GroupBy(id => CoordinatorPartition.For(id, 3)).OrderBy(kept => kept.Key).Select(kept => kept.ToArray()),
            shards.Runners.Select(IdsOf).Where(kept => kept.Length > 0));

        // One more for each, by turns that the coordinator gives itself: they end when a turn writes nothing.
        shards.RunForAll((shard, turn, id) => shard.Add(turn, id, _ => { }));
        var counted = new List<long>();
        foreach (var id in ids)
        {
            shards.Run(id, (shard, _) => counted.Add(shard.CountOf(id)), error => Assert.Fail($"{error}"));
        }

        Assert.Equal([10, 10, 10, 10], counted);
    }

    [Fact]
    public async Task A_shard_is_in_its_table_when_its_first_turn_runs()
    {
        Flushed(Add("a"));
        var wasFound = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        var shardsCount = 0;
        ShardTable<CounterShard>? table = null;
        using var shards = table = new ShardTable<CounterShard>(NewShard, Options);

        shards.Follow([_log, new SimulatedLog()]);

        Assert.True(await wasFound.Task.WaitAsync(Wait.Limit));

        // The second holds the table up, so that a load that began too early has time to show.
        CounterShard NewShard()
        {
            SpinWait.SpinUntil(() => shardsCount == 0 || wasFound.Task.IsCompleted, TimeSpan.FromSeconds(1));
            shardsCount++;
            return new CounterShard(LookForShard);
        }

        long LookForShard()
        {
            wasFound.TrySetResult(table!.Runners.Any());
            return long.MaxValue;
        }
    }

    [Fact]
    public async Task Turns_that_waited_for_the_disk_run_in_their_order_and_before_the_deadlines()
    {
        Add("old");
        var thawed = new TaskCompletionSource();
        _log.Thawed = thawed.Task;
        var first = Add("a");
        _time.Advance(2 * CounterShard.IdleMsMax);
        var (second, late) = (Add("a"), Add("old"));
        var hasRun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _runner.Run((_, _) => hasRun.SetResult(), _ => { });
        Assert.Equal(["old"], IdsOf(_runner));

        thawed.SetResult();
        await hasRun.Task;
        _log.Flush();

        Assert.Equal(
            [(1, ErrorCode.None), (2, ErrorCode.None), (2, ErrorCode.None)], first.Concat(second).Concat(late));
    }

    [Fact]
    public void A_shard_whose_disk_hangs_is_reported_until_it_is_unloaded()
    {
        using var shards = new ShardTable<CounterShard>(() => new CounterShard(() => _countMax), Options);
        shards.Follow([_log]);
        _log.Thawed = new TaskCompletionSource().Task;
        var (begun, queued) = (Add("a", shards.Runners.Single()), Add("b", shards.Runners.Single()));
        Assert.NotNull(shards.Progress.Oldest.Subject);

        shards.Follow([null]);

        Assert.Equal(ErrorCode.NotCoordinator, Assert.Single(begun).Error);
        Assert.Equal(ErrorCode.NotCoordinator, Assert.Single(queued).Error);
        Assert.Null(shards.Progress.Oldest.Subject);
    }

    [Fact]
    public void Too_many_turns_that_wait_for_the_disk_give_one_warning_that_names_the_limit()
    {
        _log.Thawed = new TaskCompletionSource().Task;
        for (var i = 0; i <= 65_536; i++)
        {
            Assert.Empty(Add("a"));
        }

        Assert.All(
            [Add("a"), Add("a")],
            answers => Assert.Equal(ErrorCode.CoordinatorNotAvailable, Assert.Single(answers).Error));
        Assert.Contains("limit of 65536", Assert.Single(_logger.Of(LogLevel.Warning)));
    }

    [Fact]
    public void An_answer_that_throws_leaves_no_turn_waiting()
    {
        Assert.Throws<InvalidOperationException>(() => _runner.Run(
            (_, turn) =>
            {
                Add("a");
                turn.Answer(_ => throw new InvalidOperationException(), new ShardAnswer());
            },
            _ => { }));

        Assert.Equal((2, ErrorCode.None), Assert.Single(Flushed(Add("a"))));
    }

    [Theory]
    [InlineData("turn")]
    [InlineData("series")]
    [InlineData("append")]
    [InlineData("late append")]
    public async Task What_an_exception_has_left_half_done_is_undone_by_a_new_load(string place)
    {
        Flushed(Add("a"));
        var (watched, thawed) = (Watch(), new TaskCompletionSource());
        List<ErrorCode> refusals = [];
        if (place == "turn")
        {
            _runner.Run((shard, _) => Break(shard), refusals.Add);
        }
        else if (place == "series")
        {
            _runner.RunSeries(Enumerable.Range(0, 1).Select(Action<CounterShard, Turn> (_) => throw Full()), null);
        }
        else
        {
            _log.NextRefusal = () => throw Full();
            _log.Thawed = place == "append" ? _log.Thawed : thawed.Task;
            Add("a");
            thawed.SetResult();
        }

        await Wait.UntilAsync(() => !_runner.IsActive);
        Assert.Empty(IdsOf(_runner));
        Assert.Equal(ErrorCode.NotCoordinator, Assert.Single(watched).Error);
        Assert.Equal(place == "turn" ? [ErrorCode.UnknownServerError] : [], refusals);
        Assert.Equal(ErrorCode.NotCoordinator, Assert.Single(Add("a")).Error);

        _log.NextRefusal = static () => ErrorCode.None;
        await _runner.LoadAgainAsync(new CounterShard(() => _countMax), CancellationToken.None);

        var counts = new List<long>();
        _runner.Look(shard => counts.AddRange(shard.AllIds().Select(shard.CountOf)));
        Assert.Equal([1], counts);

        static Exception Full() => new InsufficientMemoryException();

        static void Break(CounterShard shard)
        {
            var key = new TransactionLogKey { TransactionalId = "never written" };
            shard.OnRecord(CoordinatorRecord.Of(key, new TransactionLogValue { ProducerId = 5 }), producerId: -1);
            throw Full();
        }
    }

    [Theory]
    [InlineData(0, 1_000)]
    [InlineData(60_000, 500)]
    public async Task The_pause_before_a_new_load_grows_only_while_failures_follow_closely(int servedMs, int pauseMs)
    {
        var retriesCount = 0;
        using var runner = new ShardRunner<CounterShard>(new CounterShard(() => _countMax), _log, Options)
        {
            OnRetryDue = _ => retriesCount++,
        };
        runner.Load(CancellationToken.None);
        runner.Run((_, _) => throw new InvalidOperationException("a bug"), _ => { });
        _time.Advance(500);
        await runner.LoadAgainAsync(new CounterShard(() => _countMax), CancellationToken.None);
        _time.Advance(servedMs);

        runner.Run((_, _) => throw new InvalidOperationException("a bug"), _ => { });

        _time.Advance(pauseMs - 1);
        Assert.Equal(1, retriesCount);
        _time.Advance(1);
        Assert.Equal(2, retriesCount);
    }

    private static string[] IdsOf(ShardRunner<CounterShard> runner)
    {
        string[] ids = [];
        runner.Look(shard => ids = [.. shard.AllIds()]);
        return ids;
    }

    private ShardRunner<CounterShard> NewRunner() => new(new CounterShard(() => _countMax), _log, Options);

    private List<(long Count, ErrorCode Error)> Add(string name, ShardRunner<CounterShard>? runner = null)
    {
        var answers = new List<(long, ErrorCode)>();
        (runner ?? _runner).Run(
            (shard, turn) => shard.Add(turn, name, counted => answers.Add((counted.Count, counted.Error))),
            error => answers.Add((0, error)));
        return answers;
    }

    private List<(long Count, ErrorCode Error)> Watch()
    {
        var answers = new List<(long, ErrorCode)>();
        _runner.Run((shard, _) => shard.Watch(counted => answers.Add((counted.Count, counted.Error))), _ => { });
        return answers;
    }

    private List<(long Count, ErrorCode Error)> Flushed(List<(long Count, ErrorCode Error)> answers)
    {
        _log.Flush();
        return answers;
    }

    private void RefuseNext(ErrorCode error) => _log.NextRefusal = () =>
    {
        _log.NextRefusal = static () => ErrorCode.None;
        return error;
    };
}
