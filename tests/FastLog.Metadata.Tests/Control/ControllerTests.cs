using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Metadata.Tests.Control;

/// <summary>The controller as brokers meet it: who is active, what counts, what happens as time passes.</summary>
[Trait("Speed", "Slow")]
public sealed class ControllerTests : IDisposable
{
    private const string ClusterId = "TestClusterAAAAAAAAAAA";

    private readonly ManualClock _clock = new();
    private readonly MetadataPublisher _metadata = new(ClusterId, _ => { });
    private readonly TestQuorum _quorum;
    private readonly Controller _controller;
    private readonly ControllerApis _apis;
    private readonly int _nodeId;

    public ControllerTests()
    {
        _metadata.OnCaughtUp();
        _quorum = new TestQuorum(_metadata);
        var given = ServerProperties.Parse("unclean.leader.election.interval.ms=10000");
        var options = new ControllerOptions { Config = new LiveBrokerConfig(BrokerConfig.Parse(given, "box").Config) };
        _nodeId = options.Config.Given.NodeId;
        _controller = new Controller(
            new ControllerState(options, Guid.NewGuid), _metadata, _quorum, NullLogger<Controller>.Instance, _clock);
        _apis = new ControllerApis(_controller);
    }

    [Fact]
    public async Task Only_the_leader_of_the_quorum_decides()
    {
        Assert.Equal(ErrorCode.NotController, (await RegisterAsync(1)).ErrorCode);

        _quorum.Lead(_nodeId, 1);
        Assert.True(_controller.IsActive);
        Assert.Equal(ErrorCode.None, (await RegisterAsync(1)).ErrorCode);

        _quorum.Lead(_nodeId + 1, 2);
        Assert.False(_controller.IsActive);
        Assert.Equal(ErrorCode.NotController, (await HeartbeatAsync(1)).ErrorCode);
        Assert.Equal(
            ErrorCode.NotController, (await _controller.CreateTopicsAsync([new() { Name = "t" }], false))[0].Error);
    }

    [Fact]
    public async Task A_new_cluster_begins_with_one_transaction_and_later_leaders_write_nothing()
    {
        _quorum.Lead(_nodeId, 1);
        await RegisterAsync(1);
        Assert.Equal([6, 1], _quorum.Batches);
        Assert.Equal(25, _metadata.Current.Features[FeatureLevels.MetadataVersion]);

        _quorum.Lead(_nodeId, 2);
        await RegisterAsync(2);
        Assert.Equal([6, 1, 1], _quorum.Batches);
    }

    [Fact]
    public async Task What_the_leader_before_left_open_is_aborted()
    {
        _quorum.Lead(_nodeId + 1, 1);
        _quorum.Commit(new FeatureLevelRecord { Name = FeatureLevels.MetadataVersion, FeatureLevel = 25 });
        _quorum.Commit(new BeginTransactionRecord(), new TopicRecord { Name = "half", TopicId = Guid.NewGuid() });

        _quorum.Lead(_nodeId, 2);
        await RegisterAsync(1);

        Assert.Equal(0, _metadata.Current.TopicsCount);
        Assert.NotNull(_metadata.Current.FindBroker(1));
    }

    [Fact]
    public async Task What_waits_is_appended_together_and_each_sees_those_before_it()
    {
        _quorum.Lead(_nodeId, 1);
        await RegisterAsync(1);
        _quorum.Hold();
        var first = RegisterAsync(2);
        await Wait.UntilAsync(() => _quorum.Batches.Count == 3);

        List<Task<BrokerRegistrationResponse>> others = [.. Enumerable.Range(3, 1000).Select(id => RegisterAsync(id))];
        var again = RegisterAsync(3, incarnation: 2);
        _quorum.LetGo();

        Assert.All(await Task.WhenAll([first, .. others]), answer => Assert.Equal(ErrorCode.None, answer.ErrorCode));
        Assert.Equal(ErrorCode.DuplicateBrokerRegistration, (await again).ErrorCode);
        Assert.Equal([6, 1, 1, 1000], _quorum.Batches);
        Assert.All(others, answer => Assert.Contains(
            _metadata.Current.Brokers.ToArray(), broker => broker.Epoch == answer.Result.BrokerEpoch));
    }

    [Fact]
    public async Task What_is_lost_with_the_leadership_is_not_claimed()
    {
        _quorum.Lead(_nodeId, 1);
        await RegisterAsync(1);
        _quorum.Hold();
        var registration = RegisterAsync(2);
        var heartbeat = HeartbeatAsync(1);
        await Wait.UntilAsync(() => _quorum.Batches.Count == 3);

        _quorum.Lead(_nodeId + 1, 2);
        _quorum.LetGo();

        Assert.Equal(ErrorCode.NotController, (await registration).ErrorCode);
        Assert.Equal(ErrorCode.NotController, (await heartbeat).ErrorCode);
        Assert.Null(_metadata.Current.FindBroker(2));
    }

    [Fact]
    public async Task A_leader_that_cannot_write_lets_another_lead()
    {
        _quorum.Lead(_nodeId, 1);
        await RegisterAsync(1);
        _quorum.Failure = new RaftException("the disk is gone");

        Assert.Equal(ErrorCode.KafkaStorageError, (await RegisterAsync(2)).ErrorCode);

        Assert.Equal(1, _quorum.ResignedEpoch);
    }

