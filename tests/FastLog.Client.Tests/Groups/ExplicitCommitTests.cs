using FastLog.Client.Tests.Consuming;
using FastLog.Client.Tests.Fakes;

namespace FastLog.Client.Tests.Groups;

/// <summary>What automatic commits make of an offset that the application has committed itself.</summary>
public class ExplicitCommitTests
{
    private static readonly TopicAndPartition First = new("t", 0);

    [Theory]
    [InlineData(DeliverySemantics.AtLeastOnce, 50, null, 50)]
    [InlineData(DeliverySemantics.AtMostOnce, 50, null, 50)]
    [InlineData(DeliverySemantics.AtLeastOnce, 15, null, 20)]
    [InlineData(DeliverySemantics.AtLeastOnce, 50, 5, 5)]
    [InlineData(DeliverySemantics.AtMostOnce, 50, 5, 5)]
    public async Task They_go_beyond_it_and_fall_behind_it_only_after_a_seek(
        DeliverySemantics delivery, long committed, int? seek, long expected)
    {
        await using var cluster = new FakeCluster();
        ConsumerTests.Fill(cluster.Create("t")[0], 10, 10);
        await using var consumer = new Consumer(
            GroupConsumerTests.Options(cluster) with { Delivery = delivery, MaxPartitionFetchBytes = 1 });
        consumer.AssignAtCommitted(First);
        (await consumer.ReadAsync(Wait.Timeout())).Dispose();

        await consumer.CommitAsync(new Dictionary<TopicAndPartition, OffsetAndMetadata> { [First] = new(committed) });
        (await consumer.ReadAsync(Wait.Timeout())).Dispose();
        if (seek is { } offset)
        {
            consumer.Seek(First, StartPosition.AtOffset(offset));
        }

        await consumer.CloseAsync();

        Assert.Equal(expected, cluster.Group("g").Offsets[First].Offset);
    }
}
