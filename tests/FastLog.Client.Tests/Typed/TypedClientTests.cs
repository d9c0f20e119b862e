using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using FastLog.Client.Serialization;
using FastLog.Client.Telemetry;
using FastLog.Client.Tests.Allocation;
using FastLog.Client.Tests.Consuming;
using FastLog.Client.Tests.Fakes;
using FastLog.Client.Tests.Groups;
using FastLog.Protocol;

namespace FastLog.Client.Tests.Typed;

/// <summary>Alone, because a listener makes every producer of the process write trace headers.</summary>
[Collection(AloneCollection.Name)]
public sealed class TypedClientTests : IAsyncLifetime
{
    private readonly FakeCluster _cluster = new();
    private readonly FakePartition _partition;

    public TypedClientTests() => _partition = _cluster.Create("t")[0];

    private ProducerOptions Options => new() { BootstrapServers = _cluster.BootstrapServers };

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Null_and_empty_stay_apart_and_numbers_are_big_endian()
    {
        await using var producer = new Producer<string, int?>(Options, Serdes.Utf8, Serdes.Int32.OrNull());
        await producer.ProduceAsync("t", new(null, 258) { Headers = new() { { "a", "ü" }, { "b", (byte[]?)null } } });
        await producer.ProduceAsync("t", "", null);
        await using var consumer = Join(Serdes.Int32.OrNull());

        var first = await consumer.ConsumeAsync(Wait.Timeout());
        var second = await consumer.ConsumeAsync(Wait.Timeout());

        Assert.Equal((null, 258, "", null), (first.Key, first.Value, second.Key, second.Value));
        Assert.Equal([0, 0, 1, 2], first.Untyped!.Value!.Value.ToArray());
        Assert.Equal(("ü", null, 2), (first.Headers.LastText("a"), first.Headers.LastText("b"), first.Headers.Count));
    }

    [Fact]
    public async Task A_tombstone_is_not_read_as_zero()
    {
        await using var producer = new Producer<string, long?>(Options, Serdes.Utf8, Serdes.Int64.OrNull());
        await Task.WhenAll(producer.ProduceAsync("t", "gone", null), producer.ProduceAsync("t", "zero", 0));
        await using var consumer = Join(Serdes.Int64);

        var failure = await Assert.ThrowsAsync<DeserializationException>(
            () => consumer.ConsumeAsync(Wait.Timeout()).AsTask());
        consumer.Skip();
        var next = await consumer.ConsumeAsync(Wait.Timeout());

        Assert.Equal((0, false, true), (failure.Record.Offset, failure.IsKey, failure.IsMalformed));
        Assert.Contains("OrNull()", failure.Message);
        Assert.Equal(("zero", 0), (next.Key, next.Value));
    }

    [Fact]
    public async Task A_serializer_that_waits_keeps_its_place_and_holds_the_flush()
    {
        var registry = new WaitingSerializer();
        await using var producer = new Producer<string, string>(Options, Serdes.Utf8, registry);
        await producer.ProduceAsync("t", null, "first");
        _ = producer.ProduceAsync("t", null, "slow");
        _ = producer.ProduceAsync("t", null, "last");
        var flush = producer.FlushAsync();

        registry.Answer.SetResult();
        await flush.WaitAsync(Wait.Limit);

        Assert.Equal(["first", "slow", "last"], _partition.Values());
    }

    [Theory]
    [InlineData("dispose", "v2")]
    [InlineData("close", "v3")]
    [InlineData("put back", "v2")]
    public async Task The_group_goes_on_after_the_last_processed_record(string end, string expected)
    {
        ConsumerTests.Fill(_partition, 1, 10);
        await using (var consumer = Join(Serdes.Utf8))
        {
            for (var read = 0; read < 3; read++)
            {
                await consumer.ConsumeAsync(Wait.Timeout());
            }

            if (end == "put back")
            {
                consumer.PutBack();
            }

            await (end == "dispose" ? Task.CompletedTask : consumer.CloseAsync());
        }

        await using var next = Join(Serdes.Utf8);
        Assert.Equal(expected, (await next.ConsumeAsync(Wait.Timeout())).Value);
    }

    [Fact]
    public async Task An_unreadable_record_comes_again_until_it_is_skipped()
    {
        await using var producer = new Producer<string, byte[]>(Options, Serdes.Utf8, Serdes.Bytes);
        await Task.WhenAll(producer.ProduceAsync("t", null, [0xFF]), producer.ProduceAsync("t", null, [65]));
        await using var consumer = Join(Serdes.Utf8);
        for (var tries = 0; tries < 2; tries++)
        {
            var failure = await Assert.ThrowsAsync<DeserializationException>(
                () => consumer.ConsumeAsync(Wait.Timeout()).AsTask());
            Assert.Equal((0, false, true), (failure.Record.Offset, failure.IsKey, failure.IsMalformed));
        }

        consumer.Skip();

        Assert.Equal("A", (await consumer.ConsumeAsync(Wait.Timeout())).Value);
        Assert.Throws<InvalidOperationException>(consumer.Skip);
    }

    [Fact]
    public async Task Json_that_the_type_refuses_is_malformed_and_so_may_be_skipped()
    {
        var orders = Serdes.Json((JsonTypeInfo<Order>)JsonSerializerOptions.Default.GetTypeInfo(typeof(Order)));
        await using var producer = new Producer<string, string>(Options, Serdes.Utf8, Serdes.Utf8);
        await producer.ProduceAsync("t", null, """{"Quantity":-1}""");
        await using var consumer = Join(orders);

        var failure = await Assert.ThrowsAsync<DeserializationException>(
            () => consumer.ConsumeAsync(Wait.Timeout()).AsTask());

        Assert.True(failure.IsMalformed);
    }

