using Confluent.Kafka;
using FastLog.Embedded;

public class FailoverTests
{
    [Fact]
    public async Task The_producer_goes_on_when_the_leader_dies()
    {
        await using var broker = await EmbeddedBroker.StartAsync(new() { NodesCount = 3, Topics = { new("orders") } });
        var config = new ProducerConfig { BootstrapServers = broker.BootstrapServers, EnableIdempotence = true };
        using var producer = new ProducerBuilder<Null, string>(config).Build();
        await producer.ProduceAsync("orders", new() { Value = "before" });

        var leader = await broker.LeaderOfAsync("orders", partition: 0);
        await leader.KillAsync();

        var sent = await producer.ProduceAsync("orders", new() { Value = "after" });
        Assert.Equal(1, sent.Offset.Value);

        await leader.StartAsync();
        await broker.WaitUntilInSyncAsync();
    }
}
