using Confluent.Kafka;

namespace FastLog.Embedded.Tests;

/// <summary>Confluent.Kafka, as the users of an embedded broker have it.</summary>
internal static class Clients
{
    public static Dictionary<string, string> ConfigOf(EmbeddedBroker broker, params string[] settings) => settings
        .Select(setting => setting.Split('=', 2))
        .Append(["bootstrap.servers", broker.BootstrapServers])
        .Append(["log_level", "0"])
        .Append(["reconnect.backoff.max.ms", "200"])
        .ToDictionary(setting => setting[0], setting => setting[1]);

    public static async Task ProduceAsync(Dictionary<string, string> config, string topic, params string[] values)
    {
        using var producer = new ProducerBuilder<string, string>(config.Append(new("enable.idempotence", "true")))
            .Build();
        await Task.WhenAll(values.Select(value =>
            producer.ProduceAsync(topic, new() { Key = "key", Value = value }, Wait.Timeout())));
    }

    /// <summary>What a new group finds in a topic of one partition.</summary>
    public static Task<List<string>> ConsumeAsync(Dictionary<string, string> config, string topic, int count) =>
        Task.Run(() =>
        {
            var own = new ConsumerConfig(new Dictionary<string, string>(config))
            {
                GroupId = $"{Guid.NewGuid()}",
                AutoOffsetReset = AutoOffsetReset.Earliest,
                FetchWaitMaxMs = 20,
            };
            using var consumer = new ConsumerBuilder<string, string>(own).Build();
            consumer.Subscribe(topic);
            List<string> values = [.. Enumerable.Range(0, count).Select(_ => Next())];
            consumer.Close();
            return values;

            string Next() => consumer.Consume(Wait.Timeout()).Message.Value;
        });
}
