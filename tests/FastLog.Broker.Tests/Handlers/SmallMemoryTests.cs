using FastLog.Broker.Tests.Harness;
using FastLog.Configs;
using FastLog.Hosting;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Handlers;

/// <summary>A broker whose defaults were lowered, as a memory limit does it.</summary>
public sealed class SmallMemoryTests
{
    private const sbyte Topic = 2;
    private const sbyte BrokerType = 4;

    [Fact]
    public async Task A_raised_limit_on_batches_takes_effect_or_is_refused_with_the_memory_that_it_needs()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var host = await StartAsync(scratch, "socket.request.max.bytes", "4259840");
        using var client = new TestClient(host.Server.EndPoints[0].EndPoint);
        var request = new CreateTopicsRequest();
        foreach (var (name, bytes) in new[] { ("fits", "4194304"), ("large", "20971520") })
        {
            var topic = request.Topics.Add();
            (topic.Name, topic.NumPartitions, topic.ReplicationFactor) = (name, 1, 1);
            var config = topic.Configs.Add();
            (config.Name, config.Value) = ("max.message.bytes", bytes);
        }

        var created = client.Send(request, 7).Topics.ToDictionary(topic => topic.Name);
        var ofTopic = client.Configure(Topic, "fits", ("max.message.bytes", "20971520"));
        var ofBrokers = client.Configure(BrokerType, "", ("message.max.bytes", "20971520"));

        Assert.Equal(ErrorCode.None, client.TryProduce("fits", TestBatch.Of(new string('x', 4_194_000))).ErrorCode);
        AssertRefused(created["large"].ErrorCode, created["large"].ErrorMessage);
        AssertRefused(ofTopic.ErrorCode, ofTopic.ErrorMessage);
        AssertRefused(ofBrokers.ErrorCode, ofBrokers.ErrorMessage);
        Assert.Null(host.Server.Image.FindTopic("large"));

        static void AssertRefused(ErrorCode error, string? message)
        {
            Assert.Equal(ErrorCode.InvalidConfig, error);
            Assert.Contains("needs a memory limit of 640 MiB", message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("fastlog-restore")]
    [InlineData("old->new|MirrorSourceConnector|replication-target-admin")]
    public async Task A_copy_brings_along_a_limit_on_batches_that_the_memory_cannot_serve(string clientId)
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var host = await StartAsync(scratch, "socket.request.max.bytes", "4259840");
        using var client = new TestClient(host.Server.EndPoints[0].EndPoint) { ClientId = clientId };
        var request = new CreateTopicsRequest();
        var topic = request.Topics.Add();
        (topic.Name, topic.NumPartitions, topic.ReplicationFactor) = ("t", 1, 1);
        var config = topic.Configs.Add();
        (config.Name, config.Value) = ("max.message.bytes", "100663296");

        Assert.Equal(ErrorCode.None, client.Send(request, 7).Topics[0].ErrorCode);
        Assert.Equal(ErrorCode.None, client.Configure(Topic, "t", ("max.message.bytes", "20971520")).ErrorCode);
        Assert.Equal(ErrorCode.None, client.Configure(BrokerType, "", ("message.max.bytes", "20971520")).ErrorCode);
    }

    [Fact]
    public async Task The_listener_between_brokers_is_exempt_from_the_default_limit_on_connections()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var host = await StartAsync(
            scratch,
            "max.connections",
            "1",
            "listeners=PLAINTEXT://127.0.0.1:0,NODES://127.0.0.1:0",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,NODES:PLAINTEXT",
            "inter.broker.listener.name=NODES");
        using var first = new TestClient(host.Server.EndPoints[0].EndPoint);
        first.CreateTopic("t");

        using var other = new TestClient(host.Server.EndPoints[1].EndPoint);

        Assert.Equal(ErrorCode.None, other.Send(new FetchRequest { MaxWaitMs = 0 }, 12).ErrorCode);
    }

    [Fact]
    public async Task Nodes_and_operators_get_in_when_clients_have_taken_all_connections()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var host = await StartAsync(scratch, "max.connections", "1");
        var address = host.Server.EndPoints[0].EndPoint;
        using var first = new TestClient(address);
        first.CreateTopic("t");
        using var producer = new TestClient(address);
        using var admin = new TestClient(address);
        using var node = new TestClient(address) { ClientId = "broker-2-fetcher" };

        producer.SendOnly(producer.Frame(new InitProducerIdRequest(), 4));

        Assert.True(producer.IsClosedByBroker());
        Assert.Equal(ErrorCode.None, admin.Configure(Topic, "t", ("retention.ms", "5000")).ErrorCode);
        Assert.Equal(ErrorCode.None, node.Send(new FetchRequest { MaxWaitMs = 0 }, 12).ErrorCode);
    }

    private static Task<NodeHost> StartAsync(ScratchDirectory scratch, string key, string lowered, params string[] more)
    {
        var properties = ServerProperties.Empty.With(
        [
            "listeners=PLAINTEXT://127.0.0.1:0", "http.listeners=", $"log.dirs={scratch.Path}",
            ScratchDirectory.SmallJournal,
        ]).With(more);
        var config = BrokerConfig.Parse(properties, "localhost").Config;
        return NodeHost.StartAsync(config.WithDefaults(new Dictionary<string, string> { [key] = lowered }));
    }
}
