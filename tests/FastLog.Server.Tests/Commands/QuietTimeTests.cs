using FastLog.Client;
using FastLog.Server.Commands;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands;

/// <summary><c>consume --group --timeout-ms</c> in a group whose other member holds all partitions at first.</summary>
[Trait("Speed", "Slow")]
public sealed class QuietTimeTests : IAsyncLifetime
{
    private readonly BrokerCluster _brokers = new(1, _ =>
    [
        "offsets.topic.num.partitions=1", "offsets.topic.replication.factor=1", "group.initial.rebalance.delay.ms=0",
        "group.consumer.heartbeat.interval.ms=500", "group.consumer.min.heartbeat.interval.ms=500", "num.partitions=2",
    ]);

    public ValueTask InitializeAsync() => _brokers.InitializeAsync();

    public ValueTask DisposeAsync() => _brokers.DisposeAsync();

    [Theory]
    [InlineData(GroupProtocol.Consumer)]
    [InlineData(GroupProtocol.Classic)]
    public async Task The_time_does_not_run_while_another_member_gives_partitions_up(GroupProtocol protocol)
    {
        var options = new ConsumerOptions
        {
            BootstrapServers = _brokers.BootstrapServers,
            GroupId = "g",
            GroupProtocol = protocol,
            AssignmentStrategies = [AssignmentStrategy.CooperativeSticky],
            HeartbeatIntervalMs = 100,
            EnableAutoCommit = false,
        };
        await using (var producer = new Producer(new() { BootstrapServers = _brokers.BootstrapServers }))
        {
            await producer.ProduceAsync("t", new ProducerRecord { Partition = 0 });
            await producer.ProduceAsync("t", new ProducerRecord { Partition = 1 });
        }

        await using var other = new Consumer(options);
        other.Subscribe(["t"], new SlowToGiveUp());
        using var stopping = new CancellationTokenSource();
        var reading = other.RecordsAsync(stopping.Token).CountAsync().AsTask();
        await Wait.UntilAsync(() => other.Assignment.Count == 2);
        using var printer = new RecordPrinter(Stream.Null, RecordFormat.Parse("%p"), isJson: false);
        var limit = Wait.Timeout();

        await new ConsumeGroupRun(options) { Topics = ["t"], TimeoutMs = 0 }.RunAsync(printer, limit);

        Assert.Equal(1, printer.Count);
        Assert.False(limit.IsCancellationRequested);
        await stopping.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
    }

    private sealed class SlowToGiveUp : IRebalanceListener
    {
        public Task OnAssignedAsync(IReadOnlyCollection<TopicAndPartition> partitions) => Task.CompletedTask;

        public Task OnRevokedAsync(IReadOnlyCollection<TopicAndPartition> partitions) => Task.Delay(500);

        public Task OnLostAsync(IReadOnlyCollection<TopicAndPartition> partitions) => Task.CompletedTask;
    }
}
