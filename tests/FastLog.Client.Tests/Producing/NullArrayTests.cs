using FastLog.Client.Tests.Consuming;
using FastLog.Client.Tests.Fakes;
using FastLog.Records;

namespace FastLog.Client.Tests.Producing;

public class NullArrayTests
{
    [Theory]
    [InlineData(null)]
    [InlineData(0)]
    [InlineData(3)]
    public async Task An_array_is_stored_as_it_is_and_a_null_one_as_null(int? length)
    {
        var bytes = length is null ? null : new byte[length.Value];
        await using var cluster = new FakeCluster();
        cluster.Create("t");
        await using var producer = new Producer(ProducerTests.Options(cluster));
        await using var consumer = new Consumer(ConsumerTests.Options(cluster));
        consumer.Assign(new("t", 0), StartPosition.Earliest);
        await using var records = consumer.RecordsAsync(Wait.Timeout()).GetAsyncEnumerator();

        await producer.ProduceAsync(
            "t", new ProducerRecord { Key = bytes, Value = bytes, Headers = [new RecordHeader(new byte[1], bytes)] });
        var whole = await NextAsync();
        await producer.ProduceAsync("t", new ProducerRecord { Key = whole.Key, Value = whole.Value });
        var copy = await NextAsync();
        Assert.True((await producer.OpenTopicAsync("t", new RecordingHandler())).TryAppend(bytes));
        var appended = await NextAsync();

        Assert.All(
            [whole.Key, whole.Value, whole.Headers[0].Value, copy.Key, copy.Value, appended.Value],
            stored => Assert.Equal(length, stored?.Length));

        async Task<ConsumedRecord> NextAsync()
        {
            Assert.True(await records.MoveNextAsync());
            return records.Current;
        }
    }
}
