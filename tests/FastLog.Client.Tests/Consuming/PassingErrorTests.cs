using FastLog.Client.Consuming;
using FastLog.Client.Share;
using FastLog.Client.Tests.Fakes;
using FastLog.Client.Tests.Groups;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Client.Tests.Consuming;

/// <summary>Consumers go on by themselves when the cause of an error is gone.</summary>
public sealed class PassingErrorTests : IAsyncDisposable
{
    private static readonly TopicAndPartition First = new("t", 0);

    private readonly FakeCluster _cluster = new();
    private readonly RecordingLogger _log = new();
    private readonly FakePartition _partition;

    public PassingErrorTests()
    {
        _partition = _cluster.Create("t")[0];
        ConsumerTests.Fill(_partition, 1, 1);
    }

    private ConsumerOptions Options => GroupConsumerTests.Options(_cluster) with { Logger = _log };

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData(ErrorCode.TopicAuthorizationFailed)]
    [InlineData(ErrorCode.CorruptMessage)]
    [InlineData(ErrorCode.InvalidRequest)]
    public async Task A_refused_fetch_is_thrown_and_tried_again(ErrorCode error)
    {
        _partition.FetchError = error;
        await using var consumer = new Consumer(Options);
        consumer.Assign(First, StartPosition.Earliest);

        await RefusedAsync(consumer, error);
        _partition.FetchError = ErrorCode.None;

        await ReadsAgainAsync(consumer);
    }

    [Fact]
    public async Task An_unknown_error_of_a_fetch_is_only_logged()
    {
        _partition.FetchError = ErrorCode.UnknownServerError;
        await using var consumer = new Consumer(Options);
        consumer.Assign(First, StartPosition.Earliest);

        await Wait.UntilAsync(() => _cluster.Count(ApiKey.Fetch) > 2);
        _partition.FetchError = ErrorCode.None;

        Assert.Equal(0, await NextOffsetAsync(consumer));
        Assert.Contains(_log.Of(LogLevel.Warning), line => line.Contains("t-0: trying"));
    }

    [Fact]
    public async Task A_topic_that_the_metadata_refuse_is_read_once_they_describe_it()
    {
        _cluster.ChangeMetadata = answer => answer.Topics[0].ErrorCode = ErrorCode.TopicAuthorizationFailed;
        await using var consumer = new Consumer(Options);
        consumer.Assign(First, StartPosition.Earliest);

        await RefusedAsync(consumer, ErrorCode.TopicAuthorizationFailed);
        _cluster.ChangeMetadata = null;

        await ReadsAgainAsync(consumer);
    }

    [Fact]
    public async Task A_refused_start_offset_is_asked_for_again()
    {
        _partition.ListOffsetsError = ErrorCode.TopicAuthorizationFailed;
        await using var consumer = new Consumer(Options);
        consumer.Assign(First, StartPosition.Earliest);

        await RefusedAsync(consumer, ErrorCode.TopicAuthorizationFailed);
        _partition.ListOffsetsError = ErrorCode.None;

        await ReadsAgainAsync(consumer);
    }

    [Theory]
    [InlineData(GroupProtocol.Consumer, ApiKey.ConsumerGroupHeartbeat, ErrorCode.TopicAuthorizationFailed)]
    [InlineData(GroupProtocol.Consumer, ApiKey.FindCoordinator, ErrorCode.GroupAuthorizationFailed)]
    [InlineData(GroupProtocol.Classic, ApiKey.JoinGroup, ErrorCode.GroupMaxSizeReached)]
    [InlineData(GroupProtocol.Classic, ApiKey.SyncGroup, ErrorCode.UnknownServerError)]
    [InlineData(GroupProtocol.Classic, ApiKey.OffsetFetch, ErrorCode.TopicAuthorizationFailed)]
    public async Task A_member_throws_a_refusal_and_reads_on(GroupProtocol protocol, ApiKey api, ErrorCode error)
    {
        _cluster.Group("g").Fail(api, error);
        await using var consumer = new Consumer(Options with { GroupProtocol = protocol });
        consumer.Subscribe(["t"]);

        await RefusedAsync(consumer, error);

        Assert.Equal(0, await NextOffsetAsync(consumer));
    }

    [Theory]
    [InlineData(GroupProtocol.Consumer, ApiKey.ConsumerGroupHeartbeat, ErrorCode.TopicAuthorizationFailed, true)]
    [InlineData(GroupProtocol.Classic, ApiKey.Heartbeat, ErrorCode.GroupAuthorizationFailed, true)]
    [InlineData(GroupProtocol.Classic, ApiKey.Heartbeat, ErrorCode.UnknownServerError, false)]
    public async Task A_member_keeps_its_partitions_through_a_failed_heartbeat(
        GroupProtocol protocol, ApiKey api, ErrorCode error, bool isThrown)
    {
        await using var consumer = new Consumer(Options with { GroupProtocol = protocol });
        consumer.Subscribe(["t"]);
        await NextOffsetAsync(consumer);
        var member = consumer.Member;
        int heartbeatsCount;
        lock (_cluster.Gate)
        {
            _cluster.Group("g").Fail(api, error);
            heartbeatsCount = _cluster.Count(api);
        }

        await Wait.UntilAsync(() => _cluster.Count(api) > heartbeatsCount + 1);
        if (isThrown)
        {
            await RefusedAsync(consumer, error);
        }

        lock (_cluster.Gate)
        {
            ConsumerTests.Fill(_partition, 1, 1);
        }

        Assert.Equal(1, await NextOffsetAsync(consumer));
        Assert.Equal(member, consumer.Member);
    }

    [Fact]
    public void Refusals_take_turns_with_records_and_end_with_a_seek()
    {
        var refusals = new ReadRefusals();
        var error = new KafkaException(ErrorCode.TopicAuthorizationFailed);
        var partition = new AssignedPartition(First, null) { Wanted = StartPosition.Earliest };
        refusals.Add(error, partition);
        Assert.Same(error, refusals.Take(hasWork: true));

        refusals.Add(error, partition);
        Assert.Null(refusals.Take(hasWork: true));
        refusals.OnRead();
        Assert.Same(error, refusals.Take(hasWork: true));

        refusals.Add(error, partition);
        partition.SeekTo(StartPosition.Latest);
        Assert.Null(refusals.Take(hasWork: false));
    }

    [Fact]
    public async Task A_share_consumer_throws_a_refused_heartbeat_and_goes_on()
    {
        _partition.FetchError = ErrorCode.UnknownServerError;
        _cluster.Group("g").Fail(ApiKey.ShareGroupHeartbeat, ErrorCode.TopicAuthorizationFailed);
        await using var consumer = NewShareConsumer();

        var refusal = await Assert.ThrowsAsync<KafkaException>(() => consumer.PollAsync(Wait.Limit));
        var poll = consumer.PollAsync(Wait.Limit);
        await Wait.UntilAsync(() => _cluster.Count(ApiKey.ShareFetch) > 2);
        _partition.FetchError = ErrorCode.None;

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, refusal.ErrorCode);
        Assert.Single(await poll);
    }

    [Fact]
    public async Task A_share_consumer_joins_again_when_its_group_was_deleted()
    {
        _cluster.Group("g").Fail(ApiKey.ShareGroupHeartbeat, ErrorCode.None, ErrorCode.GroupIdNotFound);
        await using var consumer = NewShareConsumer();
        Assert.Single(await consumer.PollAsync(Wait.Limit)).Acknowledge();

        await Wait.UntilAsync(() => _cluster.Count(ApiKey.ShareGroupHeartbeat) > 2);

        Assert.Single(await consumer.PollAsync(Wait.Limit));
    }

    [Fact]
    public async Task A_share_consumer_fails_when_its_group_has_another_type()
    {
        _cluster.Group("g").Fail(ApiKey.ShareGroupHeartbeat, ErrorCode.GroupIdNotFound);
        await using var consumer = NewShareConsumer();

        var refusal = await Assert.ThrowsAsync<KafkaException>(() => consumer.PollAsync(Wait.Limit));

        Assert.Equal(ErrorCode.GroupIdNotFound, refusal.ErrorCode);
    }

    [Theory]
    [InlineData(ErrorCode.RequestTimedOut, 2, true)]
    [InlineData(ErrorCode.NotLeaderOrFollower, 1, false)]
    public async Task An_acknowledgement_is_sent_again_while_its_leader_may_take_it(
        ErrorCode error, int requestsCount, bool isTaken)
    {
        _cluster.Group("g").Fail(ApiKey.ShareAcknowledge, error);
        await using var consumer = NewShareConsumer();
        Assert.Single(await consumer.PollAsync(Wait.Limit)).Acknowledge();

        var failure = await Record.ExceptionAsync(() => consumer.CommitAsync(Wait.Timeout()));

        Assert.Equal((requestsCount, isTaken), (_cluster.Count(ApiKey.ShareAcknowledge), failure is null));
    }

    private static async Task RefusedAsync(Consumer consumer, ErrorCode error) =>
        Assert.Equal(error, (await Assert.ThrowsAsync<KafkaException>(() => NextOffsetAsync(consumer))).ErrorCode);

    // An attempt may have been refused before the cause went away.
    private static Task ReadsAgainAsync(Consumer consumer) => Wait.UntilAsync(async () =>
        await Record.ExceptionAsync(async () => Assert.Equal(0, await NextOffsetAsync(consumer))) is null);

    private static async Task<long> NextOffsetAsync(Consumer consumer)
    {
        using var fetched = await consumer.ReadAsync(Wait.Timeout());
        return fetched.ToList()[0].Offset;
    }

    private ShareConsumer NewShareConsumer() => new(
        new() { GroupId = "g", BootstrapServers = _cluster.BootstrapServers, RetryBackoffMs = 1 }, ["t"]);
}
