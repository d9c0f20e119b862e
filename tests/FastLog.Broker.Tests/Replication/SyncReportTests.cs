using FastLog.Broker.Tests.Harness;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Tests.Replication;

/// <summary>The test is broker 2. It has a session with a leader that has two records, and has synced none.</summary>
public sealed class SyncReportTests : IAsyncLifetime
{
    private const short Version = 17;

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly TestController _controller = new();
    private readonly ReplicaBroker _leader;
    private readonly TestClient _fetcher;
    private readonly Guid _topicId;
    private readonly int _sessionId;

    public SyncReportTests()
    {
        _leader = new ReplicaBroker(1, _scratch.Path, _controller, new ReplicationConfig { LagMsMax = 600_000 }, null);
        RegisterFollower();
        _topicId = _controller.Create("t", [1, 2]);
        _fetcher = _leader.Connect();
        _fetcher.TryProduce("t", TestBatches.Make(count: 2), acks: 1);
        _sessionId = _fetcher.Send(Fetch(epoch: 0, offset: 0), Version).SessionId;
    }

    private Partition Partition => _leader.Replicas.Find("t", 0)!;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _fetcher.Dispose();
        await _leader.DisposeAsync();
        _scratch.Dispose();
    }

    [Fact]
    public void A_report_commits_what_its_fetch_did_not()
    {
        Assert.True(_fetcher.Send(Fetch(epoch: 1, offset: 2), Version).TakesSyncReports);
        Assert.Equal(0, Partition.HighWatermark);

        Report(epoch: 1);

        Wait.Until(() => Partition.HighWatermark == 2);
    }

    [Fact]
    public void A_report_that_overtakes_its_fetch_is_kept_for_it()
    {
        Report(epoch: 1);

        _fetcher.SendOnly(_fetcher.Frame(Fetch(epoch: 1, offset: 2, waitMs: 600_000), Version));

        Wait.Until(() => Partition.HighWatermark == 2);
        Assert.False(_fetcher.HasResponse);
    }

    [Theory]
    [InlineData(2, 1)]
    [InlineData(2, 3)]
    [InlineData(3, 2)]
    public void A_report_on_another_fetch_commits_nothing(int followerId, int epoch)
    {
        _fetcher.Send(Fetch(epoch: 1, offset: 1), Version);
        _fetcher.Send(Fetch(epoch: 2, offset: 2), Version);

        Report(epoch, followerId: followerId);

        Assert.Equal(0, Partition.HighWatermark);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_report_from_before_a_restart_or_an_election_commits_nothing(bool hasRestarted)
    {
        _fetcher.Send(Fetch(epoch: 1, offset: 2), Version);
        if (hasRestarted)
        {
            RegisterFollower();
        }
        else
        {
            _controller.ElectInTurn("t", 2, 1);
            Wait.Until(() => Partition is { LeaderEpoch: 2 });
        }

        Report(epoch: 1);

        Assert.Equal(0, Partition.HighWatermark);
    }

    [Fact]
    public void A_follower_that_has_not_synced_all_gets_its_waiting_fetch_back()
    {
        _fetcher.SendOnly(_fetcher.Frame(Fetch(epoch: 1, offset: 2, waitMs: 600_000), Version));

        Report(epoch: 1, SyncReport.Partly);

        Assert.Equal(ErrorCode.None, _fetcher.Receive<FetchResponse>(ApiKey.Fetch, Version).ErrorCode);
        Assert.Equal(0, Partition.HighWatermark);
    }

    private void RegisterFollower() => _controller.Start(2, port: 0, _ => { }, rack: null, _ => { });

    private FetchRequest Fetch(int epoch, long offset, int waitMs = 0)
    {
        var fetch = RecordRequests.Fetch(waitMs).From(_topicId, offset);
        (fetch.ReplicaState.ReplicaId, fetch.ReplicaState.ReplicaEpoch) = (2, _controller.Image.FindBroker(2)!.Epoch);
        (fetch.SessionId, fetch.SessionEpoch) = (_sessionId, epoch);
        var asked = fetch.Topics[0].Partitions[0];
        (asked.CurrentLeaderEpoch, asked.DurableOffset) = (0, 0);
        return fetch;
    }

    private void Report(int epoch, SyncReport news = SyncReport.Synced, int followerId = 2)
    {
        var report = new FetchRequest { SessionId = _sessionId, SessionEpoch = epoch, SyncReport = (sbyte)news };
        report.ReplicaState.ReplicaId = followerId;
        using var reporter = _leader.Connect();
        Assert.Equal(ErrorCode.None, reporter.Send(report, Version).ErrorCode);
    }
}
