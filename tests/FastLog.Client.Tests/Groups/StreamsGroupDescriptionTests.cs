using FastLog.Hosting;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client.Tests.Groups;

public sealed class StreamsGroupDescriptionTests
{
    [Fact]
    public async Task A_member_is_described_with_its_tasks_and_the_partitions_that_they_read()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var broker = await NodeHost.StartAsync(
            scratch.Path, ["offsets.topic.num.partitions=1", "group.streams.initial.rebalance.delay.ms=0"]);
        var options = new ClientOptions { BootstrapServers = broker.BootstrapServers };
        await using var admin = new AdminClient(options);
        await using var cluster = new ClusterClient(options);
        await admin.UpdateFeaturesAsync([new FeatureChange("streams.version", 1)]);
        await admin.CreateTopicAsync(new NewTopic("one", 1, 1));
        await admin.CreateTopicAsync(new NewTopic("two", 2, 1));
        var join = new StreamsGroupHeartbeatRequest
        {
            GroupId = "app",
            MemberId = "m",
            ProcessId = "p",
            RebalanceTimeoutMs = 300_000,
            UserEndpoint = new() { Host = "host", Port = 7070 },
            Topology = new() { Subtopologies = { new() { SubtopologyId = "0", SourceTopics = { "one", "two" } } } },
            ActiveTasks = [],
            StandbyTasks = [],
            WarmupTasks = [],
        };

        // This waits until the group's coordinator answers.
        var absent = await Assert.ThrowsAsync<KafkaException>(() => admin.DescribeGroupAsync("app"));
        Assert.Equal(ErrorCode.GroupIdNotFound, absent.ErrorCode);
        var coordinator = await new GroupCoordinator("app", cluster, options)
            .ConnectAsync(ConnectionUse.Requests, CancellationToken.None);
        Assert.Equal(ErrorCode.None, (await coordinator.RequestAsync(join, CancellationToken.None)).ErrorCode);

        var group = await admin.DescribeGroupAsync("app");

        Assert.Equal(("streams", "Stable"), (group.Type, group.State));
        var member = Assert.Single(group.Members);
        Assert.Equal([new("one", 0), new("two", 0), new TopicAndPartition("two", 1)], member.Assignment);
        Assert.Equal(("p", "host:7070"), (member.Streams!.ProcessId, member.Streams.Endpoint));
        Assert.Equal(["0_0", "0_1"], member.Streams.ActiveTasks);
    }
}
