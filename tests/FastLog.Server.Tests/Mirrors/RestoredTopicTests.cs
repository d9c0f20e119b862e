using FastLog.Client;
using FastLog.Operations.Usage;

namespace FastLog.Server.Tests.Mirrors;

/// <summary>A restored topic is the same topic to its mirrors, its consumers and the reports of its use.</summary>
[Trait("Speed", "Slow")]
public sealed class RestoredTopicTests : TwoSites
{
    [Fact]
    public async Task A_mirror_goes_on_when_its_source_returns_after_another_topic_and_another_name()
    {
        await StartMirroringAsync();
        var deleted = await DeleteAsync(Source);
        await Source.WriteAsync(1);
        await Here.UntilProblemAsync("created again");
        await DeleteAsync(Source);

        await Source.Admin.UndeleteTopicAsync(deleted, "aside");
        await Source.Admin.UndeleteTopicAsync(await DeleteAsync(Source, "aside"), "t");
        await Source.WriteAsync(2);
        await Source.CommitAsync(4);

        await Here.UntilCopiedAsync(5);
        await Here.UntilCommittedAsync(4);
    }

    [Fact]
    public async Task A_failover_is_reversed_although_both_topics_were_restored_since()
    {
        await StartMirroringAsync();
        await Here.FailOverAsync();
        await Here.WriteAsync(1);
        await Here.Admin.UndeleteTopicAsync(await DeleteAsync(Here));
        await Source.Admin.UndeleteTopicAsync(await DeleteAsync(Source));
        await Here.WriteAsync(1);
        await Source.WriteAsync(2);

        var plan = await Source.MirrorAsync(Here, reverses: true);

        Assert.Empty(plan.Warnings);
        await Source.UntilCopiedAsync(6);
        await AssertEqualAsync(Source.LinkTo(Here), 5);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("g")]
    public async Task A_consumer_keeps_its_position(string? groupId)
    {
        await StartAsync();
        await using var consumer = new Consumer(new() { BootstrapServers = Source.Address, GroupId = groupId });
        consumer.Assign(Site.T0, StartPosition.Earliest);
        await using var records = consumer.RecordsAsync(Wait.Timeout()).GetAsyncEnumerator();
        Assert.Equal([0, 1, 2], await ReadAsync(records, 3));

        await Source.Admin.UndeleteTopicAsync(await DeleteAsync(Source));
        await Source.WriteAsync(1);

        Assert.Equal([3], await ReadAsync(records, 1));
    }

    [Fact]
    public async Task A_consumer_that_has_read_another_topic_meanwhile_returns_to_the_offset_of_its_group()
    {
        await StartAsync();
        await Source.CommitAsync(2);
        var deleted = await DeleteAsync(Source);
        await Source.WriteAsync(1);
        await using var consumer = new Consumer(new() { BootstrapServers = Source.Address, GroupId = "g" });
        consumer.Assign(Site.T0, StartPosition.Earliest);
        await using var records = consumer.RecordsAsync(Wait.Timeout()).GetAsyncEnumerator();
        Assert.Equal([0], await ReadAsync(records, 1));

        await DeleteAsync(Source);
        await Source.Admin.UndeleteTopicAsync(deleted);

        Assert.Equal([2], await ReadAsync(records, 1));
    }

    [Fact]
    public async Task A_producer_goes_on_and_does_not_warn_of_a_new_topic()
    {
        await StartAsync();
        var log = new RecordingLogger();
        await using var producer = new Producer(
            new() { BootstrapServers = Source.Address, AllowAutoCreateTopics = false, Logger = log });
        var record = new ProducerRecord { Partition = 0, Value = "v"u8.ToArray() };
        Assert.Equal(3, (await producer.ProduceAsync("t", record)).Offset);

        var deleted = await DeleteAsync(Source);
        var retried = producer.ProduceAsync("t", record, Wait.Timeout());
        await Wait.UntilAsync(() => producer.LongestRetry is not null);
        await Source.Admin.UndeleteTopicAsync(deleted);

        Assert.Equal(4, (await retried).Offset);
        Assert.Equal(5, (await producer.ProduceAsync("t", record)).Offset);
        Assert.DoesNotContain(log.Lines, line => line.Contains("recreated", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_topic_does_not_look_unused()
    {
        await StartAsync();

        await Source.Admin.UndeleteTopicAsync(await DeleteAsync(Source), "back");

        Assert.Contains(
            await TopicUsers.DescribeAsync(Source.Admin, "back", Wait.Timeout()),
            line => line.Contains("last written at", StringComparison.Ordinal));
    }

    private static async Task<DeletedTopic> DeleteAsync(Site site, string topic = "t")
    {
        var id = (await site.Admin.DescribeTopicAsync(topic)).Id;
        await site.Admin.DeleteTopicAsync(topic);
        DeletedTopic? deleted = null;
        await Wait.UntilAsync(async () =>
            (deleted = (await site.Admin.ListDeletedTopicsAsync()).FirstOrDefault(one => one.Id == id)) is not null);
        return deleted!;
    }

    private static async Task<List<long>> ReadAsync(IAsyncEnumerator<ConsumedRecord> records, int count)
    {
        List<long> offsets = [];
        while (offsets.Count < count && await records.MoveNextAsync())
        {
            offsets.Add(records.Current.Offset);
        }

        return offsets;
    }
}
