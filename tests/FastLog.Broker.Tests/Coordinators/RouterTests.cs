using FastLog.Broker.Coordinators;
using FastLog.Cluster.Node;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft.Log;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Broker.Tests.Coordinators;

/// <summary>Whom the router asks, when it gives a broker up, and when it asks again.</summary>
public sealed class RouterTests : IDisposable
{
    private const int Here = 1;
    private const int Other = 2;
    private const int TimeoutMs = 500;

    private static readonly TopicPartition Partition = new("t", 0);

    private readonly CancellationTokenSource _stopping = new();
    private readonly ManualClock _clock = new();
    private readonly FakeNode _node = new();
    private readonly CoordinatorContext _context;

    public RouterTests() => _context = new(_node, BackgroundWork.OnPool, _clock, NullLogger.Instance, _stopping.Token);

    public void Dispose() => _stopping.Dispose();

    [Theory]
    [InlineData(Here, "here")]
    [InlineData(Other, "there")]
    [InlineData(PartitionImage.NoLeader, nameof(ErrorCode.CoordinatorNotAvailable))]
    public async Task The_leader_answers_wherever_it_is(int leader, string expected)
    {
        _node.Elect(leader);
        _node.Response.SetResult(new EndTxnResponse());

        Assert.Equal(expected, await AskAsync());
    }

    [Fact]
    public async Task A_key_has_no_coordinator_while_its_topic_is_unknown() =>
        Assert.Equal(nameof(ErrorCode.CoordinatorNotAvailable), await AskAsync("unknown"));

    [Theory]
    [InlineData("connection")]
    [InlineData("timeout")]
    [InlineData("election")]
    [InlineData("stop")]
    public async Task A_broker_that_does_not_answer_is_given_up(string reason)
    {
        _node.Elect(Other);
        var answer = AskAsync();
        _clock.Advance(TimeoutMs - 1);
        _node.Elect(Other);
        Assert.False(answer.IsCompleted);

        Action giveUp = reason switch
        {
            "connection" => () => _node.Response.SetException(new IOException("lost")),
            "timeout" => () => _clock.Advance(1),
            "election" => () => _node.Elect(Here),
            _ => _stopping.Cancel,
        };
        giveUp();

        Assert.Equal(nameof(ErrorCode.NetworkException), await answer);
    }

    [Fact]
    public async Task Pauses_double_until_they_are_used_up()
    {
        // Without a test runner's context, who waits for a timer goes on while the clock moves.
        var askedAtMs = await Task.Run(async () =>
        {
            List<long> times = [];
            var last = _context.RepeatAsync(new Backoff(1, 4, TotalMsMax: 10), AskAgainAsync, _ => false);
            _clock.Advance(1_000);
            await last;
            return times;

            Task<int> AskAgainAsync()
            {
                times.Add(_clock.NowMs - ManualClock.StartMs);
                return Task.FromResult(0);
            }
        });

        Assert.Equal([0, 1, 3, 7, 11], askedAtMs);
    }

    [Fact]
    public async Task A_pause_ends_with_another_leader()
    {
        _node.Elect(Other);
        var count = 0;
        var last = _context.RepeatAsync(new Backoff(50, 50), () => Task.FromResult(++count), n => n == 2, [Partition]);
        Assert.False(last.IsCompleted);

        _node.Elect(Here);

        Assert.Equal(2, await last);
    }

    [Fact]
    public async Task A_broker_that_stops_asks_no_more()
    {
        var count = 0;
        var last = _context.RepeatAsync(new Backoff(50, 50), () => Task.FromResult(++count), _ => false);

        await _stopping.CancelAsync();

        Assert.Equal(1, await last);
    }

    private Task<string> AskAsync(string topic = "t") => _context.AskCoordinatorAsync(
        topic,
        "key",
        new Question<EndTxnResponse, string>(
            () => Task.FromResult("here"), () => new EndTxnRequest(), _ => "there", e => e.ToString(), TimeoutMs));

    private sealed class FakeNode : IBrokerNode
    {
        public FastLog.Metadata.Control.IControllerChannel Channel => throw new NotSupportedException();

        private readonly Guid _topicId = Guid.NewGuid();
        private long _endOffset;

        public FakeNode()
        {
            Commit(new TopicRecord { Name = Partition.Topic, TopicId = _topicId });
            Commit(new PartitionRecord
            {
                TopicId = _topicId,
                PartitionId = 0,
                Replicas = { Here, Other },
                Isr = { Here, Other },
                Directories = { DirectoryIds.Unassigned, DirectoryIds.Unassigned },
            });
            Metadata.OnCaughtUp();
        }

        public int NodeId => Here;

        public MetadataPublisher Metadata { get; } = new("cluster", static _ => { });

        public ReplicaRegistry Replicas => throw new NotSupportedException();

        public LiveBrokerConfig LiveConfig => throw new NotSupportedException();

        public TaskCompletionSource<IResponse> Response { get; } = new();

        public void Elect(int leader) =>
            Commit(new PartitionChangeRecord { TopicId = _topicId, PartitionId = 0, Leader = leader });

        public async Task<TResponse> AskBrokerAsync<TResponse>(
            int brokerId, IRequest<TResponse> request, CancellationToken cancellation)
            where TResponse : class, IResponse, new() => (TResponse)await Response.Task.WaitAsync(cancellation);

        private void Commit(IMetadataRecord record) => Metadata.OnCommitted(
            new CommittedBatch(_endOffset++, 1, MetadataCodec.Encode([RecordVersions.Versioned(record)])));
    }
}
