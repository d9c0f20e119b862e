using System.Diagnostics;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Storage;
using FastLog.Testing.Cluster.Nodes;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Cluster.Tests.Node;

/// <summary>Several nodes of one process: how they find each other, and what happens when one goes.</summary>
[Trait("Speed", "Slow")]
public sealed class NodeClusterTests
{
    // So long that whatever happens in a test does not happen because of them.
    private const string LongTimes =
        "broker.session.timeout.ms=600000\ncontroller.quorum.fetch.timeout.ms=600000\n"
        + "broker.heartbeat.interval.ms=1000";

    [Fact]
    public async Task Three_nodes_become_a_cluster_with_one_active_controller()
    {
        await using var cluster = new NodeCluster(1, 2, 3);
        await cluster.StartAsync(1, 2, 3);

        Assert.Single(cluster.Nodes, node => node.Controller.IsActive);
        await Wait.UntilAsync(() => cluster.Nodes.All(node => Alive(node) == "1 2 3"));
        Assert.All(cluster.Nodes, node => Assert.Equal(node.BrokerEpoch, node.Image.FindBroker(node.NodeId)!.Epoch));
    }

    [Fact]
    public async Task A_killed_broker_is_fenced_without_waiting_for_its_session_to_end()
    {
        await using var cluster = new NodeCluster(1) { Properties = LongTimes };
        await cluster.StartAsync(1);
        await cluster.StartAsync(2, 3);
        Assert.Equal(ErrorCode.None, await CreateAsync(cluster[1], "t", [2]));

        await cluster.WatchedAsync(2);
        cluster.Kill(2);

        await Wait.UntilAsync(() => Alive(cluster[1]) == "1 3");
        Assert.Equal(PartitionImage.NoLeader, cluster[1].Image.FindPartition("t", 0)!.Leader);

        // It may be back at once, as nobody waits for the end of the session that it had.
        await cluster.KilledAsync();
        await cluster.StartAsync(2);
        await Wait.UntilAsync(() => cluster[1].Image.FindPartition("t", 0)!.Leader == 2);
        await Wait.UntilAsync(() => cluster[2].Replicas.Find("t", 0) is not null);
    }

    [Fact]
    public async Task A_broker_that_is_cut_off_is_not_taken_for_dead_before_its_session_ends()
    {
        await using var cluster = new NodeCluster(1) { Properties = LongTimes };
        await cluster.StartAsync(1);
        await cluster.StartAsync(2, 3);

        await cluster.WatchedAsync(3);
        cluster.Network.CutOff(2);
        cluster.Kill(3);

        await Wait.UntilAsync(() => !Alive(cluster[1]).Contains('3', StringComparison.Ordinal));
        Assert.Equal("1 2", Alive(cluster[1]));
        cluster.Network.Rejoin(2);
    }

    [Fact]
    public async Task Another_controller_takes_over_when_the_active_one_is_killed()
    {
        await using var cluster = new NodeCluster(1, 2, 3) { Properties = LongTimes };
        await cluster.StartAsync(1, 2, 3);
        var killed = cluster.Active!.NodeId;

        await cluster.WatchedAsync(killed);
        cluster.Kill(killed);

        await Wait.UntilAsync(() => cluster.Active is not null);
        await Wait.UntilAsync(() => cluster.Nodes.All(node => Alive(node).Length == 3));
        Assert.True(cluster.Active!.Image.FindBroker(killed)!.IsFenced);
        Assert.Equal(ErrorCode.None, await CreateAsync(cluster.Active!, "t", [cluster.Active!.NodeId]));
    }

    [Fact]
    public async Task A_node_that_stops_hands_over_and_the_last_one_does_not_wait()
    {
        await using var cluster = new NodeCluster(1, 2, 3);
        await cluster.StartAsync(1, 2, 3);
        var startedAt = Stopwatch.GetTimestamp();
        foreach (var id in new[] { 1, 2, 3 })
        {
            await cluster.StopAsync(id);
        }

        Assert.True(Stopwatch.GetElapsedTime(startedAt) < TimeSpan.FromSeconds(15), "all of them stop soon");
        await cluster.StartAsync(1, 2, 3);
        Assert.Single(cluster.Nodes, node => node.Controller.IsActive);
    }

    [Fact]
    public async Task A_controller_alone_hosts_nothing_and_a_broker_alone_decides_nothing()
    {
        await using var cluster = new NodeCluster(1);
        await cluster.StartAsync(1, "controller");
        await cluster.StartAsync(2, "broker");

        Assert.Equal("2", Alive(cluster[1]));
        Assert.Equal(ErrorCode.None, await CreateAsync(cluster[1], "t", [2]));
        await Wait.UntilAsync(() => cluster[2].Replicas.Find("t", 0) is not null);
        Assert.Empty(cluster[1].Replicas.Replicas);
        Assert.Equal(ErrorCode.NotController, await CreateAsync(cluster[2], "u", [2]));
        var ids = await cluster[2].Channel.SendAsync(
            new Protocol.Messages.AllocateProducerIdsRequest { BrokerId = 2, BrokerEpoch = cluster[2].BrokerEpoch },
            Wait.Limit);
        Assert.Equal((ErrorCode.None, 1000), (ids.ErrorCode, ids.ProducerIdLen));
    }

    [Fact]
    public async Task A_node_of_several_does_not_make_up_a_cluster_of_its_own()
    {
        var config = TestNode.ConfigOf(
            "log.dirs=/data",
            "process.roles=broker",
            "controller.listener.names=CONTROLLER",
            "controller.quorum.voters=2@localhost:9093");
        var error = await Assert.ThrowsAsync<IOException>(() => ClusterNode.OpenAsync(
            config, new SimulatedFileSystem(seed: 1), NullLoggerFactory.Instance, TimeProvider.System));
        Assert.StartsWith("/data is not formatted", error.Message, StringComparison.Ordinal);
        Assert.Contains("fastlog storage format", error.Message, StringComparison.Ordinal);
    }

    private static string Alive(ClusterNode node) =>
        string.Join(' ', node.Image.Brokers.ToArray().Where(broker => !broker.IsFenced).Select(broker => broker.Id));

    private static async Task<ErrorCode> CreateAsync(ClusterNode node, string topic, int[] brokers)
    {
        var made = await node.Controller.CreateTopicsAsync(
            [new NewTopic { Name = topic, Assignments = [new NewPartition(0, brokers)] }], validateOnly: false);
        return Assert.Single(made).Error;
    }
}
