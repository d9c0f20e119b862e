using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Network;
using FastLog.Operations.Moves;
using FastLog.Server.Commands;
using FastLog.Server.Commands.Health;
using FastLog.Server.Commands.Repair;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands.Tiering;

/// <summary>What operators see of a tiered topic that broker 1 leads. Each record has a segment of its own.</summary>
[Trait("Speed", "Slow")]
public sealed class TieredClusterTests : IAsyncLifetime
{
    private const string Kafka = "kafka_server_brokertopicmetrics_";

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly ReservedPorts _ports = new(1);
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly BrokerCluster _cluster;
    private AdminClient _admin = null!;
    private int _writtenCount;

    public TieredClusterTests() => _cluster = new(2, id =>
    [
        $"fastlog.remote.storage.url=file://{Store}", "remote.log.manager.task.interval.ms=50",
        "log.retention.check.interval.ms=50", "log.initial.task.delay.ms=0", "metrics.kafka.names.enable=true",
        $"http.listeners={(id == 1 ? $"http://127.0.0.1:{_ports[0]}" : "")}", "http.console=off",
    ]);

    private string Store => Path.Combine(_scratch.Path, "store");

    private ClientOptions Options => new() { BootstrapServers = _cluster.BootstrapServers };

    public async ValueTask InitializeAsync()
    {
        Directory.CreateDirectory(Store);
        await _cluster.InitializeAsync();
        _admin = new AdminClient(Options);
        await _admin.CreateTopicAsync(new NewTopic("plain") { Replicas = [[1]] });
        await _admin.CreateTopicAsync(new NewTopic("t")
        {
            Replicas = [[1, 2]],
            Configs = new Dictionary<string, string>
            {
                ["remote.storage.enable"] = "true",
                ["segment.bytes"] = "1000",
                ["local.retention.bytes"] = "1000",
            },
        });
        await _cluster.AgreeAsync();
        await WriteAsync(6);
        await Wait.UntilAsync(async () =>
            await TiersAsync(1) is { RemoteEndOffset: 5, LocalStartOffset: 4, UploadLag.SegmentsCount: 0 });
    }

