using FastLog.Client.Serialization;
using FastLog.Client.Tests.Consuming;
using FastLog.Client.Tests.Fakes;
using FastLog.Protocol;

namespace FastLog.Client.Tests.Connections;

/// <summary>A leader that answers nothing and closes nothing. No timeout of the client is short enough to help.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class SilentBrokerTests : IAsyncLifetime
{
    private const int NeverMs = 3_600_000;

    private readonly FakeCluster _cluster = new(brokersCount: 3);
    private readonly FakePartition _partition;

    public SilentBrokerTests() => _partition = _cluster.Create("t")[0];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_producer_goes_to_the_new_leader_and_keeps_the_order(bool isConnected)
    {
        await using var producer = new Producer<string, string>(
            Patient(new ProducerOptions { BatchRecordsMax = 1 }), Serdes.Utf8, Serdes.Utf8);
        string[] values = [.. Enumerable.Range(0, 9).Select(number => $"v{number}")];
        await (isConnected
            ? producer.ProduceAsync("t", null, values[0])
            : (Task)producer.Untyped.OpenTopicAsync("t", new RecordingHandler()));

        ReplaceLeader();
        await Task.WhenAll(values.Skip(isConnected ? 1 : 0).Select(value => producer.ProduceAsync("t", null, value)))
            .WaitAsync(Wait.Limit);

        Assert.Equal(values, _partition.Values());
    }

    [Fact]
    public async Task Without_idempotence_nothing_is_repeated_to_a_slow_broker_that_still_leads()
    {
        var (slow, partitions) = (_cluster.Brokers[0], _cluster.Create("u", 2));
        Change(() => partitions[1].LeaderId = partitions[0].LeaderId = slow.NodeId);
        await using var producer = new Producer<string, string>(
            Patient(new ProducerOptions { EnableIdempotence = false }), Serdes.Utf8, Serdes.Utf8);
        await producer.ProduceAsync("u", new(null, "first") { Partition = 0 });
        Change(() => slow.IsSilent = true);
        var held = producer.ProduceAsync("u", new(null, "held") { Partition = 0 });
        await Wait.UntilAsync(() => slow.HoldsProduce);

        Change(() => (slow.IsSilent, partitions[1].LeaderId, partitions[1].LeaderEpoch) = (false, 2, 1));
        var asked = _cluster.Count(ApiKey.Metadata);
        await Wait.UntilAsync(() => held.IsCompleted || _cluster.Count(ApiKey.Metadata) > asked + 2);
        Assert.Equal(["first"], partitions[0].Values());

        Change(() => (partitions[0].LeaderId, partitions[0].LeaderEpoch) = (2, 1));
        await held.WaitAsync(Wait.Limit);
        Assert.Equal(["first", "held"], partitions[0].Values());
    }

    [Fact]
    public async Task A_consumer_goes_to_the_new_leader()
    {
        ConsumerTests.Fill(_partition, 1, 1);
        await using var consumer = new Consumer<string, string>(
            Patient(ConsumerTests.Options(_cluster)), Serdes.Utf8, Serdes.Utf8);
        await consumer.Untyped.AssignTopicAsync("t", StartPosition.Earliest);
        await consumer.ConsumeAsync(Wait.Timeout());

        ReplaceLeader();
        await using var producer = new Producer<string, string>(
            Patient(new ProducerOptions()), Serdes.Utf8, Serdes.Utf8);
        await producer.ProduceAsync("t", null, "after").WaitAsync(Wait.Limit);

        Assert.Equal("after", (await consumer.ConsumeAsync(Wait.Timeout())).Value);
    }

    private T Patient<T>(T options)
        where T : ClientOptions => options with
        {
            BootstrapServers = _cluster.BootstrapServers,
            RequestTimeoutMs = NeverMs,
            ConnectTimeoutMs = NeverMs,
        };

    private void ReplaceLeader() => Change(() =>
    {
        _cluster.Brokers[0].IsSilent = true;
        _partition.LeaderId = 2;
        _partition.LeaderEpoch++;
    });

    private void Change(Action change)
    {
        lock (_cluster.Gate)
        {
            change();
        }
    }
}
