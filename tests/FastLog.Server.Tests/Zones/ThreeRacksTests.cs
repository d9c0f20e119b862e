using FastLog.Client;
using FastLog.Client.Properties;
using FastLog.Operations.Moves;
using FastLog.Operations.Zones;
using FastLog.Server.Commands.Zones;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Zones;

/// <summary>Broker N is in rack rN, behind a proxy. Every client id holds the number of its client's rack.</summary>
[Trait("Speed", "Slow")]
public sealed class ThreeRacksTests : IAsyncLifetime
{
    private const int PartitionsCount = 6;
    private const int RecordsCount = 12_000;
    private const int RecordBytes = 1_000;
    private const double Payload = RecordsCount * RecordBytes;

    private readonly ITestOutputHelper _output;
    private readonly BrokerCluster _brokers;
    private readonly CountingProxy[] _proxies;
    private readonly AdminClient _admin;

    public ThreeRacksTests(ITestOutputHelper output)
    {
        _output = output;
        _brokers = new(3, PropertiesOf);
        _proxies = [.. _brokers.BootstrapServers.Split(',').Select(address => new CountingProxy(address))];
        _admin = new(new() { BootstrapServers = Bootstrap });
    }

    private string Bootstrap => _proxies[0].Address;

    public ValueTask InitializeAsync() => _brokers.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _brokers.DisposeAsync();
        Array.ForEach(_proxies, proxy => proxy.Dispose());
    }

    [Fact]
    public async Task Only_replication_crosses_after_the_remedies_and_the_brokers_count_what_the_proxies_do()
    {
        var plain = await MeasureAsync("plain", "none", isRackAware: false, readsNearby: false);
        Assert.Equal(3, plain.Remedies.Count);
        Assert.All(plain.Remedies, remedy => Assert.InRange(remedy.SavedBytes / Payload, 0.6, 0.75));

        ZoneReport[] remedied =
        [
            await MeasureAsync("pinned", "racks:r1", isRackAware: false, readsNearby: true),
            await MeasureAsync("aware", "none", isRackAware: true, readsNearby: true),
        ];

        Assert.All(remedied, report =>
        {
            Assert.Equal("replicate", Assert.Single(report.Paths, path => path.BetweenBytes > 0).Path);
            Assert.Empty(report.Remedies);
        });
        var token = Wait.Timeout();
        Assert.Empty((await TopicPreferences.CheckAsync(_admin, await _admin.DescribeBrokersAsync(), token))!);
        Assert.Equal(["pinned"], (await ClusterLayout.ReadAsync(_admin, token)).Preferences.Keys);
    }

    [Fact]
    public async Task A_client_is_placed_by_its_rack_its_id_or_its_address_and_is_unknown_otherwise()
    {
        await _admin.CreateTopicAsync(new NewTopic("t") { Replicas = [[1]] });
        await _brokers.AgreeAsync();

        Assert.Null(await FindRackAsync("track=r2", null));
        Assert.Equal("r2", await FindRackAsync("app,rack=r2", null));
        Assert.Equal("r3", await FindRackAsync("app,rack=r2", "r3"));
        Assert.Equal("other", await FindRackAsync("app", "made-up"));
        await Assert.ThrowsAnyAsync<KafkaException>(() => SetNetworksAsync("r1:127.0.0.1"));
        await SetNetworksAsync("r1:127.0.0.0/8,office:127.0.0.0/24");
        await Wait.UntilAsync(async () => await FindRackAsync("app", null) == "office");
        var total = (await ReportAsync([])).Flows.Sum(flow => flow.Bytes);
        Assert.Equal(total, _brokers.Measure(1, "fastlog.rack.traffic"));

        Task SetNetworksAsync(string value) => _admin.IncrementalAlterConfigsAsync(
            ConfigResourceType.Broker, "", [new("fastlog.client.racks", ConfigChangeKind.Set, value)]);

        // A rack-aware producer without a leader in its rack writes to any partition.
        async Task<string?> FindRackAsync(string id, string? rack)
        {
            var before = await RackSample.ReadAsync(_admin, Wait.Timeout());
            var options = new ProducerOptions { BootstrapServers = Bootstrap, ClientId = id, ClientRack = rack };
            await using var producer = new Producer(options with { PartitionerRackAware = rack is not null });
            await producer.ProduceAsync("t", new ProducerRecord { Value = new byte[1] });
            return Assert.Single((await ReportAsync(before)).Flows).From;
        }
    }

    [Fact]
    public async Task A_group_follows_its_replicas_from_rack_to_rack()
    {
        await _admin.CreateTopicAsync(new NewTopic("t") { Replicas = [[1], [2]] });
        await _brokers.AgreeAsync();
        await using var first = Join("r1");
        await using var second = Join("r2");
        await UntilAssignedAsync("r1:0 r2:1");

        await _admin.AlterPartitionReassignmentsAsync(
            new Dictionary<TopicAndPartition, IReadOnlyList<int>?> { [new("t", 0)] = [2], [new("t", 1)] = [1] });

        await UntilAssignedAsync("r1:1 r2:0");

        Consumer Join(string rack)
        {
            var options = new ConsumerOptions { BootstrapServers = Bootstrap, ClientId = rack, ClientRack = rack };
            var consumer = new Consumer(options with { GroupId = "g", GroupProtocol = GroupProtocol.Consumer });
            consumer.Subscribe(["t"]);
            return consumer;
        }

        Task UntilAssignedAsync(string wanted) => Wait.UntilAsync(async () =>
            (await _admin.ListGroupsAsync()).Count > 0 && wanted == string.Join(
                ' ',
                from member in (await _admin.DescribeGroupAsync("g")).Members
                from target in member.TargetAssignment
                orderby member.ClientId
                select $"{member.ClientId}:{target.Partition}"));
    }

    [Fact]
    public async Task A_move_has_succeeded_although_the_controller_has_sorted_its_replicas()
    {
        await _admin.CreateTopicAsync(new NewTopic("t")
        {
            Replicas = [[1, 2]],
            Configs = new Dictionary<string, string> { ["fastlog.leaders.preference"] = "racks:r1" },
        });
        await _brokers.AgreeAsync();
        var run = new MoveRun(_admin, throttleBytesPerSecond: null);
        var begun = await run.BeginAsync(new(false, [new("t", 0, [1, 2], [3, 1], null)]), Wait.Timeout());
        await Wait.UntilAsync(async () =>
            (await _admin.ListTopicsAsync()).Single(topic => topic.Name == "t").Partitions[0].Replicas is [1, 3]);

        var moved = await run.FinishAsync(begun, removesThrottle: false, Wait.Timeout());

        Assert.Null(Assert.Single(moved.Partitions).Error);
    }

    private IEnumerable<string> PropertiesOf(int id) =>
    [
        $"broker.rack=r{id}",
        "offsets.topic.num.partitions=1",
        "group.consumer.min.heartbeat.interval.ms=100",
        "group.consumer.heartbeat.interval.ms=100",
        $"advertised.listeners=PLAINTEXT://{_proxies[id - 1].Address}",
        "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector",
    ];

    private async Task<ZoneReport> ReportAsync(RackSample[] before) => ZoneReport.Of(Array.ConvertAll(
        await RackSample.ReadAsync(_admin, Wait.Timeout()),
        sample => sample.Since(Array.Find(before, one => one.BrokerId == sample.BrokerId))));

    private async Task<ZoneReport> MeasureAsync(string topic, string preference, bool isRackAware, bool readsNearby)
    {
        await _admin.CreateTopicAsync(new NewTopic(topic, PartitionsCount, 3)
        {
            Configs = new Dictionary<string, string> { ["fastlog.leaders.preference"] = preference },
        });
        await _brokers.AgreeAsync();
        var before = await RackSample.ReadAsync(_admin, Wait.Timeout());
        Array.ForEach(_proxies, proxy => proxy.Bytes.Clear());
        await ProduceAsync(topic, isRackAware);
        await ConsumeAsync(topic, readsNearby);

        var report = await ReportAsync(before);
        using var text = new StringWriter();
        ZonesOutput.Write(report, text);
        _output.WriteLine($"{text}");
        foreach (var (path, prefix) in report.Paths.Zip(["producer-", "broker-", "consumer-"]))
        {
            var crossed = _proxies.Index().Sum(proxy => proxy.Item.Bytes
                .Where(one => one.Key.StartsWith(prefix, StringComparison.Ordinal))
                .Sum(one => one.Key[prefix.Length] - '1' == proxy.Index ? 0 : one.Value));
            _output.WriteLine($"{topic}, {path.Path}: brokers count {path.BetweenBytes}, proxies {crossed}");

            // Requests for metadata and redirections cross even where no record does.
            Assert.InRange(crossed, 0.95 * path.BetweenBytes, Math.Max(1.05 * path.BetweenBytes, Payload / 100));
        }

        return report;
    }

    private async Task ProduceAsync(string topic, bool isRackAware)
    {
        await using var producer = new Producer(KafkaProperties.ToProducerOptions(new Dictionary<string, string>
        {
            ["bootstrap.servers"] = Bootstrap,
            ["client.id"] = "producer-1",
            ["client.rack"] = "r1",
            ["partitioner.rack.aware"] = isRackAware ? "true" : "false",
        }));
        var record = new ProducerRecord { Value = new byte[RecordBytes] };
        await Task.WhenAll(Enumerable.Range(0, RecordsCount).Select(SendAsync));

        async Task SendAsync(int _) => await producer.ProduceAsync(topic, record);
    }

    private async Task ConsumeAsync(string topic, bool readsNearby)
    {
        var options = new ConsumerOptions { BootstrapServers = Bootstrap, ClientId = "consumer-2,rack=r2" };
        await using var consumer = new Consumer(options with { ClientRack = readsNearby ? "r2" : null });
        for (var index = 0; index < PartitionsCount; index++)
        {
            consumer.Assign(new TopicAndPartition(topic, index), StartPosition.Earliest);
        }

        for (var count = 0; count < RecordsCount;)
        {
            using var fetched = await consumer.ReadAsync(Wait.Timeout());
            count += fetched.ToList().Count;
        }
    }
}
