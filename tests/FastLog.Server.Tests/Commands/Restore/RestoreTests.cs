using System.Text;
using System.Text.Json;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Security.Authorization;
using FastLog.Server.Commands.Restore;
using FastLog.Server.Commands.Topics;
using FastLog.Storage;
using FastLog.Testing.Brokers;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;
using FastLog.Tiering.Stores;
using ConfigResourceType = FastLog.Client.ConfigResourceType;

namespace FastLog.Server.Tests.Commands.Restore;

/// <summary>Clusters follow each other on one directory store, all with the same cluster id. Each record has a segment
/// of its own, so all but the newest are uploaded.</summary>
[Trait("Speed", "Slow")]
public sealed class RestoreTests : IAsyncLifetime
{
    private static readonly RestoreOptions Executing = new() { Executes = true };

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private BrokerCluster? _cluster;
    private AdminClient _admin = null!;

    private string StorePath => Path.Combine(_scratch.Path, "store");

    private string Url => $"file://{StorePath}";

    private MetadataImage Image => _cluster![1].Image;

    public Task InitializeAsync()
    {
        Directory.CreateDirectory(StorePath);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await LoseAsync();
        _scratch.Dispose();
    }

    [Fact]
    public async Task A_cluster_comes_back_and_does_so_again_when_it_is_lost_again()
    {
        await ReplaceAsync(1, "log.retention.ms=-1");
        await _admin.CreateTopicAsync(new NewTopic("plain", 3) { Configs = Configs("cleanup.policy=compact") });
        await _admin.IncrementalAlterConfigsAsync(
            ConfigResourceType.Broker, "", [new("message.max.bytes", ConfigChangeKind.Set, "77777")]);
        await CreateAsync("t");
        await WriteAsync("t", 0, 6);
        await _admin.DeleteRecordsAsync(new("t", 0), 2);
        await Wait.UntilAsync(() => Objects("t", ".start").Any(path => ObjectNames.Parse(path)?.FirstOffset == 2));
        var (first, producerId) = (Image.ClusterFolder!.Id, Image.NextProducerId);
        await ReplaceAsync(1);
        var fastlog = new Executable(_scratch.Path);
        var line = $"fastlog cluster restore -b {_cluster!.BootstrapServers} --override {TieringConfig.UrlKey}={Url}";

        var preview = await fastlog.SucceedAsync(line);
        Assert.Matches(@"\nt +1 +1 +3 +3 .* to restore\n", preview);
        Assert.Contains("t: gets retention.ms=-1", preview, StringComparison.Ordinal);
        Assert.Equal((0, null), (Image.TopicsCount, Image.ClusterFolder));
        using var done = JsonDocument.Parse(
            await fastlog.SucceedAsync($"{line} --execute --old-cluster-is-gone --json"));

        Assert.Equal(
            ["empty", "restored"],
            done.RootElement.GetProperty("topics").EnumerateArray()
                .Select(one => one.GetProperty("state").GetString()));
        Assert.Equal(3, Image.FindTopic("plain")!.PartitionsCount);
        Assert.Equal("compact", Image.FindTopic("plain")!.Overrides["cleanup.policy"]);
        Assert.Equal("-1", Image.FindTopic("t")!.Overrides["retention.ms"]);
        Assert.Equal("77777", Image.FindConfigs(ConfigResource.AllBrokers)["message.max.bytes"]);
        Assert.True(Image.NextProducerId > producerId);
        await WriteAsync("t", 5, 8);
        Assert.Equal([2, 3, 4, 5, 6, 7], await ReadAsync("t", 7));
        Assert.All((await RestoreAsync(Executing, first)).Topics, one => Assert.Equal(RestoreState.Exists, one.State));

        producerId = Image.NextProducerId;
        await ReplaceAsync(1);
        var choice = await Assert.ThrowsAsync<InvalidDataException>(() => RestoreAsync(Executing));
        Assert.Contains($"{first:N}", choice.Message, StringComparison.Ordinal);
        await RestoreAsync(Executing, first);
        Assert.True(Image.NextProducerId > producerId);
        await WriteAsync("t", 7, 9);
        Assert.Equal([2, 3, 4, 5, 6, 7, 8], await ReadAsync("t", 8));
    }

