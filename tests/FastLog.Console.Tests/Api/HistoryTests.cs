using FastLog.Client;
using FastLog.Hosting;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.WebConsole.Tests.Api;

[Trait("Speed", "Slow")]
public sealed class HistoryTests
{
    [Fact]
    public async Task A_dead_broker_has_the_charts_and_disks_that_another_one_copied()
    {
        using var ports = new ReservedPorts(1);
        string[] cluster =
        [
            "cluster.id=WholeNodesAAAAAAAAAAAA", $"controller.quorum.voters=1@127.0.0.1:{ports[0]}",
            "controller.listener.names=CONTROLLER",
        ];
        await using var console = await RunningConsole.StartAsync(
        [
            .. cluster, "node.id=1", "process.roles=broker,controller",
            $"listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{ports[0]}",
        ]);
        await using var admin = new AdminClient(new() { BootstrapServers = console.BootstrapServers });
        using var scratch = new ScratchDirectory(isInMemory: true);
        var sample = new TrafficSample(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), 1, 2, 3, 4, 5, null, 7, 8);
        string[] second = [.. cluster, "node.id=2", "process.roles=broker"];
        await using (var other = await NodeHost.StartAsync(scratch.Path, second))
        {
            await admin.CreateTopicAsync(new NewTopic("t") { Replicas = [[1], [2]] });
            other.Server.History!.AddTraffic(sample.AtMs, sample.ToFigures());
            await other.Server.History.SampleAsync(default);
            await Wait.UntilAsync(async () =>
            {
                await console.Broker.History!.SampleAsync(default);
                return (await admin.DescribeBrokerHistoryAsync(2, askedId: 1)).Disks.Count == 1;
            });
        }

        await Wait.UntilAsync(async () => (bool)(await console.GetAsync("brokers/2"))["broker"]!["fenced"]!);

        var state = await console.GetAsync("brokers/2");
        Assert.Equal(scratch.Path, (string?)state["disks"]![0]!["path"]);
        Assert.Equal(sample, (await admin.DescribeBrokerHistoryAsync(2, askedId: 1)).Traffic[0]);
        Assert.Equal(8, (int)(await console.GetAsync("brokers/2/traffic"))[0]!["commitMsP99"]!);
        Assert.Equal("t", (string?)(await console.GetAsync("brokers/2/partitions"))["items"]![0]!["topic"]);
        Assert.Equal(0, (int)(await console.GetAsync("brokers/2/clients"))["total"]!);
        Assert.NotEqual(0, (int)(await console.GetAsync("brokers/1/clients?search=fastlog-console"))["total"]!);
    }

    [Fact]
    public async Task The_past_takes_the_rights_that_the_present_does()
    {
        await using var console = await RunningConsole.StartAsync(
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true");
        await using var admin = new AdminClient(new() { BootstrapServers = console.BootstrapServers });
        await admin.CreateTopicAsync(new NewTopic("t"));
        await admin.AlterGroupOffsetsAsync(
            "g", new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new("t", 0)] = new(0) });
        await console.Broker.History!.SampleAsync(default);
        Assert.NotEmpty((await admin.DescribeGroupActivityAsync("g", 1)).Lags);

        await ReserveAsync(AclResourceType.Topic, "t");
        await Wait.UntilAsync(async () => (await admin.DescribeGroupActivityAsync("g", 1)).Lags.Count == 0);
        await ReserveAsync(AclResourceType.Group, "g");
        await IsRefusedAsync(ErrorCode.GroupAuthorizationFailed, () => admin.DescribeGroupActivityAsync("g", 1));
        await ReserveAsync(AclResourceType.Cluster, AclBinding.ClusterName);
        await IsRefusedAsync(ErrorCode.ClusterAuthorizationFailed, () => admin.DescribeBrokerHistoryAsync(1, 1));
        await IsRefusedAsync(ErrorCode.ClusterAuthorizationFailed, () => admin.ListBacklogsAsync(1));

        // Once a resource has an ACL, nobody else may use it.
        Task ReserveAsync(AclResourceType type, string name) => admin.CreateAclsAsync(
            [new(type, name, AclPatternType.Literal, "User:other", "*", AclOperation.All, AclPermissionType.Allow)]);

        static Task IsRefusedAsync(ErrorCode error, Func<Task> ask) =>
            Wait.UntilAsync(async () => (await Record.ExceptionAsync(ask) as KafkaException)?.ErrorCode == error);
    }
}
