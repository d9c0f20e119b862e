using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Operations.Usage;
using FastLog.Security.Authorization;
using FastLog.Server.Commands.Clients;
using FastLog.Server.Commands.Health;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Restart;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands.Top;

public sealed class TroubleTests
{
    // Nodes must be super users to start, and clients must not be, so nodes log in to their controllers.
    private static readonly string[] OpenUnlessAclsSayOtherwise =
    [
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found=true",
        "super.users=User:node",
        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
        "sasl.enabled.mechanisms=PLAIN",
        "sasl.mechanism.controller.protocol=PLAIN",
        "listener.name.controller.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule "
            + "required username=node password=secret user_node=secret;",
    ];

    [Fact]
    public async Task One_command_names_the_three_of_ten_producers_that_are_in_trouble_with_their_causes()
    {
        // The follower on broker 3 is slow because it asks its leaders to wait for more bytes than ever come.
        var log = new RecordingLogger();
        await using var cluster = new BrokerCluster(3, id =>
        [
            .. OpenUnlessAclsSayOtherwise,
            .. id == 3 ? ["replica.fetch.min.bytes=1000000", "replica.fetch.wait.max.ms=1000"] : Array.Empty<string>(),
        ])
        { Loggers = log };
        await cluster.InitializeAsync();
        var options = new ClientOptions { BootstrapServers = cluster.BootstrapServers };
        await using var admin = new AdminClient(options);
        await admin.CreateTopicAsync(new("orders")
        {
            Replicas = [[1, 2]],
            Configs = new Dictionary<string, string> { ["max.message.bytes"] = "10000" },
        });
        await admin.CreateTopicAsync(new("payroll") { Replicas = [[2]] });
        await admin.CreateTopicAsync(new("audit") { Replicas = [[1, 2, 3]] });
        await admin.CreateAclsAsync([SecuredBroker.Allow("ANONYMOUS", AclOperation.Describe, "payroll")]);
        await cluster.AgreeAsync();

        var failures = await Task.WhenAll(
        [
            ProduceAsync(options with { ClientId = "oversized" }, "orders", valueBytes: 20_000),
            ProduceAsync(options with { ClientId = "no-rights" }, "payroll"),
            ProduceAsync(options with { ClientId = "held-up" }, "audit"),
            .. Enumerable.Range(1, 7).Select(n => ProduceAsync(options with { ClientId = $"healthy-{n}" }, "orders")),
        ]);
        Assert.Equal([3, 3, 0, 0, 0, 0, 0, 0, 0, 0], failures);

        using var folder = new ScratchDirectory();
        var fastlog = new Executable(folder.Path);
        var text = await fastlog.SucceedAsync($"fastlog trouble -b {cluster.BootstrapServers}");
        Assert.Matches(@"oversized +127.0.0.1 +orders +Produce +3 .* MESSAGE_TOO_LARGE .* max.message.bytes", text);
        Assert.Matches(@"no-rights +127.0.0.1 +payroll +Produce +3 .* TOPIC_AUTHORIZATION_FAILED .* lacks Write", text);
        Assert.Matches(@"held-up +127.0.0.1 +audit +Produce .* waited for the follower on broker 3", text);

        var json = JsonNode.Parse(await fastlog.SucceedAsync($"fastlog trouble --json -b {cluster.BootstrapServers}"))!;
        Assert.Equal(["no-rights", "oversized"], ClientsIn("refused", row => (bool)row["losesWrites"]!));
        Assert.Equal(["held-up"], ClientsIn("slow", row => (int?)row["followerId"] == 3));

        var top = await ClusterUsage.ReadAsync(
            admin, new(UsageGrouping.Client, UsageOrder.Errors, Seconds: 60), Wait.Timeout());
        Assert.Equal(
            ["no-rights", "oversized"],
            top.Rows.TakeWhile(row => row.ErrorsPerSecond > 0).Select(row => row.ClientId).Order());
        var warnings = (await ClusterHealthCommand.CheckAsync(options, Wait.Timeout())).Checks
            .Where(check => check.Name == "refused-writes" && check.Advice!.Contains("fastlog trouble"));
        Assert.Equal(2, warnings.Count());
        Assert.Contains(log.Lines, line => line.Contains("Refused a write") && line.Contains("client 'oversized'"));
        Assert.Equal(3, cluster.Measure(1, "fastlog.refused.writes"));

        await cluster.StopAsync(3);
        var (exitCode, output, errors) = await fastlog.RunAsync($"fastlog trouble -b {cluster.BootstrapServers}");
        Assert.True(exitCode == 1 && output.Contains("oversized") && errors.Contains("broker 3 are unknown"), errors);

        IEnumerable<string> ClientsIn(string list, Func<JsonNode, bool> isWanted) =>
            json[list]!.AsArray().Where(row => isWanted(row!)).Select(row => (string)row!["clientId"]!).Order();
    }

