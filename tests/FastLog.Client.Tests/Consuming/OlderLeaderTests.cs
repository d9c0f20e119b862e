using FastLog.Client.Tests.Fakes;
using FastLog.Client.Tests.Groups;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Client.Tests.Consuming;

/// <summary>A group has committed offset 20 in leader epoch 5, and the metadata name a leader of epoch 0.</summary>
public sealed class OlderLeaderTests : IAsyncDisposable
{
    private static readonly TopicAndPartition First = new("t", 0);

    private readonly FakeCluster _cluster = new(brokersCount: 2);
    private readonly RecordingLogger _log = new();
    private readonly FakePartition _partition;

    public OlderLeaderTests()
    {
        _partition = _cluster.Create("t")[0];
        _partition.FollowerId = 2;
        ConsumerTests.Fill(_partition, 1, 10);
        _cluster.Group("g").Offsets[First] = new OffsetAndMetadata(20, 5);
    }

    private ConsumerOptions Options => GroupConsumerTests.Options(_cluster) with { Logger = _log };

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Nothing_is_asked_of_it_while_a_replica_is_out_of_reach()
    {
        _partition.FollowerId = 9;
        await using var consumer = Start(Options);

        await Wait.UntilAsync(() => _cluster.Count(ApiKey.Metadata) > 5);
        Assert.Equal(0, _cluster.Count(ApiKey.Fetch) + _cluster.Count(ApiKey.OffsetForLeaderEpoch));
        Elect();

        Assert.Equal(20, await NextOffsetAsync(consumer));
    }

    [Fact]
    public async Task Another_replica_names_its_successor()
    {
        Elect();
        _cluster.Brokers[0].ChangeMetadata = answer =>
            (answer.Topics[0].Partitions[0].LeaderId, answer.Topics[0].Partitions[0].LeaderEpoch) = (1, 0);

        await using var consumer = Start(Options with { BootstrapServers = $"{_cluster.Brokers[0].EndPoint}" });

        Assert.Equal(20, await NextOffsetAsync(consumer));
        Assert.Equal(2, _cluster.LastSourceId);
    }

    [Fact]
    public async Task When_all_replicas_confirm_it_the_undefined_epoch_resets_the_position()
    {
        ConsumerTests.Fill(_partition, 2, 10);
        await using var consumer = Start(Options);

        Assert.Equal(0, await NextOffsetAsync(consumer));
        Assert.Contains(_log.Of(LogLevel.Warning), line => line.Contains("does not know leader epoch 5"));
    }

    [Fact]
    public async Task Without_an_offset_reset_an_undefined_epoch_is_an_error_until_a_seek()
    {
        ConsumerTests.Fill(_partition, 2, 10);
        await using var consumer = Start(Options with { OffsetReset = OffsetReset.None });

        var failure = await Assert.ThrowsAsync<KafkaException>(() => NextOffsetAsync(consumer));
        Assert.Contains("may have been truncated before offset 20", failure.Message, StringComparison.Ordinal);
        Assert.Equal(new OffsetAndMetadata(20), consumer.FailedPartitions()[First]);
        consumer.Seek(First, StartPosition.AtOffset(20));

        Assert.Equal(20, await NextOffsetAsync(consumer));
    }

    [Fact]
    public async Task A_broker_that_consumers_cannot_ask_for_epochs_keeps_the_position()
    {
        _cluster.VersionMax[ApiKey.OffsetForLeaderEpoch] = 2;
        Elect();
        _partition.LeaderEpoch++;

        await using var consumer = Start(Options);

        Assert.Equal(20, await NextOffsetAsync(consumer));
    }

    private static Consumer Start(ConsumerOptions options)
    {
        var consumer = new Consumer(options);
        consumer.AssignAtCommitted(First);
        return consumer;
    }

    private static async Task<long> NextOffsetAsync(Consumer consumer)
    {
        using var fetched = await consumer.ReadAsync(Wait.Timeout());
        return fetched.ToList()[0].Offset;
    }

    private void Elect()
    {
        lock (_cluster.Gate)
        {
            (_partition.LeaderId, _partition.FollowerId, _partition.LeaderEpoch) = (2, 1, 5);
            ConsumerTests.Fill(_partition, 2, 10);
        }
    }
}
