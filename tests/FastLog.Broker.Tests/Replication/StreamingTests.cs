using FastLog.Broker.Tests.Harness;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Tests.Replication;

/// <summary>The test is broker 2. Its leader streams, and has sent it two records, which are not synced.</summary>
public sealed class StreamingTests : IAsyncLifetime
{
    private const short Version = 17;
    private const int LongWaitMs = 600_000;

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly TestController _controller = new();
    private ReplicaBroker _leader = null!;
    private TestClient _follower = null!;
    private TestClient _producer = null!;
    private Guid _topicId;
    private long _brokerEpoch;
    private int _sessionId;
    private int _epoch;

    private Partition Partition => _leader.Replicas.Find("t", 0)!;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _follower.Dispose();
        _producer.Dispose();
        await _leader.DisposeAsync();
        _scratch.Dispose();
    }

    [Fact]
    public void Each_answer_goes_on_where_the_last_one_ended_and_commits_nothing()
    {
        Start();
        Send(Request(offset: 0));
        Send(Request(offset: 0));

        Produce();
        Assert.Equal((1, 2, 4), StreamOf(Receive()));
        Produce();
        Assert.Equal((1, 4, 6), StreamOf(Receive()));

        Assert.Equal((0, 0), (Partition.HighWatermark, Partition.Followers!.DurableEndOf(2)));
    }

    [Fact]
    public void A_report_commits_what_is_synced_while_fetches_wait_and_gets_no_answer()
    {
        Start();
        Produce();
        Send(Request(offset: 0));
        Receive();
        Send(Request(offset: 4, durableOffset: 0));

        Send(Report(offset: 4, durableOffset: 2));

        Wait.Until(() => Partition.HighWatermark == 2);
        Produce();
        Assert.Equal((1, 4, 6), StreamOf(Receive()));
        Assert.Equal(2, Partition.HighWatermark);
    }

    [Fact]
    public void A_new_stream_begins_at_the_followers_offset_also_for_a_fetch_that_waits()
    {
        Start();
        Send(Request(offset: 0));

        Send(Report(offset: 0, stream: 2));

        Assert.Equal((2, 0, 2), StreamOf(Receive()));
    }

    [Fact]
    public void A_session_without_partitions_takes_them_again()
    {
        Start();
        Send(Request(offset: 0));
        var forgetting = Report(offset: 0);
        forgetting.Topics.Clear();
        forgetting.ForgottenTopicsData.Add(new() { TopicId = _topicId, Partitions = { 0 } });

        Send(forgetting);
        Send(Report(offset: 0, stream: 2));

        Assert.Equal((2, 0, 2), StreamOf(Receive()));
    }

    [Theory]
    [InlineData(true, ErrorCode.NotLeaderOrFollower)]
    [InlineData(false, ErrorCode.FencedLeaderEpoch)]
    public void A_report_from_before_a_restart_or_an_election_commits_nothing(bool hasRestarted, ErrorCode error)
    {
        Start();
        if (hasRestarted)
        {
            RegisterFollower();
        }
        else
        {
            _controller.ElectInTurn("t", 2, 1);
            Wait.Until(() => Partition is { LeaderEpoch: 2 });
        }

        Send(Report(offset: 2));
        Send(Request(offset: 2));

        Assert.Equal((error, 0), (Receive().Only().ErrorCode, Partition.HighWatermark));
    }

    [Fact]
    public void A_report_after_a_lost_request_commits_nothing_and_ends_the_waits()
    {
        Start();
        Send(Request(offset: 0));
        _epoch++;

        Send(Report(offset: 2));
        Receive();
        Send(Request(offset: 2));

        Assert.Equal((ErrorCode.InvalidFetchSessionEpoch, 0), (Receive().ErrorCode, Partition.HighWatermark));
    }

    [Fact]
    public void Another_kind_of_request_does_not_wait_until_the_fetches_expire()
    {
        Start();
        Send(Request(offset: 0));
        Send(Request(offset: 0));

        _follower.SendOnly(_follower.Frame(new ApiVersionsRequest(), 0));

        Assert.Equal((ErrorCode.None, ErrorCode.None), (Receive().ErrorCode, Receive().ErrorCode));
        Assert.NotEmpty(_follower.Receive<ApiVersionsResponse>(ApiKey.ApiVersions, 0).ApiKeys);
    }

    [Fact]
    public void A_consumer_is_not_streamed_to_and_may_not_report()
    {
        Start();
        var fetch = RecordRequests.Fetch().From(_topicId, 0);
        (fetch.Streams, fetch.SessionEpoch) = (true, 0);
        Assert.False(_producer.Send(fetch, Version).Streams);

        fetch.IsReport = true;
        _producer.SendOnly(_producer.Frame(fetch, Version));

        Assert.True(_producer.IsClosedByBroker());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_follower_that_serves_consumers_hears_of_a_new_high_watermark_without_new_records(bool streams)
    {
        Start(selectsByRack: true, streams);
        if (streams)
        {
            Send(Request(offset: 2, durableOffset: 0));
            Send(Report(offset: 2));
        }
        else
        {
            Send(Request(offset: 2, streams: false));
        }

        Assert.Equal(2, Receive().Only().HighWatermark);
    }

    private static (int Number, long Start, long End) StreamOf(FetchResponse response) =>
        (response.Only().StreamNumber, response.Only().StreamStartOffset, response.Only().StreamEndOffset);

    private void Start(bool selectsByRack = false, bool streams = true)
    {
        var config = new ReplicationConfig { LagMsMax = LongWaitMs, SelectsByRack = selectsByRack };
        _leader = new ReplicaBroker(1, _scratch.Path, _controller, config, null);
        RegisterFollower();
        _brokerEpoch = _controller.Image.FindBroker(2)!.Epoch;
        _topicId = _controller.Create("t", [1, 2]);
        (_follower, _producer) = (_leader.Connect(), _leader.Connect());
        Produce();
        var first = _follower.Send(Request(offset: 0, streams: streams), Version);
        Assert.Equal(streams, first.Streams);
        _sessionId = first.SessionId;
    }

    private void RegisterFollower() => _controller.Start(2, port: 0, _ => { }, rack: null, _ => { });

    private void Produce() => _producer.TryProduce("t", TestBatches.Make(count: 2), acks: 1);

    private void Send(FetchRequest request) => _follower.SendOnly(_follower.Frame(request, Version));

    private FetchResponse Receive() => _follower.Receive<FetchResponse>(ApiKey.Fetch, Version);

    private FetchRequest Request(long offset, long durableOffset = -1, int stream = 1, bool streams = true)
    {
        var fetch = RecordRequests.Fetch(LongWaitMs).From(_topicId, offset);
        (fetch.ReplicaState.ReplicaId, fetch.ReplicaState.ReplicaEpoch) = (2, _brokerEpoch);
        (fetch.SessionId, fetch.SessionEpoch, fetch.Streams) = (_sessionId, _epoch++, streams);
        var asked = fetch.Topics[0].Partitions[0];
        (asked.CurrentLeaderEpoch, asked.DurableOffset, asked.StreamNumber) = (0, durableOffset, stream);
        return fetch;
    }

    private FetchRequest Report(long offset, long durableOffset = -1, int stream = 1)
    {
        var report = Request(offset, durableOffset, stream);
        report.IsReport = true;
        return report;
    }
}
