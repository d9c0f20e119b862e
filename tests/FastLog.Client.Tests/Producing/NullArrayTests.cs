using FastLog.Client.Share;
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

    [Fact]
    public void Empty_memory_is_no_tombstone() => Assert.All<RecordBytes?>(
        [
            ReadOnlyMemory<byte>.Empty, Memory<byte>.Empty, ArraySegment<byte>.Empty,
            (ReadOnlyMemory<byte>?)ReadOnlyMemory<byte>.Empty,
        ],
        empty => Assert.All(InEveryType(empty), kept => Assert.Equal(0, kept?.Length)));

    [Fact]
    public void Every_form_of_null_stays_null() => Assert.All<RecordBytes?>(
        [null, (byte[]?)null, default(ArraySegment<byte>), default(ReadOnlyMemory<byte>?), default(RecordBytes)],
        none => Assert.All(InEveryType(none), kept => Assert.False(kept.HasValue)));

    [Theory]
    [InlineData(null, 0)]
    [InlineData(0, null)]
    [InlineData(2, 3)]
    public void A_record_of_a_queue_is_forwarded_as_it_was_stored(int? keyLength, int? valueLength)
    {
        var stored = new RecordView
        {
            Key = new byte[keyLength ?? 0],
            KeyIsNull = keyLength is null,
            Value = new byte[valueLength ?? 0],
            ValueIsNull = valueLength is null,
        };
        var job = new ShareRecord(new(new(), Generation: 0, new(Guid.Empty, "jobs", 0), 30_000), 1, stored);

        var copy = new ProducerRecord { Key = job.Key, Value = job.Value };
        ReadOnlyMemory<byte>? memory = job.Value;

        Assert.Equal((keyLength, valueLength, valueLength), (copy.Key?.Length, copy.Value?.Length, memory?.Length));
        Assert.Equal((keyLength is null, valueLength ?? 0), (job.Key.IsNull, job.Value.Span.Length));
    }

    private static ReadOnlyMemory<byte>?[] InEveryType(RecordBytes? bytes)
    {
        var given = new ProducerRecord { Key = bytes, Value = bytes };
        var read = ConsumedRecord.From("t", 0, TimestampType.CreateTime, default) with { Key = bytes, Value = bytes };
        var header = new ConsumedHeader("h", bytes);
        RecordBytes?[] kept =
            [given.Key, given.Value, read.Key, read.Value, header.Value, (header with { Value = bytes }).Value];
        Assert.DoesNotContain(kept, one => one is { IsNull: true });
        return [.. kept, new RecordHeaders([header]).LastValue("h")];
    }
}
