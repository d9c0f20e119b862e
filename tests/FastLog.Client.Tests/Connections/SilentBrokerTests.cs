using FastLog.Client.Serialization;
using FastLog.Client.Tests.Consuming;
using FastLog.Client.Tests.Fakes;

namespace FastLog.Client.Tests.Connections;

/// <summary>A leader that answers nothing and closes nothing. No timeout of the client is short enough to help.
/// </summary>
public sealed class SilentBrokerTests : IAsyncLifetime
{
    private const int NeverMs = 3_600_000;

    private readonly FakeCluster _cluster = new(brokersCount: 3);
    private readonly FakePartition _partition;

    public SilentBrokerTests() => _partition = _cluster.Create("t")[0];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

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

    private void ReplaceLeader()
    {
        lock (_cluster.Gate)
        {
            _cluster.Brokers[0].IsSilent = true;
            _partition.LeaderId = 2;
            _partition.LeaderEpoch++;
        }
    }
}
