using System.Text.Json;
using FastLog.Client;
using FastLog.Operations.Usage;
using FastLog.Server.Commands.Topics;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands.Topics;

public sealed class UndeleteTests
{
    [Fact]
    public void The_usage_asks_for_a_name() => Assert.All(
        [DeletedTopicCommands.Undelete(), DeletedTopicCommands.Purge()],
        command => Assert.Equal("name", Assert.Single(command.Arguments).Name));

    [Fact]
    public async Task An_interrupted_question_is_a_failure()
    {
        var run = Confirmation.FailIfInterrupted((_, token) => Task.FromCanceled<int>(token));

        Assert.Equal(1, await run(new System.CommandLine.Command("delete").Parse(""), new(canceled: true)));
    }

    [Fact]
    public async Task Records_configs_groups_and_queues_come_back_under_another_name()
    {
        await using var cluster = new BrokerCluster(
            3, _ => ["offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1"]);
        await cluster.InitializeAsync();
        var servers = cluster.BootstrapServers;
        await using var admin = new AdminClient(new() { BootstrapServers = servers });

        // So many partitions share their syncs.
        await admin.CreateTopicAsync(
            new("t", 20, 3) { Configs = new Dictionary<string, string> { ["segment.ms"] = "77777" } });
        await using (var producer = new Producer(new() { BootstrapServers = servers, ClientId = "writer" }))
        {
            for (var count = 0; count < 5; count++)
            {
                await producer.ProduceAsync("t", new() { Partition = 0, Value = new byte[10] });
            }
        }

        await admin.DeleteRecordsAsync(new("t", 0), 1);
        await admin.AlterGroupOffsetsAsync(
            "g", new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new("t", 0)] = new(3) });
        await admin.AlterShareGroupOffsetsAsync("queue", new Dictionary<TopicAndPartition, long> { [new("t", 0)] = 2 });
        var use = string.Join('\n', await TopicUsers.DescribeAsync(admin, "t", Wait.Timeout()));
        Assert.Matches(@"(?s)last written at .*by writer \(User:ANONYMOUS.*known producers.*groups: g \(Empty\)", use);

        await admin.DeleteTopicAsync("t");
        await cluster.AgreeAsync();
        Assert.Empty((await admin.ListGroupOffsetsAsync(["g"]))["g"]);
        await admin.CreateTopicAsync(new("t"));
        await admin.DeleteTopicAsync("t");
        await cluster.AgreeAsync();
        var kept = await admin.ListDeletedTopicsAsync();
        var unclear = Assert.Throws<InvalidDataException>(() => DeletedTopicCommands.Choose(kept, "t", null));
        Assert.Contains("--id", unclear.Message, StringComparison.Ordinal);
        await admin.UndeleteTopicAsync(kept[0], "u");
        await cluster.AgreeAsync();

        TopicAndPartition restored = new("u", 0);
        Assert.Equal(1, (await admin.ListOffsetsAsync([new(restored, StartPosition.Earliest)]))[restored].Offset);
        Assert.Equal(5, (await admin.ListOffsetsAsync([new(restored, StartPosition.Latest)]))[restored].Offset);
        Assert.Equal("77777", cluster[1].Image.FindTopic("u")!.Overrides["segment.ms"]);
        Assert.Equal(3, Assert.Single((await admin.ListGroupOffsetsAsync(["g"]))["g"]).Value.Offset);
        await Wait.UntilAsync(async () =>
            (await admin.ListShareGroupOffsetsAsync("queue")).GetValueOrDefault(restored)?.StartOffset == 2);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task The_commands_list_restore_purge_and_respect_a_protected_topic()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var cluster = new BrokerCluster(1, _ => []);
        await cluster.InitializeAsync();
        await using var admin = new AdminClient(new() { BootstrapServers = cluster.BootstrapServers });
        var fastlog = new Executable(scratch.Path);
        await admin.CreateTopicAsync(new("a"));
        await admin.CreateTopicAsync(new("b"));
        await admin.CreateTopicAsync(new("c"));
        await admin.CreateTopicAsync(
            new("safe") { Configs = new Dictionary<string, string> { ["delete.topic.enable"] = "false" } });

        var refused = await Assert.ThrowsAsync<KafkaException>(() => admin.PurgeTopicAsync("safe"));
        await RunAsync("delete a b");
        await RunAsync("delete c --purge");
        using var listed = JsonDocument.Parse(await RunAsync("list --deleted --json"));
        await RunAsync("purge b");

        Assert.Contains("delete.topic.enable=false", refused.Message, StringComparison.Ordinal);
        Assert.Equal(
            ["a", "b"], listed.RootElement.EnumerateArray().Select(one => one.GetProperty("name").GetString()));
        Assert.Equal("restored topic a as d", (await RunAsync("undelete a --as d")).Trim());
        Assert.Empty(await admin.ListDeletedTopicsAsync());
        Assert.Equal(["d", "safe"], (await admin.ListTopicsAsync()).Select(topic => topic.Name));

        Task<string> RunAsync(string line) =>
            fastlog.SucceedAsync($"fastlog topic {line} -b {cluster.BootstrapServers}");
    }
}
