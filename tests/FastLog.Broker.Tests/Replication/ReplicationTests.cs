using System.Diagnostics;
using System.Text;
using FastLog.Broker.Tests.Harness;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Broker.Tests.Replication;

/// <summary>Brokers that replicate to each other over loopback, with real disks.</summary>
[Trait("Speed", "Slow")]
public sealed class ReplicationTests : IAsyncLifetime
{
    private static readonly ReplicationConfig Quick =
        new() { LagMsMax = 1_000, FetchWaitMsMax = 100, FetchBackoffMs = 50, FetchAheadBytesMin = 0 };

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly TestController _controller = new();
    private readonly Dictionary<int, ReplicaBroker> _brokers = [];

    public ValueTask InitializeAsync()
    {
        for (var id = 1; id <= 3; id++)
        {
            Start(id);
        }

        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var broker in _brokers.Values)
        {
            await broker.DisposeAsync();
        }

        _scratch.Dispose();
    }

    [Fact]
    public async Task An_acknowledged_record_is_on_the_disk_of_every_in_sync_replica()
    {
        _controller.Create("t", [1, 2, 3]);
        using var client = _brokers[1].Connect();
        for (var i = 0; i < 20; i++)
        {
            var offset = client.Produce("t", TestBatches.Make(text: "v" + i));
            Assert.All(_brokers.Values, broker => Assert.True(LogOf(broker).DurableEndOffset > offset));
        }

        await AssertSameLogsAsync("t", 20);
    }

    [Fact]
    public async Task A_follower_is_told_of_what_its_answer_lacks_and_a_consumer_is_not()
    {
        var id = _controller.Create("t", [1, 2]);
        using var client = _brokers[1].Connect();
        client.Produce("t", TestBatches.Make());
        client.Produce("t", TestBatches.Make());
        await AssertSameLogsAsync("t", 2);

        Assert.Equal((true, false, false), (HasMore(2, offset: 0), HasMore(2, offset: 1), HasMore(-1, offset: 0)));

        bool HasMore(int replicaId, long offset)
        {
            var request = RecordRequests.Fetch().From(id, offset);
            (request.ReplicaState.ReplicaId, request.MaxBytes) = (replicaId, 1);
            return client.Send(request, 17).HasMore;
        }
    }

    [Fact]
    public async Task Followers_learn_the_high_watermark()
    {
        _controller.Create("t", [1, 2, 3]);
        using var client = _brokers[1].Connect();
        client.Produce("t", TestBatches.Make(count: 5));
        await Wait.UntilAsync(() => _brokers.Values.All(broker => Replica(broker).HighWatermark == 5));
    }

    [Fact]
    public async Task Deleted_records_are_gone_from_every_living_replica_when_that_is_answered()
    {
        _controller.Create("t", [1, 2, 3]);
        using var client = _brokers[1].Connect();
        client.Produce("t", TestBatches.Make(count: 10));

        Assert.Equal((ErrorCode.None, 4L), Delete(client, 4, timeoutMs: 60_000));
        Assert.All(_brokers.Values, broker => Assert.Equal(4, LogOf(broker).LogStartOffset));

        // As far as anybody knows the third one is alive, and only late.
        await StopAsync(3);
        Assert.Equal((ErrorCode.RequestTimedOut, 4L), Delete(client, 6, timeoutMs: 10));
        Assert.Equal(6, LogOf(_brokers[1]).LogStartOffset);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_replica_that_moves_to_another_directory_misses_nothing(int moved)
    {
        _controller.Create("t", [1, 2, 3]);
        await using var other = Storage.LogDirectory.Open(
            Path.Combine(_scratch.Path, "other"),
            new Storage.LogDirectoryOptions { ClusterId = _controller.Image.ClusterId, NodeId = moved },
            new Storage.PosixFileSystem(),
            TimeProvider.System,
            NullLogger.Instance);
        using var client = _brokers[1].Connect();
        client.Produce("t", TestBatches.Make(count: 3));
        var future = other.BeginMove(LogOf(_brokers[moved]));

        var producing = Task.Run(() =>
        {
            for (var i = 0; i < 50; i++)
            {
                client.Produce("t", TestBatches.Make());
            }
        });
        while (future.Copy(1000) != 0 || !future.IsNear)
        {
            await Task.Yield();
        }

        future.TakePlace();
        await producing;

        Assert.Equal(Path.Combine(other.DirectoryPath, "t-0"), LogOf(_brokers[moved]).DirectoryPath);
        client.Produce("t", TestBatches.Make());
        await AssertSameLogsAsync("t", 54);
    }

    [Fact]
    public async Task Another_leader_goes_on_with_all_that_was_acknowledged()
    {
        _controller.Create("t", [1, 2, 3], ("min.insync.replicas", "2"));
        using (var client = _brokers[1].Connect())
        {
            client.Produce("t", TestBatches.Make(count: 3));
        }

        await StopAsync(1, fences: true);
        Assert.Equal(2, _controller["t"].Leader);
        using (var client = _brokers[2].Connect())
        {
            Assert.Equal(3, client.Produce("t", TestBatches.Make()));
        }

        Start(1);
        await Wait.UntilAsync(() => _controller["t"].Isr.Length == 3);
        await AssertSameLogsAsync("t", 4);
    }

    [Fact]
    public async Task Records_that_no_other_replica_has_are_cut_at_the_diverging_epoch()
    {
        _controller.Create("t", [1, 2]);
        using (var client = _brokers[1].Connect())
        {
            client.Produce("t", TestBatches.Make(count: 4));
            await AssertSameLogsAsync("t", 4);
            await StopAsync(2, fences: true);
            var lost = client.TryProduce("t", TestBatches.Make(count: 3, text: "lost"), acks: 1);
            Assert.Equal(ErrorCode.None, lost.ErrorCode);
        }

        await StopAsync(1);
        Start(2);
        _controller.Elect("t", 2, [2]);
        using (var client = _brokers[2].Connect())
        {
            Assert.Equal(4, client.Produce("t", TestBatches.Make(text: "kept")));
        }

        Start(1);
        await Wait.UntilAsync(() => _controller["t"].Isr.Length == 2);
        await AssertSameLogsAsync("t", 5);
    }

    [Fact]
    public async Task A_follower_behind_the_log_start_begins_anew_there()
    {
        _controller.Create("t", [1, 2]);
        using var client = _brokers[1].Connect();
        client.Produce("t", TestBatches.Make(count: 10));
        await StopAsync(2, fences: true);
        client.Produce("t", TestBatches.Make(count: 20));
        Partition(_brokers[1]).Log.AdvanceLogStart(25);
        Start(2);
        await Wait.UntilAsync(() => _controller["t"].Isr.Length == 2);
        await Wait.UntilAsync(() => LogOf(_brokers[2]).LogStartOffset == 25);
        Assert.Equal(30, LogOf(_brokers[2]).LogEndOffset);
    }

    [Fact]
    public async Task Too_few_in_sync_replicas_refuse_acks_all_before_and_after_the_append()
    {
        _controller.Create("t", [1, 2], ("min.insync.replicas", "2"));
        using var client = _brokers[1].Connect();
        client.Produce("t", TestBatches.Make());
        await StopAsync(2, fences: true);
        Assert.Equal(ErrorCode.NotEnoughReplicas, client.TryProduce("t", TestBatches.Make()).ErrorCode);
        Assert.Equal(ErrorCode.None, client.TryProduce("t", TestBatches.Make(), acks: 1).ErrorCode);
        Assert.Equal(1, Partition(_brokers[1]).HighWatermark);
    }

    [Fact]
    public async Task A_write_to_the_only_replica_is_answered_when_one_is_added_that_never_comes()
    {
        await StopAsync(2, fences: true);
        _controller.Create("t", [1], ("min.insync.replicas", "2"));
        var partition = Partition(_brokers[1]);
        using var client = _brokers[1].Connect();
        _brokers[1].Directory.HoldCommits();
        var producing = Task.Run(() => client.TryProduce("t", TestBatches.Make()).ErrorCode);
        await Wait.UntilAsync(() => partition.HighWatermarkWaitersCount == 1);

        _controller.Change("t", record => record.Replicas = [1, 2]);
        _brokers[1].Directory.ReleaseCommits();

        Assert.Equal(ErrorCode.NotEnoughReplicasAfterAppend, await producing.WaitAsync(Wait.Limit));
        Assert.True(partition.HasCommittedEpoch);
    }

    [Fact]
    public async Task A_leader_that_missed_the_epoch_of_another_begins_anew()
    {
        _controller.Create("t", [1, 2, 3]);
        using var client = _brokers[1].Connect();
        client.Produce("t", TestBatches.Make());
        var before = Partition(_brokers[1]);

        _controller.ElectInTurn("t", 2, 1);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, before.Failure);
        Assert.Equal(1, client.Produce("t", TestBatches.Make()));
        await AssertSameLogsAsync("t", 2);
    }

    [Fact]
    public async Task A_produce_that_waits_at_a_deposed_leader_is_told_the_new_one()
    {
        await StopAsync(1);
        Start(1, Quick with { LagMsMax = 600_000 });
        _controller.Create("t", [1, 2, 3]);
        await StopAsync(3);
        using var client = _brokers[1].Connect();
        var answer = Task.Run(() => client.TryProduce("t", TestBatches.Make(), version: 10));
        await Wait.UntilAsync(() => Partition(_brokers[1]).HighWatermarkWaitersCount == 1);

        _controller.Elect("t", 2);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, (await answer).ErrorCode);
        Assert.Equal(2, (await answer).CurrentLeader.LeaderId);
    }

    [Fact]
    public async Task A_leader_that_is_cut_off_sends_producers_with_acks_all_away_until_it_is_not()
    {
        await StopAsync(1);
        Start(1, Quick with { LagMsMax = 600_000 });
        _controller.Create("t", [1, 2, 3]);
        await StopAsync(3);
        var partition = Partition(_brokers[1]);
        using var waiting = _brokers[1].Connect();
        var answer = Task.Run(() => waiting.TryProduce("t", TestBatches.Make()));
        await Wait.UntilAsync(() => partition.HighWatermarkWaitersCount == 1);

        partition.TurnAway(TurnedAway.AcksAll);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, (await answer).ErrorCode);
        Assert.True(waiting.IsClosedByBroker());
        using var later = _brokers[1].Connect();
        Assert.Equal(ErrorCode.None, later.TryProduce("t", TestBatches.Make(), acks: 1).ErrorCode);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, later.TryProduce("t", TestBatches.Make()).ErrorCode);
        Assert.Equal(2, partition.Log.LogEndOffset);

        partition.TurnAway(TurnedAway.Nobody);
        Start(3);
        using var again = _brokers[1].Connect();
        Assert.Equal(2, again.Produce("t", TestBatches.Make()));
    }

    [Fact]
    public async Task A_consumer_reads_from_the_replica_in_its_rack()
    {
        await StopAsync(2, fences: true);
        await StopAsync(3, fences: true);
        Start(2, Quick with { SelectsByRack = true }, rack: "a");
        Start(3, rack: "b");
        var id = _controller.Create("t", [2, 3]);
        using var leader = _brokers[2].Connect();
        leader.Produce("t", TestBatches.Make());
        var request = RecordRequests.Fetch().From(id, 0);
        request.RackId = "b";
        await Wait.UntilAsync(() => _controller["t"].Isr.Length == 2);
        var sent = leader.Send(request, 17).Only();
        Assert.Equal(3, sent.PreferredReadReplica);
        Assert.Equal(0, sent.Records.SizeInBytes);
        using var follower = _brokers[3].Connect();
        await Wait.UntilAsync(() => Replica(_brokers[3]).HighWatermark == 1);
        var found = follower.Send(request, 17).Only();
        Assert.Equal(ErrorCode.None, found.ErrorCode);
        Assert.Equal(1, found.HighWatermark);
        Assert.True(found.Records.SizeInBytes > 0);
    }

    [Fact]
    public async Task Nothing_is_fetched_twice_once_a_follower_keeps_up()
    {
        const int Count = 100;
        _controller.Create("t", [1, 2]);
        using var client = _brokers[1].Connect();
        client.Produce("t", TestBatches.Make());
        // Others begin to be fetched beside it, time and again.
        for (var i = 0; i < 5; i++)
        {
            _controller.Create("other" + i, [1, 2]);
            for (var j = 0; j < Count / 5; j++)
            {
                client.Produce("t", TestBatches.Make());
            }
        }

        await Wait.UntilAsync(() => Replica(_brokers[2]).HighWatermark == Count + 1);
        var log = LogOf(_brokers[1]);
        // While a replica changes over from one connection to the other both may fetch for it. Each write waits
        // for the follower, so that costs one batch, and a tenth allows for ten such changes.
        Assert.InRange(Partition(_brokers[1]).FetchedBytes, log.SizeInBytes, log.SizeInBytes * 11 / 10);
    }

    [Fact]
    public async Task A_throttled_follower_catches_up_slowly_and_holds_nobody_up()
    {
        _controller.Create("t", [1, 2], ("follower.replication.throttled.replicas", "0:2"));
        _controller.Create("u", [1, 2]);
        using var client = _brokers[1].Connect();
        await StopAsync(2, fences: true);
        for (var i = 0; i < 20; i++)
        {
            client.Produce("t", TestBatches.Make(text: new string('x', 10_000)));
        }

        // 100 KB are let through at once, the other half only when a window of a second is over.
        var startedAt = Stopwatch.GetTimestamp();
        Start(2, Quick with
        {
            FollowerThrottledBytesPerSecond = 100_000,
            QuotaWindowsCount = 2,
            FetchPartitionBytesMax = 10_000,
        });
        await Wait.UntilAsync(() => _controller["u"].Isr.Length == 2);
        client.Produce("u", TestBatches.Make());
        await Wait.UntilAsync(() => _controller["t"].Isr.Length == 2);
        Assert.InRange(Stopwatch.GetElapsedTime(startedAt).TotalMilliseconds, 900, double.MaxValue);
        await AssertSameLogsAsync("t", 20);
    }

    [Fact]
    public async Task A_throttled_follower_exceeds_its_rate_by_one_short_fetch_at_most()
    {
        _controller.Create("t", [1, 2], ("follower.replication.throttled.replicas", "0:2"));
        using var client = _brokers[1].Connect();
        await StopAsync(2, fences: true);
        for (var i = 0; i < 6; i++)
        {
            client.Produce("t", TestBatches.Make(1, new string('x', 500_000)));
        }

        Start(2, Quick with { FollowerThrottledBytesPerSecond = 1, QuotaWindowsCount = 1_000 });
        await Wait.UntilAsync(() => LogOf(_brokers[2]).LogEndOffset > 0);
        Assert.Equal(2, LogOf(_brokers[2]).LogEndOffset);
    }

    private void Start(int id, ReplicationConfig? options = null, string? rack = null) =>
        _brokers[id] = new ReplicaBroker(
            id, Path.Combine(_scratch.Path, "broker-" + id), _controller, options ?? Quick, rack);

    private async Task StopAsync(int id, bool fences = false)
    {
        if (fences)
        {
            _controller.Fence(id);
        }

        await _brokers[id].DisposeAsync();
        _brokers.Remove(id);
    }

    private async Task AssertSameLogsAsync(string topic, long endOffset)
    {
        var logs = _controller[topic].Replicas.Select(id => LogOf(_brokers[id], topic)).ToList();
        await Wait.UntilAsync(() => logs.TrueForAll(log => log.DurableEndOffset == endOffset));
        var contents = logs.Select(Contents).Distinct().ToList();
        Assert.Single(contents);
    }

    private static string Contents(Storage.PartitionLog log)
    {
        var text = new StringBuilder();
        using var batches = log.ReadBatches(log.LogStartOffset, log.LogEndOffset);
        while (batches.MoveNext())
        {
            text.Append(Convert.ToHexString(batches.Batch.Span));
        }

        return text.ToString();
    }

    private static Partition Partition(ReplicaBroker broker, string topic = "t") => broker.Replicas.Find(topic, 0)!;

    private static Replica Replica(ReplicaBroker broker, string topic = "t") =>
        broker.Replicas.Replicas.Single(replica => replica.Topic == topic);

    private static (ErrorCode Error, long LowWatermark) Delete(TestClient client, long offset, int timeoutMs)
    {
        var request = new DeleteRecordsRequest { TimeoutMs = timeoutMs };
        var topic = request.Topics.Add();
        topic.Name = "t";
        topic.Partitions.Add().Offset = offset;
        var answer = Assert.Single(Assert.Single(client.Send(request, 2).Topics).Partitions);
        return (answer.ErrorCode, answer.LowWatermark);
    }

    private static Storage.PartitionLog LogOf(ReplicaBroker broker, string topic = "t") => Replica(broker, topic).Log;
}
