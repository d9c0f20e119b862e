using System.Text;
using FastLog.Client;
using FastLog.Operations.Usage;
using FastLog.Protocol;
using FastLog.Security.Authorization;
using FastLog.Server.Commands.Clients;
using FastLog.Server.Commands.Top;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands.Top;

public sealed class TopTests
{
    private static readonly UsageQuery Minute = new(Seconds: 60);

    [Fact]
    public async Task Replication_is_apart_a_silent_broker_is_unknown_and_times_survive_restarts()
    {
        await using var cluster = new BrokerCluster(3, _ => []);
        await cluster.InitializeAsync();
        var options = new ClientOptions { BootstrapServers = cluster.BootstrapServers };
        await using var admin = new AdminClient(options);
        await admin.CreateTopicAsync(new("unread") { Replicas = [[1, 2, 3]] });
        await admin.CreateTopicAsync(new("read") { Replicas = [[1]] });
        await admin.CreateTopicAsync(new("idle") { Replicas = [[3]] });
        await cluster.AgreeAsync();
        await ProduceAsync(options, "unread", [.. Enumerable.Repeat("k", 200)]);
        await ProduceAsync(options, "read", ["k"]);
        await SampleAsync(options, "read");

        var before = await ReadAsync(admin, Minute);
        Assert.Equal(["unread", "read", "idle"], before.Rows.Select(row => row.Topic));
        var (unread, read, idle) = (before.Rows[0], before.Rows[1], before.Rows[2]);
        Assert.True(unread is { BytesOutPerSecond: 0, LastWrittenMs: > 0, LastReadMs: null, IsPartial: false });
        Assert.InRange(unread.ReplicationBytesPerSecond!.Value / unread.BytesInPerSecond!.Value, 1.99, 4);
        Assert.InRange(unread.BytesInPerSecond.Value / unread.RecordsInPerSecond!.Value, 100, 200);
        Assert.Equal((read.BytesInPerSecond, 0), (read.BytesOutPerSecond, read.ReplicationBytesPerSecond));
        Assert.Equal(read.RecordsInPerSecond, read.RecordsOutPerSecond);
        Assert.True(idle is { BytesInPerSecond: 0, LastWrittenMs: null });
        Assert.Equal(
            cluster[1].Node.Replicas.Find("read", 0)!.Log.SizeInBytes, cluster.Measure(1, "fastlog.topic.sent"));

        // The producer has closed its connections.
        var left = await ReadAsync(admin, Minute with { By = UsageGrouping.Client, Topic = "unread" });
        Assert.True(left.Rows is [{ ClientId: "writer", User: "User:ANONYMOUS", BytesInPerSecond: > 0 }]);

        await cluster.StopAsync(1);
        await cluster.StartAsync(1);
        await cluster.StopAsync(3);
        var after = before;
        await Wait.UntilAsync(async () => (after = await ReadAsync(admin, Minute)).UnknownBrokers is [{ BrokerId: 3 }]);
        var kept = after.Rows.Single(row => row.Topic == "read");
        Assert.True(kept is { BytesInPerSecond: 0, IsPartial: false });
        Assert.InRange(kept.LastWrittenMs!.Value - read.LastWrittenMs!.Value, -1_000, 1_000);
        Assert.InRange(kept.LastReadMs!.Value - read.LastReadMs!.Value, -1_000, 1_000);
        var unknown = after.Rows.Single(row => row.Topic == "idle");
        Assert.True(unknown is { BytesInPerSecond: null, RequestsPerSecond: null, IsPartial: true });
        using var text = new StringWriter();
        TopOutput.Write([unknown], UsageGrouping.Topic, 0, text);
        Assert.Matches(@"idle( +\?){9}\n", text.ToString());
    }

    [Fact]
    public async Task A_user_learns_only_of_topics_users_and_keys_that_its_ACLs_allow()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await using var bob = new AdminClient(broker.OptionsOf("bob"));
        await root.CreateTopicAsync(new("shared"));
        await root.CreateTopicAsync(new("secret"));
        await root.CreateAclsAsync([SecuredBroker.Allow("bob", AclOperation.Write, "shared")]);
        await ProduceAsync(broker.OptionsOf("root"), "secret", ["k"]);
        await ProduceAsync(broker.OptionsOf("root"), "shared", ["hot", null, "hot", "cold", "hot", null]);
        await ProduceAsync(broker.OptionsOf("bob"), "shared", ["hot"]);

