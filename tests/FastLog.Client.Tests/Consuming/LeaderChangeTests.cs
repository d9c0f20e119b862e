using FastLog.Client.Tests.Fakes;
using FastLog.Client.Tests.Groups;
using FastLog.Protocol;

namespace FastLog.Client.Tests.Consuming;

/// <summary>A consumer whose leader loses records (KIP-320), or sends it to a follower (KIP-392).</summary>
public sealed class LeaderChangeTests : IAsyncLifetime
{
    private static readonly TopicAndPartition First = new("t", 0);

    private readonly FakeCluster _cluster = new(brokersCount: 2);
    private readonly FakePartition _partition;

    public LeaderChangeTests()
    {
        _partition = _cluster.Create("t")[0];
        ConsumerTests.Fill(_partition, 3, 10);
    }

    private ConsumerOptions Options => ConsumerTests.Options(_cluster);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData(1, OffsetReset.Earliest)]
    [InlineData(1, OffsetReset.Latest)]
    [InlineData(3, OffsetReset.None)]
    public async Task Reading_goes_on_where_the_new_leader_s_records_begin(int batchesKept, OffsetReset reset)
    {
        await using var consumer = await ReadAllAsync(Options with { OffsetReset = reset });

        Elect(batchesKept);

        Assert.Equal(batchesKept * 10, await NextOffsetAsync(consumer));
    }

    [Fact]
    public async Task Without_an_offset_reset_a_truncation_is_an_error()
    {
        await using var consumer = await ReadAllAsync(Options with { OffsetReset = OffsetReset.None });

        Elect(1);

        var failure = await Assert.ThrowsAsync<KafkaException>(() => NextOffsetAsync(consumer));
        Assert.Equal(ErrorCode.OffsetOutOfRange, failure.ErrorCode);
        Assert.Contains("truncated to offset 10", failure.Message, StringComparison.Ordinal);
        consumer.Seek(First, StartPosition.AtOffset(10));
        Assert.Equal(10, await NextOffsetAsync(consumer));
    }

    [Fact]
    public async Task A_committed_offset_is_checked_too()
    {
        var options = GroupConsumerTests.Options(_cluster);
        await using (var before = await ReadAllAsync(options))
        {
            await before.CommitAsync();
        }

        Elect(1);
        await using var consumer = new Consumer(options);
        consumer.AssignAtCommitted(First);

        Assert.Equal(10, await NextOffsetAsync(consumer));
    }

    [Fact]
    public async Task Records_that_are_lost_in_the_reader_s_hands_are_not_committed()
    {
        await using var consumer = new Consumer(Options with { GroupId = "g" });
        consumer.Assign(First, StartPosition.Earliest);
        using (await consumer.ReadAsync(Wait.Timeout()))
        {
            Elect(1);
            await Wait.UntilAsync(() => consumer.Position(First) == 10);
        }

        await consumer.CloseAsync();

        Assert.Equal(10, _cluster.Group("g").Offsets[First].Offset);
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("near", 2)]
    public async Task A_consumer_with_a_rack_reads_from_the_follower_there(string? rack, int sourceId)
    {
        _partition.FollowerId = 2;

        await using var consumer = await ReadAllAsync(Options with { ClientRack = rack });

        Assert.Equal(sourceId, _cluster.LastSourceId);
    }

    [Theory]
    [InlineData(2, ErrorCode.OffsetOutOfRange)]
    [InlineData(2, ErrorCode.NotLeaderOrFollower)]
    [InlineData(9, ErrorCode.None)]
    public async Task The_leader_serves_when_its_follower_does_not(int followerId, ErrorCode error)
    {
        (_partition.FollowerId, _partition.FollowerError) = (followerId, error);

        await using var consumer =
            await ReadAllAsync(Options with { ClientRack = "near", OffsetReset = OffsetReset.None });

        Assert.Equal(1, _cluster.LastSourceId);
    }

    private static async Task<Consumer> ReadAllAsync(ConsumerOptions options)
    {
        var consumer = new Consumer(options);
        consumer.Assign(First, StartPosition.Earliest);
        while (consumer.Position(First) != 30)
        {
            await NextOffsetAsync(consumer);
        }

        return consumer;
    }

    private static async Task<long> NextOffsetAsync(Consumer consumer)
    {
        using var fetched = await consumer.ReadAsync(Wait.Timeout());
        return fetched.ToList()[0].Offset;
    }

    // The new leader is past the old end at once, so that no offset is out of range.
    private void Elect(int batchesKept)
    {
        lock (_cluster.Gate)
        {
            _partition.Elect(batchesKept);
            ConsumerTests.Fill(_partition, 5, 10);
        }
    }
}
