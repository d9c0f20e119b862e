using Confluent.Kafka;
using FastLog.Embedded;

public class LoginTests
{
    [Fact]
    public async Task A_user_writes_to_a_topic_that_was_made_for_the_test()
    {
        await using var broker = await EmbeddedBroker.StartAsync(new()
        {
            Topics = { new("prices", Partitions: 3) { Configs = { ["cleanup.policy"] = "compact" } } },
            Users = { ["alice"] = "secret" },
            Properties = { ["auto.create.topics.enable"] = "false" },
        });

        var config = new ProducerConfig
        {
            BootstrapServers = broker.BootstrapServers,
            SecurityProtocol = SecurityProtocol.SaslPlaintext,
            SaslMechanism = SaslMechanism.ScramSha512,
            SaslUsername = "alice",
            SaslPassword = "secret",
        };
        using var producer = new ProducerBuilder<string, string>(config).Build();
        var sent = await producer.ProduceAsync(new TopicPartition("prices", 2), new() { Key = "tea", Value = "4.50" });
        Assert.Equal(PersistenceStatus.Persisted, sent.Status);
    }
}
