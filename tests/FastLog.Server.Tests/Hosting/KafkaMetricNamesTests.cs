using System.Globalization;
using FastLog.Client;
using FastLog.Hosting;
using FastLog.Network;
using FastLog.Server.Commands.Clients;
using FastLog.Server.Tests.Commands;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Hosting;

[Trait("Speed", "Slow")]
public sealed class KafkaMetricNamesTests : IAsyncLifetime
{
    private const string Traffic = "kafka_server_brokertopicmetrics_";

    private readonly ReservedPorts _ports = new(3);
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly BrokerCluster _cluster;

    public KafkaMetricNamesTests() => _cluster = new BrokerCluster(3, id =>
    [
        $"http.listeners=http://127.0.0.1:{_ports[id - 1]}", "http.console=off", "metrics.kafka.names.enable=true",
        "offsets.topic.num.partitions=1", "auto.leader.rebalance.enable=false",
    ]);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _http.Dispose();
        _ports.Dispose();
    }

    [Fact]
    public async Task Sums_over_the_nodes_are_right_also_when_one_is_gone()
    {
        await _cluster.InitializeAsync();
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = _cluster.BootstrapServers });
        await admin.CreateTopicAsync(new NewTopic("t") { Replicas = [[2, 3, 1]] });
        await admin.CreateTopicAsync(new NewTopic("alone") { Replicas = [[1]] });
        await ScrapeAsync();
        await SampleRecords.ProduceAsync(_cluster.BootstrapServers, "t", hoursAgo: [0, 0, 0, 0, 0]);
        await admin.AlterGroupOffsetsAsync(
            "g", new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new("t", 0)] = new(2) });

        await UntilAsync(
            ("kafka_brokers", 3),
            ("kafka_topic_partitions{topic=\"t\"}", 1),
            ("kafka_topic_partition_current_offset{partition=\"0\",topic=\"t\"}", 5),
            ("kafka_topic_partition_in_sync_replica{partition=\"0\",topic=\"t\"}", 3),
            ("kafka_consumergroup_lag{consumergroup=\"g\",partition=\"0\",topic=\"t\"}", 3),
            ("kafka_consumergroup_current_offset_sum{consumergroup=\"g\",topic=\"t\"}", 2),
            ("kafka_controller_kafkacontroller_activecontrollercount", 1),
            ("kafka_log_log_logendoffset{partition=\"0\",topic=\"t\"}", 15),
            (Traffic + "messagesin_total{topic=\"t\"}", 5),
            (Traffic + "bytesout_total{topic=\"t\"}", 0));

        // A request is timed after its response is sent.
        await Wait.UntilAsync(async () =>
            (await ScrapeAsync())["kafka_network_requestmetrics_requests_total{request=\"Produce\"}"].Sum() > 0);
        var page = await ScrapeAsync();
        Assert.True(page[Traffic + "replicationbytesout_total"].Sum() > 0);
        Assert.True(page["kafka_network_requestmetrics_totaltimems{request=\"Produce\",quantile=\"0.99\"}"].Max() > 0);
        Assert.True(page["kafka_network_requestmetrics_requests_total{request=\"FetchFollower\"}"].Sum() > 0);
        var clients = await ClientList.ReadAsync(admin, [], Wait.Timeout());
        Assert.Equal([1, 2, 3], clients.Connections.Select(open => open.BrokerId).Distinct().Order());

        await _cluster.StopAsync(1);

        await UntilAsync(
            ("kafka_brokers", 2),
            ("kafka_topic_partitions{topic=\"alone\"}", 1),
            ("kafka_topic_partition_leader{partition=\"0\",topic=\"alone\"}", -1),
            ("kafka_topic_partition_under_replicated_partition{partition=\"0\",topic=\"t\"}", 1),
            ("kafka_cluster_partition_underreplicated{partition=\"0\",topic=\"t\"}", 1),
            ("kafka_controller_kafkacontroller_offlinepartitionscount", 1));
    }

    [Fact]
    public async Task Without_the_setting_there_are_none()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var node = await NodeHost.StartAsync(scratch.Path, ["http.listeners=http://127.0.0.1:0"]);

        var page = await _http.GetStringAsync(new Uri($"http://{node.HttpEndPoints[0]}/metrics"));

        Assert.Contains("fastlog_ready", page, StringComparison.Ordinal);
        Assert.DoesNotContain("kafka_", page, StringComparison.Ordinal);
    }

    /// <summary>Waits until these series have these sums, and no series of kafka_exporter comes twice.</summary>
    private Task UntilAsync(params (string Series, double Sum)[] expected) => Wait.UntilAsync(async () =>
        await ScrapeAsync() is var page
        && expected.All(each => page.Contains(each.Series) && page[each.Series].Sum() == each.Sum)
        && page.Where(series => series.Key.Split('_', '{') is ["kafka", "brokers" or "topic" or "consumergroup", ..])
            .All(series => series.Count() == 1));

    private async Task<ILookup<string, double>> ScrapeAsync()
    {
        var pages = await Task.WhenAll(_cluster.Running.Select(node =>
            _http.GetStringAsync(new Uri($"http://127.0.0.1:{_ports[node.NodeId - 1]}/metrics"))));
        return pages.SelectMany(page => page.Split('\n'))
            .Where(line => line.StartsWith("kafka_", StringComparison.Ordinal))
            .Select(line => line.Split(' '))
            .ToLookup(words => words[0], words => double.Parse(words[1], CultureInfo.InvariantCulture));
    }
}