    [Fact]
    public async Task Nothing_is_given_up_unless_the_operator_says_so()
    {
        await ReplaceAsync(2);
        await CreateAsync("damaged");
        await CreateAsync("wide", replicationFactor: 2);
        await WriteAsync("damaged", 0, 5);
        await WriteAsync("wide", 0, 3);
        var old = Image.ClusterFolder!.Id;
        await ReplaceAsync(1);
        var damaged = Objects("damaged", ".manifest")[1];
        await File.WriteAllTextAsync(damaged, "{");

        var refused = await RestoreAsync(Executing);

        Assert.True(refused.HasFailures());
        Assert.Equal(0, Image.TopicsCount);
        Assert.Contains("--skip-damage", refused.Topics[0].Error, StringComparison.Ordinal);
        Assert.Equal("damage costs partition 0 the offsets 0 to 1", refused.Topics[0].Notes[0]);
        Assert.Contains(Path.GetFileName(damaged), refused.Topics[0].Notes[1], StringComparison.Ordinal);
        Assert.Contains("--replication-factor", refused.Topics[1].Error, StringComparison.Ordinal);

        var allowed = Executing with { SkipsDamage = true, ReplicationFactorMax = 1 };
        await RestoreAsync(allowed with { Topics = new TopicPattern(["w.*"]) });
        Assert.Equal(["wide"], Image.Topics.Select(topic => topic.Name));
        var rest = await RestoreAsync(allowed, old);

        Assert.Equal([RestoreState.Restored, RestoreState.Exists], rest.Topics.Select(topic => topic.State));
        Assert.Equal([2, 3], await ReadAsync("damaged", 3));
        Assert.Equal([0, 1], await ReadAsync("wide", 1));
    }

    [Fact]
    public async Task A_new_cluster_with_the_old_id_and_topic_names_leaves_the_old_objects_alone()
    {
        await ReplaceAsync(1);
        await CreateAsync("t");
        await WriteAsync("t", 0, 4);
        var old = Image.ClusterFolder!.Id;
        await ReplaceAsync(1);
        var before = Directory.GetFiles(StorePath, "*.log", SearchOption.AllDirectories);
        await CreateAsync("t");
        await WriteAsync("t", 0, 6);

        var clash = Assert.Single((await RestoreAsync(Executing, old)).Topics);
        await _admin.DeleteTopicAsync("t");
        await Wait.UntilAsync(() => Objects("t", ".log").Length == before.Length);
        await RestoreAsync(Executing, old);

        Assert.Contains("Another topic", clash.Error, StringComparison.Ordinal);
        Assert.Equal([0, 1, 2], await ReadAsync("t", 2));
    }

    [Fact]
    public async Task It_takes_a_confirmation_the_same_store_and_the_right_to_alter_the_cluster()
    {
        await ReplaceAsync(1);
        await CreateAsync("t");
        await WriteAsync("t", 0, 2);
        await ReplaceAsync(
            1,
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true");
        var all = new AclBinding(
            AclResourceType.Cluster, AclBinding.ClusterName, AclPatternType.Literal, "User:ANONYMOUS", "*",
            AclOperation.All, AclPermissionType.Allow);
        await _admin.CreateAclsAsync(
            [all, all with { Operation = AclOperation.Alter, Permission = AclPermissionType.Deny }]);

        var (exitCode, _, errors) = await new Executable(_scratch.Path).RunAsync("fastlog cluster restore --execute");
        var store = LiveBrokerConfig.Defaults.Given.Tiering with { Url = Url };
        var otherStore = await Assert.ThrowsAsync<ConfigException>(
            () => NewBrokers.DescribeAsync(_admin, store with { Url = $"{Url}-copy" }, Wait.Timeout()));
        await Assert.ThrowsAsync<ConfigException>(() => NewBrokers.DescribeAsync(
            _admin, store with { S3 = new() { Endpoint = new Uri("http://127.0.0.1:1") } }, Wait.Timeout()));
        var denied = Assert.Single((await RestoreAsync(Executing)).Topics);

        Assert.Equal(2, exitCode);
        Assert.Contains("--old-cluster-is-gone", errors, StringComparison.Ordinal);
        Assert.Contains($"broker 1 uses {Url},", otherStore.Message, StringComparison.Ordinal);
        Assert.Contains(ErrorCode.ClusterAuthorizationFailed.Name(), denied.Error, StringComparison.Ordinal);
        Assert.Equal(0, Image.TopicsCount);
    }

    private static byte[] ValueOf(long offset) => Encoding.ASCII.GetBytes($"amount={offset}".PadRight(600));

    private static Dictionary<string, string> Configs(params string[] pairs) =>
        pairs.Select(pair => pair.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]);

