using System.Buffers;
using FastLog.Client.Consuming;
using FastLog.Client.Tests.Consuming;
using FastLog.Client.Tests.Fakes;

namespace FastLog.Client.Tests.Groups;

/// <summary>Commits within one fetch that has epoch 0 before offset 10, and epoch 1 from there to 30.</summary>
public sealed class CommittedEpochTests : IAsyncLifetime
{
    private static readonly TopicAndPartition First = new("t", 0);

    private readonly FakeCluster _cluster = new();
    private readonly FakePartition _partition;

    public CommittedEpochTests()
    {
        _partition = _cluster.Create("t")[0];
        ConsumerTests.Fill(_partition, 1, 10);
        _partition.Elect(1);
        ConsumerTests.Fill(_partition, 2, 10);
    }

    private ConsumerOptions Options => ConsumerTests.Options(_cluster) with { GroupId = "g" };

    private OffsetAndMetadata Committed
    {
        get
        {
            lock (_cluster.Gate)
            {
                return _cluster.Group("g").Offsets[First];
            }
        }
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData(0, -1)]
    [InlineData(5, 0)]
    [InlineData(10, 0)]
    [InlineData(11, 1)]
    [InlineData(30, 1)]
    public async Task A_commit_has_the_epoch_of_the_last_record_taken(long offset, int epoch)
    {
        await using var consumer = new Consumer(Options with { EnableAutoCommit = false });
        using (await TakeAsync(consumer, offset))
        {
            await consumer.CommitAsync();
            Assert.Equal(new OffsetAndMetadata(offset, epoch), Committed);
        }

        await consumer.CommitAsync();
        Assert.Equal(new OffsetAndMetadata(offset, epoch), Committed);
    }

    [Theory]
    [InlineData(DeliverySemantics.AtLeastOnce)]
    [InlineData(DeliverySemantics.AtMostOnce)]
    public async Task Closing_commits_the_epoch_of_the_last_record_taken(DeliverySemantics delivery)
    {
        await using var consumer = new Consumer(Options with { Delivery = delivery });
        (await TakeAsync(consumer, 5)).Dispose();

        await consumer.CloseAsync();

        Assert.Equal(new OffsetAndMetadata(5, 0), Committed);
    }

    [Fact]
    public async Task A_commit_between_two_records_has_the_epoch_of_the_first()
    {
        await using var consumer = new Consumer(Options);
        using var fetched = await TakeAsync(consumer, 10);
        Assert.True(consumer.TryReadOn(fetched));

        await consumer.CommitQuietlyAsync(Options.ApiTimeoutMs, Wait.Timeout());

        Assert.Equal(new OffsetAndMetadata(10, 0), Committed);
    }

    [Fact]
    public async Task Unfinished_work_holds_back_the_epoch_with_the_offset()
    {
        await using var consumer = new Consumer(Options);
        using (await TakeAsync(consumer, 30))
        {
            consumer.OnBacklog(First, unfinishedOffset: 5, isFull: false);
        }

        await consumer.CloseAsync();

        Assert.Equal(new OffsetAndMetadata(5, 0), Committed);
    }

    [Fact]
    public void A_position_after_compacted_records_is_not_past_the_end_of_its_epoch()
    {
        byte[] batches = [.. _partition.Read(0, bytesMax: 1).Span, .. _partition.Read(20, bytesMax: 1).Span];
        var epochs = new DeliveredEpochs();

        epochs.Add(0, new ReadOnlySequence<byte>(batches), lastEpoch: 1);

        Assert.Equal(0, epochs.Before(10));
        Assert.Equal(1, epochs.Before(20));
    }

    [Fact]
    public void The_oldest_epoch_is_forgotten_at_the_bound()
    {
        var epochs = new DeliveredEpochs();
        for (var i = 0; i <= DeliveredEpochs.EpochsCountMax; i++)
        {
            epochs.Assign(i, i);
        }

        Assert.Equal(-1, epochs.Before(1));
        Assert.Equal(1, epochs.Before(2));
    }

    private static async Task<FetchedRecords> TakeAsync(Consumer consumer, long untilOffset)
    {
        consumer.Assign(First, StartPosition.AtOffset(0));
        var fetched = await consumer.ReadAsync(Wait.Timeout());
        Assert.Equal(30, fetched.NextOffset);
        fetched.TakeUntil(untilOffset);
        return fetched;
    }
}