    [Fact]
    public async Task Users_see_what_top_shows_them_and_a_failed_login_shows_only_its_address()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await using var bob = new AdminClient(broker.OptionsOf("bob"));
        await root.CreateTopicAsync(new("secret"));
        await root.CreateTopicAsync(new("shared"));
        await root.CreateAclsAsync([SecuredBroker.Allow("bob", AclOperation.Describe, "shared")]);
        await ProduceAsync(broker.OptionsOf("bob"), "secret");
        await Assert.ThrowsAsync<KafkaException>(() => bob.CreateTopicAsync(new("mine")));
        await Assert.ThrowsAsync<KafkaException>(() => bob.AlterGroupOffsetsAsync(
            "billing", new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new("shared", 0)] = new(1) }));
        await Assert.ThrowsAsync<KafkaException>(() => FetchAsync(broker.OptionsOf("bob"), new("shared", 0)));
        await Assert.ThrowsAsync<KafkaException>(() => root.CreateTopicAsync(new("shared-2", ReplicationFactor: 9)));
        await using var stranger = new AdminClient(broker.OptionsOf("mallory"));
        await Assert.ThrowsAsync<KafkaException>(() => stranger.ListTopicsAsync());

        var all = await ClusterTrouble.ReadAsync(root, new(), Wait.Timeout());
        var rows = all.Refused.Select(row => $"{row.User} {row.Request} {row.Topic} {row.LosesWrites}: {row.Message}");
        Assert.Contains("User:bob Metadata secret True: The user lacks Describe on the topic.", rows);
        Assert.Contains("User:bob Fetch shared False: The user lacks Read on the topic.", rows);
        Assert.Contains(rows, row => row.StartsWith("User:bob CreateTopics mine False", StringComparison.Ordinal));
        Assert.Contains(rows, row => row.EndsWith("on the group 'billing'.", StringComparison.Ordinal));
        var login = Assert.Single(all.Refused, row => row.Error == "SASL_AUTHENTICATION_FAILED");
        Assert.Equal(("(no login)", null, "127.0.0.1"), (login.User, login.ClientId, login.Host));
        Assert.DoesNotContain("mallory", CommandOutput.ToJson(all));

        // The broker must leave them out, not the command.
        var report = await bob.DescribeTroubleAsync(1, 60_000, Wait.Timeout());
        var subjects = report.Refusals.Select(one => one.Subject)
            .Concat(report.SlowRequests.Select(one => one.Subject));
        Assert.Equal(["User:bob"], subjects.Select(subject => subject.Principal).Distinct());
        Assert.Equal(["shared"], subjects.Select(subject => subject.Topic).OfType<string>().Distinct());
        Assert.True(report.HidesOtherUsers);

        var topics = await ClusterUsage.ReadAsync(root, new(Seconds: 60), Wait.Timeout());
        Assert.Equal(["secret", "shared"], topics.Rows.Where(row => row.ErrorsPerSecond > 0).Select(Topic).Order());
        Assert.Contains(
            (await ClientList.ReadAsync(root, [], Wait.Timeout())).Connections,
            open => open is { Principal: "User:root", ErrorsCount: 1, LastError: "INVALID_REPLICATION_FACTOR" });

        static string? Topic(UsageRow row) => row.Topic;
    }

    [Fact]
    public async Task Refused_writes_do_not_hold_up_a_rolling_restart()
    {
        await using var cluster = new BrokerCluster(3, _ => ["message.max.bytes=10000"]);
        await cluster.InitializeAsync();
        var options = new ClientOptions { BootstrapServers = cluster.BootstrapServers };
        await using var admin = new AdminClient(options);
        await admin.CreateTopicAsync(new("orders") { Replicas = [[1, 2, 3]] });
        await cluster.AgreeAsync();
        Assert.Equal(3, await ProduceAsync(options, "orders", valueBytes: 20_000));

        using var folder = new ScratchDirectory();
        var health = await new Executable(folder.Path)
            .SucceedAsync($"fastlog cluster health --wait 20 -b {cluster.BootstrapServers}");
        Assert.Contains("has refused writes", health);
        Assert.Equal(HealthStatus.Ok, (await SafeToStopCommand.CheckAsync(options, 1, Wait.Timeout())).Status);
        var nodes = (await new ClusterReader(options).ReadAsync(Wait.Timeout())).Nodes;
        Assert.Equal(3, nodes.Count(node => node is { IsRunning: true, Lag: null, Obstacle: null, Outage: null }));
    }

    private static async Task FetchAsync(ClientOptions client, TopicAndPartition partition)
    {
        await using var consumer = new Consumer(
            new() { BootstrapServers = client.BootstrapServers, Security = client.Security });
        consumer.Assign(partition, StartPosition.AtOffset(0));
        using var fetched = await consumer.ReadAsync(Wait.Timeout());
    }

    /// <returns>How many of three records have failed.</returns>
    private static async Task<int> ProduceAsync(ClientOptions client, string topic, int valueBytes = 100)
    {
        await using var producer = new Producer(new()
        {
            BootstrapServers = client.BootstrapServers,
            Security = client.Security,
            ClientId = client.ClientId,
            EnableIdempotence = false,
        });
        var failuresCount = 0;
        for (var i = 0; i < 3; i++)
        {
            var failure = await Record.ExceptionAsync(
                () => producer.ProduceAsync(topic, new() { Value = new byte[valueBytes] }));
            failuresCount += failure is KafkaException ? 1 : 0;
        }

        return failuresCount;
    }
}