    private string[] Objects(string folder, string suffix) =>
    [
        .. Directory.GetDirectories(StorePath, $"{folder}-*")
            .SelectMany(path => Directory.GetFiles(path, $"*{suffix}", SearchOption.AllDirectories)).Order(),
    ];

    private async Task LoseAsync()
    {
        if (_cluster is not null)
        {
            await _admin.DisposeAsync();
            await _cluster.DisposeAsync();
            _cluster = null;
        }
    }

    private async Task ReplaceAsync(int brokersCount, params string[] properties)
    {
        if (_cluster is not null)
        {
            await Wait.UntilAsync(IsDescribed);
        }

        await LoseAsync();
        _cluster = new BrokerCluster(
            brokersCount,
            _ => [$"fastlog.remote.storage.url={Url}", "remote.log.manager.task.interval.ms=20", .. properties]);
        _admin = new AdminClient(new ClientOptions { BootstrapServers = _cluster.BootstrapServers });
        await _cluster.InitializeAsync();
        await Wait.UntilAsync(() => Image.Brokers.ToArray().Count(broker => broker.IsActive) == brokersCount);
    }

    private bool IsDescribed()
    {
        try
        {
            return Directory.GetFiles(Path.Combine(StorePath, Image.ClusterFolder!.Prefix), "*.json") is [var only]
                && ClusterManifest.Decode(File.ReadAllBytes(only)) is var manifest
                && (manifest.Topics.Count, manifest.NextProducerId) == (Image.TopicsCount, Image.NextProducerId);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private async Task CreateAsync(string topic, short replicationFactor = 1)
    {
        await _admin.CreateTopicAsync(new NewTopic(topic, 1, replicationFactor)
        {
            Configs = Configs("remote.storage.enable=true", "segment.bytes=1000"),
        });
        await _cluster!.AgreeAsync();
    }

    private async Task WriteAsync(string topic, long firstOffset, long endOffset)
    {
        await using var producer = new Producer(new() { BootstrapServers = _cluster!.BootstrapServers });
        for (var offset = firstOffset; offset < endOffset; offset++)
        {
            await producer.ProduceAsync(topic, new ProducerRecord { Value = ValueOf(offset) });
        }

        await Wait.UntilAsync(() => Image.FindTopic(topic)!.Remote!.LogOf(0).EndOffset == endOffset - 1);
    }

    private async Task<List<long>> ReadAsync(string topic, long lastOffset)
    {
        await using var consumer = new Consumer(new ConsumerOptions { BootstrapServers = _cluster!.BootstrapServers });
        await consumer.AssignTopicAsync(topic, StartPosition.Earliest, Wait.Timeout());
        List<long> offsets = [];
        while (!offsets.Contains(lastOffset))
        {
            using var records = await consumer.ReadAsync(Wait.Timeout());
            foreach (var record in records.ToList())
            {
                Assert.Equal(ValueOf(record.Offset), record.Value!.Value.ToArray());
                offsets.Add(record.Offset);
            }
        }

        return offsets;
    }

    private async Task<RestoreReport> RestoreAsync(RestoreOptions options, Guid? from = null)
    {
        var config = LiveBrokerConfig.Defaults.Given.Tiering with { Url = Url };
        using var store = ObjectStores.Open(config, new PosixFileSystem())!;
        var survey = new StoreSurvey(store, TimeSpan.Zero);
        var contents = await StoreContents.ReadAsync(survey, Wait.Timeout());
        var run = new RestoreRun(_admin, survey, contents, contents.Choose(from?.ToString("N"), Url), options);
        return await run.RunAsync(await NewBrokers.DescribeAsync(_admin, config, Wait.Timeout()), Wait.Timeout());
    }
}
