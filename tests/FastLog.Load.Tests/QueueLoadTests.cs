using FastLog.Load.Loads;
using FastLog.Load.Queues;
using FastLog.Load.Tests.Groups;

namespace FastLog.Load.Tests;

public sealed class QueueLoadTests
{
    [Theory]
    [InlineData(true, 1)]
    [InlineData(true, 50)]
    [InlineData(false, 50)]
    [Trait("Speed", "Slow")]
    public async Task Workers_acknowledge_every_record_in_batches_of_the_given_size(bool isShared, int batchRecordsMax)
    {
        await using var loaded = await LoadedBroker.StartAsync();
        var (target, settings) = (loaded.Target(partitionsCount: 2), new QueueSettings(3, batchRecordsMax, 20));
        await using TopicBroker broker =
            isShared ? new ShareGroupBroker(target, settings) : new ConsumerGroupBroker(target, settings);

        var result = await new QueueLoad(target, broker, settings, new() { RecordsCount = 300, WarmupRecordsCount = 9 })
            .RunAsync(CancellationToken.None);

        Assert.Equal((300, 6_000), (result.RecordsCount, result.BytesCount));
        Assert.InRange(result.Consumed!.BatchesCount, 300 / batchRecordsMax, 300);
    }

    [Theory]
    [InlineData(10, "twice")]
    [InlineData(9, "did not expect")]
    [InlineData(12, "did not expect")]
    public void A_record_that_should_not_come_fails_the_load(long number, string reason)
    {
        var tally = new QueueTally(new QueueSettings(1, 1, 8), firstNumber: 10, count: 2, CancellationToken.None);
        tally.OnDelivered(BitConverter.GetBytes(10L));

        var failure = Assert.Throws<LoadFailedException>(() => tally.OnDelivered(BitConverter.GetBytes(number)));

        Assert.Contains(reason, failure.Message, StringComparison.Ordinal);
    }
}
