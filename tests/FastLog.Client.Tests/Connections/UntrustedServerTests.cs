using FastLog.Client.Tests.Fakes;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Connecting;

namespace FastLog.Client.Tests.Connections;

public sealed class UntrustedServerTests
{
    [Theory]
    [InlineData(0, 0)]
    [InlineData(2, 0)]
    [InlineData(3, 2)]
    public async Task A_server_that_closes_the_connection_on_a_new_ApiVersions_is_asked_in_an_old_one(
        short versionMax, short featureLevel)
    {
        await using FakeCluster cluster = new();
        cluster.VersionMax[ApiKey.ApiVersions] = versionMax;
        cluster.Closes = header => header.ApiKey == (short)ApiKey.ApiVersions && header.ApiVersion > versionMax;
        using BlockPool pool = new();

        await using var connection = await BrokerConnection.OpenAsync(
            new("127.0.0.1", cluster.Brokers[0].EndPoint.Port), new(), pool, false, Wait.Timeout());

        Assert.Single((await connection.RequestAsync(new MetadataRequest(), Wait.Timeout())).Brokers);
        Assert.Equal(featureLevel, connection.FeatureLevel("transaction.version"));
    }

    [Fact]
    public async Task A_server_that_closes_every_connection_is_tried_twice()
    {
        await using FakeCluster cluster = new();
        List<short> versions = [];
        cluster.Closes = header =>
        {
            versions.Add(header.ApiVersion);
            return true;
        };
        using BlockPool pool = new();

        await Assert.ThrowsAsync<KafkaException>(() => BrokerConnection.OpenAsync(
            new("127.0.0.1", cluster.Brokers[0].EndPoint.Port), new(), pool, false, Wait.Timeout()));

        Assert.Equal<short>([4, 0], versions);
    }

    [Theory]
    [InlineData(2_000, 0, "more entries")]
    [InlineData(10, 10_000, "more text")]
    [InlineData(100, 10_000, "bytes long")]
    public async Task An_answer_that_does_not_fit_the_heap_is_refused(int topicsCount, int nameLength, string reason)
    {
        await using FakeCluster cluster = new();
        var topic = new MetadataResponse.MetadataResponseTopic { Name = new('t', nameLength) };
        cluster.ChangeMetadata = answer => answer.Topics.AddRange(Enumerable.Repeat(topic, topicsCount));
        using BlockPool pool = new();
        await using var connection = await NodeConnection.OpenAsync(
            new("127.0.0.1", cluster.Brokers[0].EndPoint.Port),
            new() { Limits = AnswerLimits.ForHeap(1 << 20) },
            pool,
            Wait.Timeout());

        var failure = await Assert.ThrowsAsync<RequestFailedException>(
            () => connection.RequestAsync(new MetadataRequest(), Wait.Timeout()));

        Assert.Contains(reason, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(900, 3, true)]
    [InlineData(1, 10_000, false)]
    public async Task Replicas_count_far_less_than_partitions(int partitionsCount, int replicasCount, bool fits)
    {
        await using FakeCluster cluster = new();
        var topic = new MetadataResponse.MetadataResponseTopic { Name = "t" };
        for (var index = 0; index < partitionsCount; index++)
        {
            var partition = topic.Partitions.Add();
            partition.ReplicaNodes.AddRange(Enumerable.Range(0, replicasCount));
            partition.IsrNodes.AddRange(Enumerable.Range(0, replicasCount));
        }

        cluster.ChangeMetadata = answer => answer.Topics.Add(topic);
        using BlockPool pool = new();
        await using var connection = await NodeConnection.OpenAsync(
            new("127.0.0.1", cluster.Brokers[0].EndPoint.Port),
            new() { Limits = AnswerLimits.ForHeap(1 << 20) },
            pool,
            Wait.Timeout());

        var failure = await Xunit.Record.ExceptionAsync(
            () => connection.RequestAsync(new MetadataRequest(), Wait.Timeout()));

        Assert.Equal(fits ? null : true, failure?.Message.Contains("more entries", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Brokers_and_topics_that_are_listed_twice_count_once()
    {
        await using FakeCluster cluster = new();
        cluster.Create("t");
        cluster.ChangeMetadata = answer =>
        {
            answer.Topics.Add(new() { Name = "gone", ErrorCode = ErrorCode.UnknownTopicOrPartition });
            answer.Topics.AddRange(answer.Topics.ToList());
            answer.Brokers.AddRange(answer.Brokers.ToList());
        };
        await using AdminClient admin = new(new() { BootstrapServers = cluster.BootstrapServers });

        Assert.Equal("t", Assert.Single(await admin.ListTopicsAsync()).Name);
    }

    [Fact]
    public async Task An_address_that_cannot_exist_is_a_broker_that_cannot_be_reached()
    {
        using BlockPool pool = new();

        var failure = await Assert.ThrowsAsync<KafkaException>(
            () => BrokerConnection.OpenAsync(new("127.0.0.1", -1), new(), pool, false, Wait.Timeout()));

        Assert.Equal(ErrorCode.NetworkException, failure.ErrorCode);
    }
}
