using System.Net;
using System.Net.Sockets;
using FastLog.Client;
using FastLog.Network;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;
using Kafka = Confluent.Kafka;

namespace FastLog.Embedded.Tests;

[Trait("Speed", "Slow")]
public sealed class EmbeddedBrokerTests : OtherSystem
{
    private const string ClusterId = "MTIzNDU2Nzg5MDEyMzQ1Ng";

    [Fact]
    public async Task Many_run_side_by_side_and_leave_nothing_behind()
    {
        var brokers = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => StartAsync()));

        await Task.WhenAll(brokers.Select(async broker =>
        {
            await using (broker)
            {
                await broker.CreateTopicAsync(new("same"));
                await Clients.ProduceAsync(Clients.ConfigOf(broker), "same", broker.DataDirectory);
                Assert.Equal([broker.DataDirectory], await Clients.ConsumeAsync(Clients.ConfigOf(broker), "same", 1));
            }

            Assert.False(Directory.Exists(broker.DataDirectory));
            await broker.DisposeAsync();
            await Assert.ThrowsAsync<ObjectDisposedException>(() => broker.Nodes[0].StartAsync());
            await Assert.ThrowsAsync<ObjectDisposedException>(() => broker.CreateTopicAsync(new("late")));
        }));

        Assert.Empty(Log.Of(LogLevel.Error));
    }

    [Fact]
    public async Task Large_and_compressed_records_need_no_native_code()
    {
        await using var broker = await StartAsync();
        string[] codecs = ["none", "gzip", "snappy", "lz4", "zstd"];
        var large = new string('x', 500_000);

        foreach (var codec in codecs)
        {
            await Clients.ProduceAsync(Clients.ConfigOf(broker, $"compression.type={codec}"), "t", codec + large);
        }

        Assert.Equal(
            codecs.Select(codec => codec + large),
            await Clients.ConsumeAsync(Clients.ConfigOf(broker), "t", codecs.Length));
    }

    [Fact]
    public async Task Only_what_a_transaction_commits_is_read()
    {
        await using var broker = await StartAsync(options => options.Topics.Add(new("t")));
        using var producer =
            new Kafka.ProducerBuilder<string, string>(Clients.ConfigOf(broker, "transactional.id=one")).Build();
        producer.InitTransactions(Wait.Limit);

        producer.BeginTransaction();
        await producer.ProduceAsync("t", new() { Value = "aborted" });
        producer.AbortTransaction(Wait.Limit);
        producer.BeginTransaction();
        await producer.ProduceAsync("t", new() { Value = "committed" });
        producer.CommitTransaction(Wait.Limit);

        Assert.Equal(["committed"], await Clients.ConsumeAsync(Clients.ConfigOf(broker), "t", 1));
    }

    [Fact]
    public async Task Topics_have_their_partitions_and_configs_and_are_compacted_and_deleted()
    {
        await using var broker = await StartAsync(options =>
        {
            options.Topics.Add(new("wide", Partitions: 20));
            options.Topics.Add(new("table") { Configs = { ["cleanup.policy"] = "compact" } });
            options.Topics[^1].Configs["segment.bytes"] = "130";
            options.Properties["log.cleaner.backoff.ms"] = "10";
            options.Properties["log.segment.delete.delay.ms"] = "0";
        });
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = broker.BootstrapServers });
        Assert.Equal(20, (await admin.DescribeTopicAsync("wide")).Partitions.Count);
        var config = Clients.ConfigOf(broker, "batch.num.messages=1");

        await Clients.ProduceAsync(config, "table", "1", "2", "3", "4", "5");
        await Clients.ProduceAsync(config, "wide", "1");
        await Wait.UntilAsync(async () => await Clients.ConsumeAsync(config, "table", 1) is not ["1"]);
        await admin.DeleteTopicAsync("wide");

        await Wait.UntilAsync(() => Directory.GetDirectories($"{broker.DataDirectory}/node-1", "wide*").Length == 0);
        Assert.Empty(Log.Of(LogLevel.Error));
    }

    [Fact]
    public async Task Users_log_in_with_each_mechanism_and_ACLs_decide()
    {
        const string Password = "a \"hard\" \\ one;";
        await using var broker = await StartAsync(options =>
        {
            (options.Users["alice"], options.Users["bob"]) = (Password, Password);
            options.Topics.Add(new("t"));
            options.Properties["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
            options.Properties["super.users"] = "User:alice";
        });

        foreach (var mechanism in (string[])["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"])
        {
            await Clients.ProduceAsync(LoginOf("alice", Password, mechanism), "t", mechanism);
        }

        Assert.Equal(Kafka.ErrorCode.TopicAuthorizationFailed, await ErrorOfAsync(LoginOf("bob", Password, "PLAIN")));
        Assert.Equal(Kafka.ErrorCode.Local_Authentication, await ErrorOfAsync(LoginOf("alice", "wrong", "PLAIN")));

        Dictionary<string, string> LoginOf(string user, string password, string mechanism) => Clients.ConfigOf(
            broker,
            "security.protocol=SASL_PLAINTEXT",
            $"sasl.mechanism={mechanism}",
            $"sasl.username={user}",
            $"sasl.password={password}");
    }

    [Fact]
    public async Task A_node_that_is_alone_keeps_its_address_and_records_when_it_is_killed_or_stopped()
    {
        await using var broker = await StartAsync(options => options.Topics.Add(new("t")));
        var (node, config) = (broker.Nodes[0], Clients.ConfigOf(broker));
        var marker = $"{broker.DataDirectory}/node-1/.kafka_cleanshutdown";

        await Clients.ProduceAsync(config, "t", "before the kill");
        await node.KillAsync();
        Assert.False(node.IsRunning || File.Exists(marker));
        using var client = new TcpClient();
        await Assert.ThrowsAsync<SocketException>(() => client.ConnectAsync(IPEndPoint.Parse(node.Address)));

        await node.StartAsync();
        await Clients.ProduceAsync(config, "t", "before the stop");
        await node.StopAsync();
        Assert.True(File.Exists(marker));

        await node.StartAsync();
        Assert.Equal(["before the kill", "before the stop"], await Clients.ConsumeAsync(config, "t", 2));
    }

    [Fact]
    public async Task A_port_that_is_asked_for_is_taken_or_named()
    {
        await using var first = await StartAsync();
        var port = IPEndPoint.Parse(first.BootstrapServers).Port;

        var refused = await Assert.ThrowsAsync<IOException>(() => StartAsync(options => options.Port = port));
        Assert.Equal($"port {port} of 127.0.0.1 is in use", refused.Message);

        await first.DisposeAsync();
        await using var second = await StartAsync(options => options.Port = port);
        Assert.Equal(first.BootstrapServers, second.BootstrapServers);
    }

    [Fact]
    public void A_server_listens_on_the_very_socket_that_holds_its_port()
    {
        using var reserved = new ReservedPorts(1);
        for (var start = 0; start < 2; start++)
        {
            Assert.True(IsBound(reserved[0]));
            Assert.Single(BoundSockets.Listen("127.0.0.1", reserved[0], backlog: 1)).Dispose();
            Assert.False(IsBound(reserved[0]));
            reserved.Renew();
        }

        // .NET sets SO_REUSEADDR for TCP only where it is told the protocol. Without it Linux is as strict as Windows.
        static bool IsBound(int port)
        {
            using var other = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Unspecified);
            return Record.Exception(() => other.Bind(new IPEndPoint(IPAddress.Loopback, port))) is SocketException;
        }
    }

    [Fact]
    public void The_port_of_a_server_that_ended_stays_free_where_holding_it_would_let_peers_wait()
    {
        using var reserved = new ReservedPorts(1) { RefusesWhileHeld = false };
        Assert.Single(BoundSockets.Listen("127.0.0.1", reserved[0], backlog: 1)).Dispose();

        reserved.Renew();

        Assert.Null(ReservedPorts.TakeOver(new IPEndPoint(IPAddress.Loopback, reserved[0])));
    }

    [Theory]
    [InlineData("listeners", "PLAINTEXT://:0", "listeners cannot be set")]
    [InlineData("log.dir", "elsewhere", "log.dir cannot be set")]
    [InlineData("ssl.client.auth", "required", "ssl.client.auth cannot be set")]
    [InlineData("listener.name.clients.ssl.client.auth", "required", "listener.name.clients.ssl.client.auth cannot be")]
    [InlineData("num.partitions", "many", "num.partitions")]
    public async Task A_property_that_cannot_be_used_is_named(string key, string value, string expected)
    {
        var refused = await Assert.ThrowsAsync<ArgumentException>(
            () => StartAsync(options => options.Properties[key] = value));

        Assert.StartsWith(expected, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_property_that_only_begins_like_a_refused_one_is_taken()
    {
        var options = new EmbeddedBrokerOptions { Properties = { ["log.dir.failure.timeout.ms"] = "5000" } };

        Assert.Equal(1, NodeProperties.ConfigOf(1, ClusterId, [new(1, 2, 3)], "/data", options).NodeId);
    }

    [Fact]
    public void An_unknown_key_is_warned_of_and_a_directory_of_Windows_is_not()
    {
        var options = new EmbeddedBrokerOptions { Loggers = Log, Properties = { ["no.such.key"] = "1" } };

        NodeProperties.ConfigOf(1, ClusterId, [new(1, 2, 3)], @"C:\Temp\node-1", options);

        Assert.Contains("no.such.key", $"{Assert.Single(Log.Of(LogLevel.Warning))}", StringComparison.Ordinal);
    }

    [Fact]
    public void A_temporary_directory_with_a_comma_is_refused()
    {
        var refused = Assert.Throws<IOException>(
            () => NodeProperties.ConfigOf(1, ClusterId, [new(1, 2, 3)], "/builds/a,b/node-1", new()));

        Assert.StartsWith("/builds/a,b/node-1 has a comma", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_start_that_fails_or_is_given_up_holds_nothing()
    {
        await Assert.ThrowsAsync<ArgumentException>(() => StartAsync(options => options.NodesCount = 0));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => EmbeddedBroker.StartAsync(new() { Host = Rules }, new CancellationToken(canceled: true)));
        var refused = await Assert.ThrowsAsync<KafkaException>(
            () => StartAsync(options => options.Topics.Add(new("t", Replicas: 2))));

        Assert.Equal(ErrorCode.InvalidReplicationFactor, refused.ErrorCode);
    }

    [Fact]
    public void Only_the_data_of_a_process_that_is_gone_is_swept()
    {
        using var scratch = new ScratchDirectory();
        var old = DateTime.UtcNow.AddHours(-1);
        var (gone, alive) = (Make("fastlog-embedded-gone", old), Make("fastlog-embedded-alive", old));
        string[] kept = [alive, Make("fastlog-embedded-new", DateTime.UtcNow.AddHours(1)), Make("other", old)];
        using var held = File.OpenHandle(alive, FileMode.Open, FileAccess.ReadWrite, FileShare.None);

        TemporaryData.Sweep(scratch.Path);

        Assert.False(Directory.Exists(Path.GetDirectoryName(gone)));
        Assert.All(kept, path => Assert.True(File.Exists(path), path));

        string Make(string name, DateTime written)
        {
            var path = Path.Combine(Directory.CreateDirectory(Path.Combine(scratch.Path, name)).FullName, "owner.lock");
            File.WriteAllText(path, "");
            File.SetLastWriteTimeUtc(path, written);
            return path;
        }
    }

    private static async Task<Kafka.ErrorCode> ErrorOfAsync(Dictionary<string, string> config)
    {
        var error = new TaskCompletionSource<Kafka.ErrorCode>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var producer = new Kafka.ProducerBuilder<string, string>(config)
            .SetErrorHandler((_, told) => Tell(told))
            .Build();
        producer.Produce("t", new() { Value = "refused" }, report => Tell(report.Error));
        return await error.Task.WaitAsync(Wait.Limit);

        bool Tell(Kafka.Error told) =>
            told.Code != Kafka.ErrorCode.Local_AllBrokersDown && error.TrySetResult(told.Code);
    }
}
