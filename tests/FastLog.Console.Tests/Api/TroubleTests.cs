using FastLog.Client;
using FastLog.Hosting;
using FastLog.Network;
using FastLog.Operations.Usage;

namespace FastLog.WebConsole.Tests.Api;

[Trait("Speed", "Slow")]
public sealed class TroubleTests
{
    private const string Why = "t-1 has no leader";

    [Fact]
    public async Task Records_and_lag_of_the_other_partitions_are_shown_with_the_cause()
    {
        using var ports = new ReservedPorts(1);
        string[] cluster =
        [
            "cluster.id=WholeNodesAAAAAAAAAAAA", $"controller.quorum.voters=1@127.0.0.1:{ports[0]}",
            "controller.listener.names=CONTROLLER", "offsets.topic.replication.factor=1",
        ];
        await using var console = await RunningConsole.StartAsync(
        [
            .. cluster, "node.id=1", "process.roles=broker,controller",
            $"listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{ports[0]}",
        ]);
        await using var admin = new AdminClient(new() { BootstrapServers = console.BootstrapServers });
        await console.SendAsync("GET group?id=g");
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using (await NodeHost.StartAsync(scratch.Path, [.. cluster, "node.id=2", "process.roles=broker"]))
        {
            await admin.CreateTopicAsync(new NewTopic("t") { Replicas = [[1], [2]] });
        }

        await Wait.UntilAsync(() => console.Broker.Image.FindTopic("t")?.FindPartition(1)?.Leader < 0);
        await console.SendAsync("POST topics/t/records", "{'value':'healthy','partition':0}");
        await admin.AlterGroupOffsetsAsync(
            "g",
            new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new("t", 0)] = new(0), [new("t", 1)] = new(0) });

        var records = await console.SendAsync("GET topics/t/records");
        var download = await console.SendAsync("GET topics/t/records/1/0/value");
        var export = await console.SendAsync("GET topics/t/records/export");
        var emptying = await console.SendAsync("DELETE topics/t/records");
        var group = await console.GetAsync("group?id=g");

        Assert.Equal((200, 503), (records.Status, download.Status));
        Assert.Contains("\"offset\":0", records.Text, StringComparison.Ordinal);
        Assert.Contains($"\"missing\":[\"{Why}", records.Text, StringComparison.Ordinal);
        Assert.Contains($"}}\n{{\"error\":\"{Why}", export.Text, StringComparison.Ordinal);
        Assert.Equal(503, emptying.Status);
        Assert.Equal((1, 1), ((int)group["group"]!["lag"]!, (int)group["group"]!["missing"]!));
        Assert.StartsWith(Why, (string?)group["partitions"]!["items"]![1]!["problem"], StringComparison.Ordinal);
        Assert.Empty(group["history"]!.AsArray());
        var consumer = (await console.GetAsync("topics/t/consumers"))["items"]![0]!;
        Assert.Equal((1, true), ((int)consumer["lag"]!, (bool)consumer["isPartial"]!));
        Assert.Contains(
            "clients of broker 2 are not known: it is down",
            await TopicUsers.DescribeAsync(admin, "t", Wait.Timeout()));
    }

    [Fact]
    public async Task An_internal_topic_is_deleted_only_with_force()
    {
        await using var console = await RunningConsole.StartAsync();
        await console.SendAsync("GET group?id=g");

        Assert.Equal(400, (await console.SendAsync("DELETE topics/__consumer_offsets")).Status);
        Assert.Equal(400, (await console.SendAsync("POST topics/__consumer_offsets/partitions", "{'count':2}")).Status);
        Assert.Equal(400, (await console.SendAsync("DELETE topics/__consumer_offsets/records")).Status);
        Assert.Equal(204, (await console.SendAsync("DELETE topics/__consumer_offsets?force=true")).Status);
    }
}