    public async ValueTask DisposeAsync()
    {
        await (_admin?.DisposeAsync() ?? default);
        await _cluster.DisposeAsync();
        _http.Dispose();
        _ports.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public async Task Commands_and_metrics_show_both_tiers()
    {
        await Wait.UntilAsync(async () => await TiersAsync(2) is { RemoteEndOffset: 5, UploadLag: null });
        var remoteBytes = Directory.GetFiles(Store, "*.log", SearchOption.AllDirectories)
            .Sum(path => new FileInfo(path).Length);

        var partition = JsonNode.Parse(await DescribeAsync("t", isJson: true))![0]!["partitions"]![0]!;
        Assert.Equal(0, (long)partition["startOffset"]!);
        Assert.Equal(remoteBytes, (long)partition["tiers"]!["remoteBytes"]!);
        Assert.Equal(remoteBytes / 5 * 2, (long)partition["tiers"]!["localBytes"]!);
        Assert.Matches(
            """
              PARTITION  LOCAL START    LOCAL  REMOTE END   REMOTE  UPLOAD LAG  OLDEST PENDING
                      0            4  1.3 KiB           5  3.3 KiB  none        [\d.]+ \w+
            $
            """,
            await DescribeAsync("t", isJson: false));
        Assert.DoesNotContain("tiers", await DescribeAsync("plain", isJson: true));
        Assert.DoesNotContain("REMOTE", await DescribeAsync("plain", isJson: false));

        var sizes = await ReplicaSizes.ReadAsync(_admin, Wait.Timeout());
        var metadata = (await _admin.DescribeTopicAsync("t")).Partitions[0];
        Assert.Equal(remoteBytes / 5, sizes.BytesToCopy(new("t", 0), metadata, wanted: [3]));

        var directories = JsonNode.Parse(await LogDirsAsync("t", isJson: true))!.AsArray();
        Assert.Equal([remoteBytes, 0], directories.Select(directory => (long)directory!["tiers"]!["remoteBytes"]!));
        Assert.Matches(@"t +0 +1.3 KiB +0 +no +4 +3.3 KiB +none", await LogDirsAsync("t", isJson: false));
        Assert.DoesNotContain("tiers", await LogDirsAsync("plain", isJson: true));
        Assert.DoesNotContain("REMOTE", await LogDirsAsync("plain", isJson: false));

        var printed = await new Executable(_scratch.Path)
            .SucceedAsync($"fastlog consume t -b {Options.BootstrapServers}");
        Assert.Equal("0\n1\n2\n3\n4\n5\n", printed.Replace(" ", "", StringComparison.Ordinal));

        var page = await ScrapeAsync();
        Assert.Equal(remoteBytes, page["fastlog_remote_size_bytes{topic=\"t\"}"]);
        Assert.Equal(remoteBytes, page[Kafka + "remotelogsizebytes{topic=\"t\"}"]);
        Assert.True(page["fastlog_remote_pending_age_seconds{topic=\"t\"}"] > 0);
        Assert.Equal(0, page["fastlog_remote_pending_overdue_seconds"]);
        Assert.Equal(5, page["fastlog_remote_segments{topic=\"t\"}"]);
        Assert.Equal(0, page["fastlog_partition_start_offset{topic=\"t\",partition=\"0\"}"]);
        Assert.Equal(0, page["kafka_log_log_logstartoffset{partition=\"0\",topic=\"t\"}"]);
        Assert.True(page["fastlog_remote_uploaded_bytes_total"] >= remoteBytes);
        Assert.True(page["fastlog_remote_downloaded_bytes_total"] >= remoteBytes / 5 * 4);
        Assert.True(page["fastlog_remote_requests_total{operation=\"put\"}"] >= 5);
        Assert.DoesNotContain("fastlog_remote_size_bytes{topic=\"plain\"}", page.Keys);
    }

    [Fact]
    public async Task A_coordinator_learns_the_age_of_tiered_and_of_distant_records_without_a_download()
    {
        await _admin.CreateTopicAsync(new NewTopic("far") { Replicas = [[2]] });
        await _admin.CreateTopicAsync(new NewTopic("__consumer_offsets") { Replicas = [[1]] });
        await _cluster.AgreeAsync();
        await using var producer = new Producer(new() { BootstrapServers = _cluster.BootstrapServers });
        await producer.ProduceAsync("far", new ProducerRecord());

        foreach (var name in (string[])["t", "far"])
        {
            await _admin.AlterGroupOffsetsAsync(
                name, new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new(name, 0)] = new(0) });
            await Wait.UntilAsync(async () =>
                (await ScrapeAsync()).GetValueOrDefault($"fastlog_group_behind_seconds{{group=\"{name}\"}}") > 0);
        }