    [Fact]
    public async Task A_broker_that_falls_silent_is_fenced_and_one_that_is_known_to_be_gone_at_once()
    {
        _quorum.Lead(_nodeId, 1);
        foreach (var id in (int[])[1, 2, 3])
        {
            await RegisterAsync(id);
            Assert.False((await HeartbeatAsync(id)).IsFenced);
        }

        Assert.Equal(ErrorCode.None, await _controller.BrokerGoneAsync(3, _metadata.Current.FindBroker(3)!.Epoch));
        Assert.Equal([1, 2], Unfenced());
        Assert.Equal(ErrorCode.None, (await RegisterAsync(3, incarnation: 2)).ErrorCode);

        _clock.Advance(8000);
        await HeartbeatAsync(2);
        await PassAsync(2000);

        Assert.Equal([2], Unfenced());
    }

    [Fact]
    public async Task A_new_controller_gives_every_broker_a_new_session()
    {
        _quorum.Lead(_nodeId, 1);
        await RegisterAsync(7);
        await HeartbeatAsync(7);
        _quorum.Lead(_nodeId + 1, 2);
        _clock.Advance(60_000);

        _quorum.Lead(_nodeId, 3);
        await PassAsync(0);
        await PassAsync(8000);
        Assert.Equal([7], Unfenced());
        // Another machine with the same id: a new run on the broker's own directory need not wait.
        var twin = BrokerRequests.Registration(7, ClusterId, incarnation: 2);
        twin.LogDirs[0] = Guid.NewGuid();
        Assert.Equal(ErrorCode.DuplicateBrokerRegistration, (await _apis.RegisterBrokerAsync(twin)).ErrorCode);

        await PassAsync(2000);
        Assert.Equal([], Unfenced());
        Assert.Equal(ErrorCode.None, (await RegisterAsync(7, incarnation: 2)).ErrorCode);
    }

    [Fact]
    public async Task Leadership_goes_back_to_preferred_replicas_from_time_to_time()
    {
        _quorum.Lead(_nodeId, 1);
        await RegisterAsync(1);
        await RegisterAsync(2);
        await HeartbeatAsync(1);
        await HeartbeatAsync(2);
        await _controller.CreateTopicsAsync([new() { Name = "t", Assignments = [new(0, [1, 2])] }], false);
        var topic = _metadata.Current.FindTopic("t")!;
        _quorum.Commit(new PartitionChangeRecord { TopicId = topic.Id, PartitionId = 0, Leader = 2 });

        for (var passed = 0; passed < 301_000; passed += 5000)
        {
            await HeartbeatAsync(1);
            await HeartbeatAsync(2);
            await PassAsync(5000);
        }

        Assert.Equal(1, _metadata.Current.FindPartition("t", 0)!.Leader);
    }

    [Fact]
    public async Task A_partition_without_a_leader_gets_an_unclean_one_when_that_was_allowed_since()
    {
        _quorum.Lead(_nodeId, 1);
        await RegisterAsync(1);
        await RegisterAsync(2);
        await HeartbeatAsync(1);
        await HeartbeatAsync(2);
        await _controller.CreateTopicsAsync([new() { Name = "t", Assignments = [new(0, [1, 2])] }], false);
        await _controller.BrokerGoneAsync(1, _metadata.Current.FindBroker(1)!.Epoch);
        await RegisterAsync(1, incarnation: 2);
        await HeartbeatAsync(1);
        await _controller.BrokerGoneAsync(2, _metadata.Current.FindBroker(2)!.Epoch);
        _quorum.Commit(new ConfigRecord
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = "t",
            Name = "unclean.leader.election.enable",
            Value = "true",
        });

        await PassAsync(5000);
        await HeartbeatAsync(1);
        await PassAsync(4999);
        Assert.Equal(PartitionImage.NoLeader, _metadata.Current.FindPartition("t", 0)!.Leader);

        await PassAsync(1);
        Assert.Equal(1, _metadata.Current.FindPartition("t", 0)!.Leader);
    }

    public void Dispose() => _controller.Dispose();

    private int[] Unfenced() =>
        [.. _metadata.Current.Brokers.ToArray().Where(broker => !broker.IsFenced).Select(broker => broker.Id)];

    // The timer starts a check and does not wait for it.
    private async Task PassAsync(long durationMs)
    {
        _clock.Advance(durationMs);
        while (!await _controller.OnTimeAsync())
        {
            await Task.Yield();
        }
    }

    private async Task<BrokerRegistrationResponse> RegisterAsync(int id, int incarnation = 1) =>
        await _apis.RegisterBrokerAsync(BrokerRequests.Registration(id, ClusterId, incarnation));

    private async Task<BrokerHeartbeatResponse> HeartbeatAsync(int id) =>
        await _apis.HeartbeatAsync(new BrokerHeartbeatRequest
        {
            BrokerId = id,
            BrokerEpoch = _metadata.Current.FindBroker(id)?.Epoch ?? 0,
            CurrentMetadataOffset = _metadata.Current.LastOffset,
        });
}
