using FastLog.Client;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Hosting;

/// <summary>FastLog's own consumer on real brokers in two racks.</summary>
public sealed class RackConsumerTests : IAsyncLifetime
{
    private const int RecordBytes = 100_000;

    private static readonly TopicAndPartition First = new("t", 0);

    private readonly BrokerCluster _brokers = new(2, id =>
    [
        $"broker.rack=r{id}", "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector",
    ]);

    public ValueTask InitializeAsync() => _brokers.InitializeAsync();

    public ValueTask DisposeAsync() => _brokers.DisposeAsync();

    [Fact]
    public async Task It_reads_from_its_rack_and_goes_on_when_that_replica_is_moved_away()
    {
        var leader = _brokers.BootstrapServers.Split(',')[0];
        await using (var admin = new AdminClient(new() { BootstrapServers = leader }))
        {
            await admin.CreateTopicAsync(new NewTopic("t") { Replicas = [[1, 2]] });
        }

        await _brokers.AgreeAsync();
        await using var consumer = new Consumer(new() { BootstrapServers = leader, ClientRack = "r2" });
        consumer.Assign(First, StartPosition.Earliest);
        var offset = 0L;

        // The leader serves by itself until it knows that the follower has the offset.
        await Wait.UntilAsync(async () =>
        {
            await WriteAndReadAsync();
            return _brokers.Measure(2, "fastlog.network.sent") > RecordBytes;
        });
        await using var mover = new AdminClient(new() { BootstrapServers = leader });
        await mover.AlterPartitionReassignmentsAsync(
            new Dictionary<TopicAndPartition, IReadOnlyList<int>?> { [First] = [1] });
        await _brokers.AgreeAsync();
        await WriteAndReadAsync();

        async Task WriteAndReadAsync()
        {
            await using var producer = new Producer(new() { BootstrapServers = leader });
            await producer.ProduceAsync("t", new ProducerRecord { Value = new byte[RecordBytes] });
            using var fetched = await consumer.ReadAsync(Wait.Timeout());
            Assert.Equal(offset++, Assert.Single(fetched.ToList()).Offset);
        }
    }
}
