using System.Collections.Concurrent;
using System.Diagnostics;
using Confluent.Kafka;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Metrics;

/// <summary>A real librdkafka pushes its metrics when it is asked to, and else says nothing of it (KIP-714).</summary>
public sealed class ClientMetricsTests
{
    private const string ClientsCount = "fastlog_telemetry_clients";
    private static readonly TimeSpan WaitTimeMax = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan LookAgainTime = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentQueue<string> _log = [];

    [Fact]
    public async Task Without_a_subscription_librdkafka_logs_nothing()
    {
        await using var broker = await BrokerProcess.StartAsync("http.listeners=http://127.0.0.1:0");
        using (var producer = Connect(broker))
        {
            await producer.ProduceAsync("t", new Message<Null, string> { Value = "one" });
            await PageWithAsync(broker, page => page.Find(ClientsCount) == 1);

            // Behind the answer about telemetry on the same connection.
            await producer.ProduceAsync("t", new Message<Null, string> { Value = "two" });
        }

        Assert.Empty(_log);
    }

    [Fact]
    public async Task What_librdkafka_pushes_is_on_the_page_and_promtool_takes_it()
    {
        const string Latency = "org_apache_kafka_producer_node_request_latency_avg{client_instance_id=";
        await using var broker = await BrokerProcess.StartAsync("http.listeners=http://127.0.0.1:0");
        await ExternalProgram.SucceedAsync(
            TestRunPaths.Server,
            ["config", "set", "metrics=*", "interval.ms=200", "--client-metrics", "all", "--bootstrap-server",
                broker.Address]);
        using var producer = Connect(broker);
        await producer.ProduceAsync("t", new Message<Null, string> { Value = "one" });

        var page = await PageWithAsync(broker, page => page.Text.Contains(Latency, StringComparison.Ordinal));

        var series = page.Text.Split('\n').First(line => line.StartsWith(Latency, StringComparison.Ordinal));
        Assert.Contains("client_id=\"pushing\"", series, StringComparison.Ordinal);
        Assert.Contains(
            "# TYPE org_apache_kafka_producer_connection_creation_total counter", page.Text, StringComparison.Ordinal);
        Assert.True(page["fastlog_telemetry_pushes_total"] >= 1);
        await ExternalProgram.SucceedAsync(
            "promtool", ["check", "metrics"], System.Text.Encoding.UTF8.GetBytes(page.Text));
    }

    private static async Task<MetricsPage> PageWithAsync(BrokerProcess broker, Func<MetricsPage, bool> isSo)
    {
        var address = await MetricsTests.AddressAsync(broker);
        var begin = Stopwatch.GetTimestamp();
        while (true)
        {
            var page = await MetricsPage.GetAsync(address);
            if (isSo(page))
            {
                return page;
            }

            Assert.True(Stopwatch.GetElapsedTime(begin) < WaitTimeMax, $"It did not come on:\n{page.Text}");
            await Task.Delay(LookAgainTime);
        }
    }

    private IProducer<Null, string> Connect(BrokerProcess broker) =>
        new ProducerBuilder<Null, string>(
            new ProducerConfig { BootstrapServers = broker.Address, ClientId = "pushing" })
            .SetLogHandler((_, message) => _log.Enqueue($"{message.Facility}: {message.Message}"))
            .Build();
}
