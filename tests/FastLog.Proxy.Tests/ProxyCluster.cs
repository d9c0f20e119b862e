using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Client.Properties;
using FastLog.Hosting;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Proxy.Tests;

/// <summary>Two nodes with logins, ACLs, a registry and a proxy. Node 1 leads all topics of the tests, so a request
/// to node 2 has to travel. The tests of a collection share it.</summary>
public sealed class ProxyCluster : IAsyncLifetime
{
    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly LoopbackCluster _ports = new("cHJveHktdGVzdHMtMDAwMA", 2);
    private NodeHost[] _nodes = [];
    private int _namesCount;

    public AdminClient Admin { get; private set; } = null!;

    public string Bootstrap => _ports.BootstrapServers;

    public NodeHost Node(int id) => _nodes[id - 1];

    public Caller Root(int node = 2) => As("root", node);

    public Caller As(string user, int node = 2) => new(new($"http://{Node(node).RestProxyEndPoints[0]}/"), user);

    public async ValueTask InitializeAsync()
    {
        _nodes = await Task.WhenAll(StartAsync(1), StartAsync(2));
        Admin = new(new ClientOptions { BootstrapServers = Bootstrap });
        await AddUserAsync("root");
    }

    /// <summary>A user whose password is its name.</summary>
    public async Task<string> AddUserAsync(string? name = null)
    {
        name ??= $"user-{Interlocked.Increment(ref _namesCount)}";
        await Admin.SetPasswordAsync(name, name, ["SCRAM-SHA-256"]);
        await SettleAsync();
        return name;
    }

    public async Task<string> AddTopicAsync(int partitionsCount = 1, params (string Key, string Value)[] configs)
    {
        var name = $"topic-{Interlocked.Increment(ref _namesCount)}";
        await Admin.CreateTopicAsync(new NewTopic(name)
        {
            Replicas = [.. Enumerable.Repeat<int[]>([1], partitionsCount)],
            Configs = configs.ToDictionary(),
        });
        await SettleAsync();
        return name;
    }

    public async Task AllowAsync(string user, AclOperation operation, string topic, string host = "*")
    {
        await Admin.CreateAclsAsync([new(
            AclResourceType.Topic, topic, AclPatternType.Literal, $"User:{user}", host, operation,
            AclPermissionType.Allow)]);
        await SettleAsync();
    }

    /// <summary>Waits until both nodes know what the controller has done so far.</summary>
    public Task SettleAsync()
    {
        var offset = _nodes.Max(node => node.Server.Image.LastOffset);
        return Wait.UntilAsync(() => _nodes.All(node => node.Server.Image.LastOffset >= offset));
    }

    /// <summary>A Kafka client that logs in as that user.</summary>
    public Producer ProducerOf(string user) => new(KafkaProperties.ToProducerOptions(new Dictionary<string, string>
    {
        ["bootstrap.servers"] = Node(1).EndPoints.First(one => one.Name == "SASL_PLAINTEXT").EndPoint.ToString(),
        ["security.protocol"] = "SASL_PLAINTEXT",
        ["sasl.mechanism"] = "SCRAM-SHA-256",
        ["sasl.username"] = user,
        ["sasl.password"] = user,
    }));

    /// <summary>The first records of a partition, read over Kafka's protocol.</summary>
    public async Task<List<ConsumedRecord>> ConsumeAsync(string topic, int count, int partition = 0)
    {
        await using var consumer = new Consumer(new ConsumerOptions { BootstrapServers = Bootstrap });
        consumer.Assign(new TopicAndPartition(topic, partition), StartPosition.Earliest);
        return await consumer.RecordsAsync(Wait.Timeout()).Take(count).ToListAsync();
    }

    public async Task<long> EndOfAsync(string topic, int partition = 0) =>
        (long)(await Root().AskAsync($"topics/{topic}/partitions/{partition}/offsets")).Json["end_offset"]!;

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        _ports.Dispose();
        _scratch.Dispose();
    }

    private Task<NodeHost> StartAsync(int id) => NodeHost.StartAsync(
        Path.Combine(_scratch.Path, $"{id}"),
        [
            .. _ports.PropertiesOf(id).Select(
                line => line.StartsWith("listeners=") ? line + ",SASL_PLAINTEXT://127.0.0.1:0" : line),
            ScratchDirectory.SmallJournal,
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms=SCRAM-SHA-256",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:root;User:ANONYMOUS",
            "schema.registry.listeners=http://127.0.0.1:0",
            "rest.proxy.listeners=http://127.0.0.1:0",
            "transaction.state.log.replication.factor=1",
            "transaction.state.log.min.isr=1",
            "transaction.state.log.num.partitions=1",
            "controlled.shutdown.enable=false",
        ]);
}

[CollectionDefinition(nameof(ProxyCluster))]
public sealed class SharedCluster : ICollectionFixture<ProxyCluster>;

/// <summary>What the proxy has answered.</summary>
public sealed record Reply(int Status, string Text)
{
    public JsonNode Json => JsonNode.Parse(Text)!;

    /// <summary>The reports of version 3.</summary>
    public JsonNode[] Lines =>
        [.. Text.Split("\r\n", StringSplitOptions.RemoveEmptyEntries).Select(one => JsonNode.Parse(one)!)];

    public long?[] Offsets => [.. Json["offsets"]!.AsArray().Select(one => (long?)one!["offset"])];

    public void AssertRefused(int errorCode, string words)
    {
        Assert.True((int?)Json["error_code"] == errorCode, Text);
        Assert.StartsWith($"{Status}", $"{errorCode}");
        Assert.Contains(words, (string)Json["message"]!);
    }
}

/// <summary>Asks a proxy as curl would.</summary>
public sealed record Caller(Uri Url, string? User, HttpClient? Client = null)
{
    private static readonly HttpClient Shared = new();

    public string? Password { get; init; } = User;

    public Action<HttpRequestMessage>? Change { get; init; }

    public static string TypeOf(string format) => $"application/vnd.kafka.{format}.v2+json";

    public Task<Reply> WriteAsync(string topic, object body, string format = "json") =>
        PostAsync($"topics/{topic}", body as string ?? JsonSerializer.Serialize(body), TypeOf(format));

    public Task<Reply> WriteValuesAsync(string topic, params object?[] values) =>
        WriteAsync(topic, new { records = values.Select(value => new { value }) });

    public Task<Reply> WriteRecordsAsync(string topic, string body) =>
        PostAsync($"v3/clusters/any/topics/{topic}/records", body, "application/json");

    public Task<Reply> PostAsync(string path, string body, string type) =>
        SendAsync(new(HttpMethod.Post, Url + path) { Content = new StringContent(body, Encoding.UTF8, type) });

    public Task<Reply> AskAsync(string path, string? format = null)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, Url + path);
        request.Headers.Accept.ParseAdd(format is null ? "*/*" : TypeOf(format));
        return SendAsync(request);
    }

    public async Task<Reply> SendAsync(HttpRequestMessage request)
    {
        request.Headers.Authorization = User is null ? null : AuthenticationHeaderValue.Parse(Login);
        Change?.Invoke(request);
        using var response = await (Client ?? Shared).SendAsync(request);
        return new((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public string Login => "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes($"{User}:{Password}"));
}