    [Fact]
    public async Task Records_before_a_damaged_batch_are_read_and_none_behind_it()
    {
        ConsumerTests.Fill(_partition, 2, 1);
        _partition.CorruptLastBatch();
        ConsumerTests.Fill(_partition, 1, 1);
        await using var consumer = Join(Serdes.Utf8);

        Assert.Equal("v0", (await consumer.ConsumeAsync(Wait.Timeout())).Value);
        for (var tries = 0; tries < 2; tries++)
        {
            var damage = await Assert.ThrowsAsync<KafkaException>(() => consumer.ConsumeAsync(Wait.Timeout()).AsTask());
            Assert.Equal(ErrorCode.CorruptMessage, damage.ErrorCode);
        }
    }

    [Fact]
    public async Task The_bytes_of_records_that_are_kept_stay_as_they_were()
    {
        byte[][] values = [.. Enumerable.Range(0, 100).Select(at => Enumerable.Repeat((byte)at, at * 8).ToArray())];
        await using var producer = new Producer<string, byte[]>(Options, Serdes.Utf8, Serdes.Bytes);
        await using var consumer = Join(Serdes.Bytes);
        List<ConsumedRecord> kept = [];
        foreach (var some in values.Chunk(25))
        {
            await Task.WhenAll(some.Select(value => producer.ProduceAsync("t", "key", value)));
            foreach (var _ in some)
            {
                kept.Add((await consumer.ConsumeAsync(Wait.Timeout())).Untyped!);
            }
        }

        Assert.Equal(values, kept.Select(record => record.Value!.Value.ToArray()));
    }

    [Fact]
    public async Task A_trace_that_is_not_sampled_still_reaches_the_consumer()
    {
        using var tracer = new ActivityListener
        {
            ShouldListenTo = source => source.Name == ClientTelemetry.Name,
            Sample = (ref _) => ActivitySamplingResult.None,
        };
        ActivitySource.AddActivityListener(tracer);
        using var request = new Activity("request").Start();
        await using var producer = new Producer<string, string>(Options, Serdes.Utf8, Serdes.Utf8);
        await producer.ProduceAsync("t", "k", "v");
        await using var consumer = Join(Serdes.Utf8);

        Assert.Equal(request.Id, (await consumer.ConsumeAsync(Wait.Timeout())).Headers.LastText("traceparent"));
    }

    [Fact]
    public async Task A_seek_drops_the_records_at_hand()
    {
        ConsumerTests.Fill(_partition, 1, 10);
        await using var consumer = Join(Serdes.Utf8);
        await consumer.ConsumeAsync(Wait.Timeout());

        consumer.Untyped.Seek(new("t", 0), StartPosition.AtOffset(7));

        Assert.Equal("v7", (await consumer.ConsumeAsync(Wait.Timeout())).Value);
    }

    [Fact]
    public async Task The_trace_goes_on_in_the_consumer_and_records_are_counted()
    {
        ConcurrentQueue<Activity> spans = [];
        ConcurrentQueue<string> measured = [];
        using var tracer = new ActivityListener
        {
            ShouldListenTo = source => source.Name == ClientTelemetry.Name,
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(tracer);
        using var meters = new MeterListener();
        meters.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Name == ClientTelemetry.Name)
            {
                meters.EnableMeasurementEvents(instrument);
            }
        };
        meters.SetMeasurementEventCallback<long>((meter, count, _, _) => measured.Enqueue($"{meter.Name} {count}"));
        meters.SetMeasurementEventCallback<double>((meter, _, _, _) => measured.Enqueue(meter.Name));
        meters.Start();

        await using var producer = new Producer<string, string>(Options, Serdes.Utf8, Serdes.Utf8);
        await producer.ProduceAsync("t", new("k", "v") { Headers = new() { { "traceparent", "an earlier one" } } });
        await using var consumer = Join(Serdes.Utf8);
        var record = await consumer.ConsumeAsync(Wait.Timeout());
        using (var operation = ClientTelemetry.StartProcess(record.Untyped!, consumer.Untyped.Options))
        {
            operation!.Fail(new TimeoutException());
        }

        Assert.Equal(["send t", "process t"], spans.Select(span => span.DisplayName));
        var (send, process) = (spans.First(), spans.Last());
        Assert.Equal((send.TraceId, send.SpanId), (process.TraceId, process.ParentSpanId));
        Assert.Single(record.Headers, header => header.Key == "traceparent");
        Assert.Equal<object>(0L, send.GetTagItem("messaging.kafka.offset"));
        Assert.Equal("System.TimeoutException", process.GetTagItem("error.type"));
        Assert.Equal(
            [
                "messaging.client.sent.messages 1", "messaging.client.operation.duration",
                "messaging.client.consumed.messages 1", "messaging.process.duration",
            ],
            measured);
    }

    private Consumer<string, T> Join<T>(IDeserializer<T> values)
    {
        var consumer = new Consumer<string, T>(GroupConsumerTests.Options(_cluster), Serdes.Utf8, values);
        consumer.Subscribe(["t"]);
        return consumer;
    }

    public sealed class Order(int quantity)
    {
        public int Quantity { get; } = quantity > 0 ? quantity : throw new ArgumentException("nothing is ordered");
    }

    private sealed class WaitingSerializer : ISerializer<string>
    {
        public TaskCompletionSource Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async ValueTask SerializeAsync(
            string value, IBufferWriter<byte> output, SerializationContext context, CancellationToken cancellationToken)
        {
            await (value == "slow" ? Answer.Task : Task.CompletedTask);
            await Serdes.Utf8.SerializeAsync(value, output, context, cancellationToken);
        }
    }
}
