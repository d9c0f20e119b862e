using FastLog.Client.Tests.Fakes;
using FastLog.Protocol;

namespace FastLog.Client.Tests.Connections;

/// <summary>Which requests the admin client sends again.</summary>
public sealed class AdminRetryTests : IAsyncDisposable
{
    private static readonly TopicAndPartition First = new("t", 0);

    private readonly FakeCluster _cluster = new();
    private readonly AdminClient _admin;
    private readonly FakePartition _partition;

    public AdminRetryTests()
    {
        _partition = _cluster.Create("t")[0];
        _admin = new(new() { BootstrapServers = _cluster.BootstrapServers, RetryBackoffMs = 1 });
    }

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(ApiKey.Metadata)]
    [InlineData(ApiKey.DescribeConfigs)]
    [InlineData(ApiKey.ListOffsets)]
    public async Task A_question_without_a_response_is_asked_again(ApiKey api)
    {
        LoseFirst(api);

        Assert.Single(await _admin.ListTopicsAsync());
        Assert.NotEmpty(await _admin.DescribeConfigsAsync(ConfigResourceType.Topic, "t"));
        Assert.Single(await ListOffsetsAsync());
    }

    [Fact]
    public async Task A_change_without_a_response_is_not_sent_again()
    {
        LoseFirst(ApiKey.DeleteTopics);

        await FailsAsync(_admin.DeleteTopicAsync("t"), ErrorCode.NetworkException);

        Assert.NotNull(_cluster.Topic("t"));
    }

    [Fact]
    public Task A_question_for_one_broker_fails_at_once()
    {
        LoseFirst(ApiKey.DescribeConfigs);
        return FailsAsync(_admin.DescribeConfigsAsync(ConfigResourceType.Broker, "1"), ErrorCode.NetworkException);
    }

    [Fact]
    public async Task A_cluster_that_cannot_be_reached_is_tried_once()
    {
        // Each attempt ends with the oldest version of ApiVersions.
        var attemptsCount = 0;
        _cluster.Closes = header =>
        {
            attemptsCount += header.ApiVersion == 0 ? 1 : 0;
            return true;
        };

        await FailsAsync(_admin.ListTopicsAsync(), ErrorCode.NetworkException);

        Assert.Equal(1, attemptsCount);
    }

    [Fact]
    public async Task Offsets_are_altered_once_the_coordinator_is_found_and_the_group_has_rebalanced()
    {
        LoseFirst(ApiKey.FindCoordinator);
        _cluster.Group("g").Fail(ApiKey.OffsetCommit, ErrorCode.RebalanceInProgress);

        await _admin.AlterGroupOffsetsAsync("g", new Dictionary<TopicAndPartition, OffsetAndMetadata>
        {
            [First] = new(7),
        });

        Assert.Equal(7, _cluster.Group("g").Offsets[First].Offset);
    }

    [Theory]
    [InlineData(ErrorCode.UnknownTopicOrPartition)]
    [InlineData(ErrorCode.RequestTimedOut)]
    public async Task A_leader_that_is_not_ready_is_asked_until_its_topic_is_gone(ErrorCode error)
    {
        _partition.ListOffsetsError = error;

        var listing = ListOffsetsAsync();
        await Wait.UntilAsync(() => _cluster.Count(ApiKey.ListOffsets) > 1);
        _cluster.Delete("t");

        await FailsAsync(listing, ErrorCode.UnknownTopicOrPartition);
    }

    private static async Task FailsAsync(Task call, ErrorCode error) =>
        Assert.Equal(error, (await Assert.ThrowsAsync<KafkaException>(() => call)).ErrorCode);

    private Task<IReadOnlyDictionary<TopicAndPartition, FoundOffset>> ListOffsetsAsync() =>
        _admin.ListOffsetsAsync([new(First, StartPosition.Latest)]);

    private void LoseFirst(ApiKey api)
    {
        var count = 0;
        _cluster.Closes = header => header.ApiKey == (short)api && ++count == 1;
    }
}
