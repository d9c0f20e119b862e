using Confluent.Kafka;
using FastLog.Embedded;

public class OrderTests
{
    [Fact]
    public async Task An_order_arrives()
    {
        await using var broker = await EmbeddedBroker.StartAsync();

        var producing = new ProducerConfig { BootstrapServers = broker.BootstrapServers };
        using var producer = new ProducerBuilder<string, string>(producing).Build();
        await producer.ProduceAsync("orders", new() { Key = "ada", Value = "tea" });

        var consuming = new ConsumerConfig
        {
            BootstrapServers = broker.BootstrapServers,
            GroupId = "billing",
            AutoOffsetReset = AutoOffsetReset.Earliest,
        };
        using var consumer = new ConsumerBuilder<string, string>(consuming).Build();
        consumer.Subscribe("orders");
        Assert.Equal("tea", consumer.Consume(TimeSpan.FromMinutes(1))?.Message.Value);
        consumer.Close();
    }
}
