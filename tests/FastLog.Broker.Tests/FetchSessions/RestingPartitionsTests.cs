using FastLog.Broker.Delayed;
using FastLog.Broker.FetchSessions;
using FastLog.Broker.Tests.Handlers;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Tests.FetchSessions;

/// <summary>Which partitions of a session a fetch looks at, on the logs of a real broker.</summary>
public sealed class RestingPartitionsTests(BrokerFixture fixture) : HandlerTests(fixture)
{
    private const short Version = 12;

    private readonly FetchSessionCache _sessions = new(slotsMax: 1, TimeProvider.System);
    private FetchLimits _limits = new(1, 1 << 20, MaxWaitMs: 0, ReadCommitted: false, MayHaveZstd: true);
    private FetchContext _context;
    private string _topic = "";

    private FetchSession Session => _context.Session!;

    [Fact]
    public void A_partition_is_looked_at_from_its_first_record_until_the_fetcher_has_all()
    {
        Open();
        Assert.Empty(Fetch());

        Produce(1);
        Assert.Equal([1], Fetch());
        Assert.Equal([1], Fetch());

        Ask(1, offset: 1);
        Assert.Equal([1], Fetch());
        Assert.Empty(Fetch());
    }

    [Theory]
    [InlineData(-1, FetchSession.ConsumerSweepMs)]
    [InlineData(7, FetchSession.FollowerSweepMs)]
    public void A_sweep_looks_at_resting_partitions_and_leaves_one_wait_at_each_log(int followerId, int sweepMs)
    {
        Open(followerId);

        Assert.Empty(Fetch(sweepMs - 1));
        Assert.Equal([0, 1, 2], Fetch(sweepMs));
        Assert.Empty(Fetch(sweepMs + 1));
        Assert.Equal(1, WaitersOf(0));
    }

    [Fact]
    public void All_partitions_hear_of_a_follower_that_comes_late()
    {
        Open(followerId: 7);
        Assert.Empty(Fetch());

        Session.Requests.Newest = new(Broker.Server.Replicas.NowMs - 1_000, Broker.Server.Replicas.NowMs - 500);

        Assert.Equal([0, 1, 2], Fetch());
    }

    [Fact]
    public void A_sweep_takes_a_few_partitions_in_turn_unless_the_cluster_has_changed()
    {
        const int count = FetchSession.SweptMax + 10;
        const int sweepMs = FetchSession.ConsumerSweepMs;
        Open(partitionsCount: count);

        var (first, second) = (Fetch(sweepMs), Fetch(2 * sweepMs));
        NewTopic();

        Assert.Equal((FetchSession.SweptMax, FetchSession.SweptMax), (first.Length, second.Length));
        Assert.Equal(count, first.Union(second).Count());
        Assert.Equal(count, Fetch(3 * sweepMs).Length);
    }

    [Theory]
    [InlineData(100, -1)]
    [InlineData(100, 7)]
    [InlineData(10_000, 7)]
    [Trait("Speed", "Slow")]
    public void A_write_touches_one_partition_however_many_there_are(int partitionsCount, int followerId)
    {
        Open(followerId, partitionsCount);

        Produce(50);

        Assert.Equal([50], Fetch());
        Assert.Equal(1 + FetchSession.SweptMax, Fetch(FetchSession.ConsumerSweepMs).Length);
    }

    [Fact]
    public void A_partition_does_not_rest_before_its_leader_has_heard_what_a_streaming_follower_has_synced()
    {
        Open(followerId: 7);
        Session.Streams = true;
        Ask(1, offset: 0);

        Assert.Equal([1], Fetch());
        Assert.Equal([1], Fetch());
    }

    [Fact]
    public void A_partition_with_an_error_does_not_rest()
    {
        Open();
        Ask(2, offset: 9);

        Assert.Equal([2], Fetch());
        Assert.Equal([2], Fetch());
    }

    [Fact]
    public void A_record_that_comes_between_read_and_answer_is_not_missed()
    {
        Open();
        Ask(0, offset: 0);

        Fetch(beforeAnswer: () => Produce(0));

        Assert.Equal([0], Fetch());
    }

    [Fact]
    public void Logs_let_go_of_forgotten_partitions_and_of_ended_sessions()
    {
        Open();
        Session.Forget(_topic, Guid.Empty, 0);
        Assert.Equal((0, 1), (WaitersOf(0), WaitersOf(1)));
        Assert.Empty(Fetch());

        _sessions.Remove(Session.Id);

        Wait.Until(() => WaitersOf(1) + WaitersOf(2) == 0);
    }

    [Fact]
    public async Task A_partition_is_awake_before_anybody_hears_of_its_record()
    {
        Open();
        var seen = new TaskCompletionSource<int[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        var first = new Waiter(() => seen.SetResult(Fetch()));
        Session.Forget(_topic, Guid.Empty, 0);
        Broker.Server.Replicas.Find(_topic, 0)!.TryWaitForRecords(first, ReadIsolation.ReadUncommitted, 0);
        Ask(0, offset: 0);
        Fetch();

        Produce(0);

        Assert.Equal(0, Assert.Single(await seen.Task));
    }

    private void Open(int followerId = -1, int partitionsCount = 3)
    {
        _topic = NewTopic(partitionsCount);
        _limits = _limits with { FollowerId = followerId };
        var all = Enumerable.Range(0, partitionsCount).ToArray();
        var request = all.Aggregate(RecordRequests.Fetch(), (fetch, index) => fetch.From(_topic, 0, index));
        request.SessionEpoch = 0;
        _context = FetchContext.For(request, Version, _sessions, _limits.IsFollower);
        Assert.Equal(all, Fetch());
    }

    private void Produce(int partition) => Client.Produce(_topic, TestBatch.Of("news"), partition: partition);

    private void Ask(int partition, long offset) =>
        Session.Upsert(new FetchTarget(_topic, Guid.Empty, partition, offset, 1 << 20, -1, -1));

    private int[] Fetch(long nowMs = 0, Action? beforeAnswer = null)
    {
        var reads = new FetchReads();
        Session.Sweep(Broker.Server.Replicas, _limits, nowMs);
        Session.Begin(reads);
        Session.Requests.Newest = new(Broker.Server.Replicas.NowMs, DueMs: long.MaxValue / 2);
        reads.ReadAll(Broker, _limits);
        reads.ReleaseLeases();
        beforeAnswer?.Invoke();
        FetchResponses.Fill(new FetchResponse(), _context, reads, Version);
        return [.. reads.All.ToArray().Select(read => read.Target.PartitionIndex)];
    }

    private int WaitersOf(int partition) => Broker.Server.Replicas.Find(_topic, partition)!.HighWatermarkWaitersCount;

    private sealed class Waiter(Action called) : IOffsetWaiter
    {
        public void OnOffsetReached(Partition p) => called();

        public void OnPartitionFailed(Partition p, ErrorCode error) => called();
    }
}