        // The broker must leave them out, not the command.
        var report = await bob.DescribeUsageAsync(1, 60_000, null, Wait.Timeout());
        Assert.Equal(["shared"], report.TopicUses.Select(use => use.Topic));
        Assert.Equal(["shared"], report.Usage.Select(count => count.Topic).OfType<string>().Distinct());
        Assert.Equal(["User:bob"], report.Usage.Select(count => count.Principal).OfType<string>().Distinct());
        report = await bob.DescribeUsageAsync(1, 60_000, "secret", Wait.Timeout());
        Assert.True(report is { Usage.Count: 0, TopicUses.Count: 0, HidesOtherUsers: true });
        var refused = await Assert.ThrowsAsync<KafkaException>(() => SampleAsync(broker.OptionsOf("bob"), "shared"));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, refused.ErrorCode);

        var users = await ReadAsync(root, Minute with { By = UsageGrouping.User });
        Assert.Equal(["User:root", "User:bob"], users.Rows.Take(2).Select(row => row.User));
        Assert.Equal("shared", Assert.Single((await ReadAsync(root, Minute with { User = "bob" })).Rows).Topic);
        Assert.Equal(
            [new("hot", 4, 412), new(null, 2, 200), new SampledKey("cold", 1, 104)],
            (await SampleAsync(broker.OptionsOf("root"), "shared")).Keys);
        var open = (await ClientList.ReadAsync(root, [], Wait.Timeout())).Connections
            .First(connection => connection.Principal == "User:root");
        Assert.True(open is { SaslMechanism: "PLAIN", TlsVersion: null, ReceivedBytesPerSecond: > 0 });
    }

    [Fact]
    public async Task The_brokers_own_writes_count_and_a_sample_takes_only_the_newest_records()
    {
        await using var cluster = new BrokerCluster(1, _ => ["offsets.topic.num.partitions=1"]);
        await cluster.InitializeAsync();
        var options = new ClientOptions { BootstrapServers = cluster.BootstrapServers };
        await using var admin = new AdminClient(options);
        await admin.CreateTopicAsync(new("t"));
        Assert.Empty((await SampleAsync(options, "t")).Keys);
        await ProduceAsync(options, "t", [.. Enumerable.Repeat("old", 50), .. Enumerable.Repeat("new", 10_000)]);
        await admin.AlterGroupOffsetsAsync("g", new Dictionary<TopicAndPartition, OffsetAndMetadata>
        {
            [new("t", 0)] = new(1),
        });

        Assert.Equal([new SampledKey("new", 10_000, 1_030_000)], (await SampleAsync(options, "t")).Keys);
        var own = await ReadAsync(admin, Minute with { By = UsageGrouping.User, Topic = "__consumer_offsets" });
        Assert.True(own.Rows is [{ User: "(broker)", RecordsInPerSecond: > 0, LastWrittenMs: > 0 }]);
    }

    private static Task<ClusterUsage> ReadAsync(AdminClient admin, UsageQuery query) =>
        ClusterUsage.ReadAsync(admin, query, Wait.Timeout());

    private static async Task<KeySample> SampleAsync(ClientOptions client, string topic)
    {
        await using var admin = new AdminClient(client);
        var options = new ConsumerOptions { BootstrapServers = client.BootstrapServers, Security = client.Security };
        return await KeySample.ReadAsync(admin, options, new(topic, 0), UsageOrder.Bytes, null, Wait.Timeout());
    }

    private static async Task ProduceAsync(ClientOptions client, string topic, string?[] keys)
    {
        await using var producer = new Producer(
            new() { BootstrapServers = client.BootstrapServers, Security = client.Security, ClientId = "writer" });
        await Task.WhenAll(keys.Select(key => producer.ProduceAsync(
            topic, new() { Key = key is null ? null : Encoding.UTF8.GetBytes(key), Value = new byte[100] })));
    }
}