        Assert.Equal(0, (await ScrapeAsync())["fastlog_remote_downloaded_bytes_total"]);
    }

    // KAFKA-19530
    [Fact]
    public async Task The_lag_keeps_rising_while_the_store_is_down_and_health_and_events_tell_of_it()
    {
        await UntilHealthAsync(HealthStatus.Ok, "uploads keep up; tiered partitions: 1");
        Directory.Move(Store, Store + ".away");

        await WriteAsync(2);
        await UntilHealthAsync(HealthStatus.Warning, "tiered storage fails on broker 1: ");
        await UntilMetricAsync("fastlog_remote_upload_lag_segments{topic=\"t\"}", count => count == 2);
        var waited = (await ScrapeAsync())["fastlog_remote_upload_lag_seconds"];
        await WriteAsync(3);

        await UntilMetricAsync(Kafka + "remotecopylagsegments", count => count == 5);
        await UntilMetricAsync("fastlog_remote_upload_lag_seconds", seconds => seconds > waited);
        var page = await ScrapeAsync();
        Assert.Equal(1, page["fastlog_remote_failing"]);
        Assert.True(page[Kafka + "remotecopyerrors_total"] > 0);
        Assert.Matches(@"3.3 KiB  3.3 KiB for [\d.]+ s", await DescribeAsync("t", isJson: false));
        Assert.Contains("tiered storage fails", await GetAsync("health"));
        await Wait.UntilAsync(async () =>
            (await _admin.ListBacklogsAsync(1)).Any(one => one is { Kind: "upload", Bytes: > 0, Problem: not null }));

        Directory.Move(Store + ".away", Store);
        await UntilHealthAsync(HealthStatus.Ok, "uploads keep up");
        await UntilMetricAsync("fastlog_remote_upload_lag_bytes{topic=\"t\"}", bytes => bytes == 0);
        await Wait.UntilAsync(async () => (await _admin.ListClusterEventsAsync(1)).Select(told => told.Kind).ToHashSet()
            .IsSupersetOf(["remote-storage-failing", "remote-storage-recovered"]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Verify_finds_a_lost_object_whose_records_alone_are_skipped_until_it_is_back(bool isRotten)
    {
        var led = Enumerable.Range(1, 1).ToLookup(id => id, _ => new TopicAndPartition("t", 0));
        var path = Directory.GetFiles(Store, $"{1:D20}-*.log", SearchOption.AllDirectories).Single();
        var bytes = await File.ReadAllBytesAsync(path);
        File.Delete(path);
        if (isRotten)
        {
            await File.WriteAllBytesAsync(path, [.. bytes[..^1], (byte)~bytes[^1]]);
            Assert.Empty(await VerifyAsync(readsStore: false));
        }

        var found = await VerifyAsync(readsStore: isRotten);
        Assert.Contains(Path.GetFileName(path), found["broker-1"]);
        Assert.Contains("t-0 offsets 1 to 1", found["lost-records"]);
        await UntilHealthAsync(HealthStatus.Warning, "tiered storage fails on broker 1: the store lacks 1 segment");

        Assert.Null(Assert.Single((await SkipDamageCommand.SkipAsync(_admin, led, true, Wait.Timeout())).Ranges).Error);
        Assert.Empty(await VerifyAsync(readsStore: true));
        Assert.Equal("02345", await ConsumeAsync());

        await File.WriteAllBytesAsync(path, bytes);
        Assert.Empty(await VerifyAsync(readsStore: true));
        Assert.Equal("012345", await ConsumeAsync());
        await UntilHealthAsync(HealthStatus.Ok, "uploads keep up");

        async Task<Dictionary<string, string>> VerifyAsync(bool readsStore) =>
            (await VerifyCommand.VerifyAsync(_admin, led, 0, Wait.Timeout(), readsStore)).Checks
                .Where(check => check.Status != HealthStatus.Ok)
                .ToDictionary(check => check.Name, check => check.Reason);

        async Task<string> ConsumeAsync() => string.Concat((await new Executable(_scratch.Path)
            .SucceedAsync($"fastlog consume t -b {Options.BootstrapServers}")).Where(char.IsDigit));
    }

    private async Task WriteAsync(int count)
    {
        await using var producer = new Producer(new() { BootstrapServers = _cluster.BootstrapServers });
        for (var i = 0; i < count; i++)
        {
            var value = Encoding.ASCII.GetBytes($"{_writtenCount++}".PadRight(600));
            await producer.ProduceAsync("t", new ProducerRecord { Value = value });
        }
    }

    private async Task<ReplicaTiers?> TiersAsync(int brokerId) =>
        (await _admin.DescribeLogDirsAsync(brokerId, ["t"]))[0].Replicas.SingleOrDefault()?.Tiers;

    private async Task<string> DescribeAsync(string topic, bool isJson)
    {
        using var text = new StringWriter();
        var metadata = await _admin.DescribeTopicAsync(topic);
        TopicOutput.Describe([await TopicDescription.ReadAsync(_admin, metadata, Wait.Timeout())], isJson, text);
        return text.ToString();
    }

    private async Task<string> LogDirsAsync(string topic, bool isJson)
    {
        using var text = new StringWriter();
        LogDirsOutput.Write(
            [.. await _admin.DescribeLogDirsAsync(1, [topic]), .. await _admin.DescribeLogDirsAsync(2, [topic])],
            withDetails: true,
            isJson,
            text);
        return text.ToString();
    }

    private Task UntilHealthAsync(HealthStatus status, string start) => Wait.UntilAsync(async () =>
        (await ClusterHealthCommand.CheckAsync(Options, Wait.Timeout())).Checks.Any(check =>
            check.Name == "remote-storage" && check.Status == status
            && check.Reason.StartsWith(start, StringComparison.Ordinal)));

    private Task UntilMetricAsync(string series, Func<double, bool> isExpected) =>
        Wait.UntilAsync(async () => isExpected((await ScrapeAsync())[series]), series);

    private async Task<string> GetAsync(string path)
    {
        using var response = await _http.GetAsync(new Uri($"http://127.0.0.1:{_ports[0]}/{path}"));
        return await response.Content.ReadAsStringAsync();
    }

    private async Task<Dictionary<string, double>> ScrapeAsync() => (await GetAsync("metrics")).Split('\n')
        .Select(line => line.Split(' '))
        .Where(words => words.Length == 2)
        .ToDictionary(words => words[0], words => double.Parse(words[1], CultureInfo.InvariantCulture));
}
