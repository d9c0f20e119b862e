using System.Text;
using FastLog.Client.Tests.Fakes;

namespace FastLog.Client.Tests.Producing;

/// <summary>Calls of ProduceAsync that nobody awaits, while they wait for metadata or for buffer memory.</summary>
public sealed class UnawaitedProduceTests
{
    private const int Count = 500;

    private static readonly string[] Values = [.. Enumerable.Range(0, Count).Select(i => $"value-{i}")];

    [Theory]
    [InlineData(1024)]
    [InlineData(1 << 20)]
    public async Task Records_keep_the_order_of_the_calls(int bufferMemoryBytes)
    {
        await using FakeCluster cluster = new();
        var partition = cluster.Create("t")[0];
        await using Producer producer = new(
            ProducerTests.Options(cluster) with { BufferMemoryBytes = bufferMemoryBytes });
        var results = await Task.WhenAll(ProduceAll(producer, cluster)).WaitAsync(Wait.Limit);
        Assert.Equal(Values, partition.Values());
        Assert.Equal(Enumerable.Range(0, Count), results.Select(result => (int)result.Offset));
    }

    [Fact]
    public async Task A_flush_covers_the_calls_that_wait()
    {
        await using FakeCluster cluster = new();
        var partition = cluster.Create("t")[0];
        await using Producer producer = new(
            ProducerTests.Options(cluster) with { BufferMemoryBytes = 1024, LingerMs = 600_000 });
        _ = ProduceAll(producer, cluster);
        await producer.FlushAsync(Wait.Timeout());
        Assert.Equal(Values, partition.Values());
    }

    [Fact]
    public async Task Closing_sends_the_records_of_the_calls_that_wait()
    {
        await using FakeCluster cluster = new();
        var partition = cluster.Create("t")[0];
        await using (Producer producer = new(ProducerTests.Options(cluster) with { BufferMemoryBytes = 1024 }))
        {
            _ = ProduceAll(producer, cluster);
        }

        Assert.Equal(Values, partition.Values());
    }

    [Fact]
    public async Task Closing_takes_one_delivery_timeout_however_many_calls_wait()
    {
        await using FakeCluster cluster = new();
        cluster.Create("t");
        cluster.NextFault = () => ProduceFault.Refuse;
        ManualClock clock = new();
        Producer producer = new(ProducerTests.Options(cluster) with
        {
            BufferMemoryBytes = 1024,
            LingerMs = 0,
            TimeProvider = clock,
        });
        var calls = ProduceAll(producer, cluster);
        await Wait.UntilAsync(() => producer.LongestRetry is not null);
        clock.Advance(1000);
        var closed = producer.DisposeAsync().AsTask();
        clock.Advance(producer.Options.DeliveryTimeoutMs);
        await closed.WaitAsync(Wait.Limit);
        await Wait.UntilAsync(() => calls.All(call => call.IsFaulted));
    }

    [Fact]
    public async Task Aborting_fails_the_calls_that_wait()
    {
        await using FakeCluster cluster = new();
        cluster.Create("t");
        cluster.NextFault = () => ProduceFault.Refuse;
        await using Producer producer = new(ProducerTests.Options(cluster) with { BufferMemoryBytes = 1024 });
        var calls = ProduceAll(producer, cluster);
        await Wait.UntilAsync(() => producer.LongestRetry is not null);
        await producer.AbortAsync();
        await Wait.UntilAsync(() => calls.All(call => call.IsFaulted));
    }

    [Fact]
    public async Task A_record_that_is_appended_while_the_producer_closes_is_reported()
    {
        await using FakeCluster cluster = new();
        cluster.Create("t");
        InterruptingTime time = new();
        await using Producer producer = new(ProducerTests.Options(cluster) with { TimeProvider = time });
        await producer.ProduceAsync("t", new ProducerRecord());

        // The record gets its timestamp after the producer was found open, and before it is appended.
        time.OnNextLook = () => Assert.True(Task.Run(() => producer.AbortAsync().AsTask()).Wait(Wait.Limit));
        var late = producer.ProduceAsync("t", new ProducerRecord());
        var failure = await Assert.ThrowsAsync<KafkaException>(() => late.WaitAsync(Wait.Limit));
        Assert.Contains("the producer was closed", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_topic_that_is_not_found_holds_up_no_other()
    {
        await using FakeCluster cluster = new();
        cluster.Create("t");
        await using Producer producer = new(
            ProducerTests.Options(cluster) with { MaxBlockMs = 600_000, LingerMs = 600_000 });
        using CancellationTokenSource patience = new();
        var lost = producer.ProduceAsync("missing", new ProducerRecord(), patience.Token);
        var stored = producer.ProduceAsync("t", new ProducerRecord());
        var flushed = producer.FlushAsync();
        await stored.WaitAsync(Wait.Limit);
        Assert.False(lost.IsCompleted);
        await patience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => lost);
        await flushed.WaitAsync(Wait.Limit);
    }

    [Fact]
    public void A_call_that_gives_up_lets_nobody_pass_those_ahead_of_it()
    {
        ProduceLines lines = new();
        var (first, second, third) = (lines.Join("t"), lines.Join("t"), lines.Join("t"));
        second.Dispose();
        Assert.Equal((true, false), (first.Turn.IsCompleted, third.Turn.IsCompleted));
        first.Dispose();
        Assert.True(third.Turn.IsCompleted);
        third.Dispose();
        Assert.False(lines.HasLine("t"));
    }

    // The broker answers nothing before the last call was made, so that all wait for the topic's metadata.
    private static Task<DeliveryResult>[] ProduceAll(Producer producer, FakeCluster cluster)
    {
        var records = Values.Select(value => new ProducerRecord { Value = Encoding.UTF8.GetBytes(value) });
        lock (cluster.Gate)
        {
            return [.. records.Select(record => producer.ProduceAsync("t", record))];
        }
    }

    private sealed class InterruptingTime : TimeProvider
    {
        public Action? OnNextLook { get; set; }

        public override DateTimeOffset GetUtcNow()
        {
            (var interrupt, OnNextLook) = (OnNextLook, null);
            interrupt?.Invoke();
            return base.GetUtcNow();
        }
    }
}
