using FastLog.Client;
using FastLog.Interop.Chaos;

namespace FastLog.Interop.Cluster;

/// <summary>A node comes back with nothing on its disk.</summary>
public sealed class EmptyDiskTests(ITestOutputHelper output)
{
    private const string Topic = "refilled";

    [Fact]
    public async Task A_node_whose_disk_was_emptied_fills_itself_again_and_can_lead()
    {
        await using var cluster = await ServerCluster.StartCombinedAsync(3);
        await using var load = await ClusterLoad.StartAsync(cluster, Topic, partitions: 3);

        // The preferred leader of the first partition: it has to lead again in the end, with what it was given.
        var node = cluster.Node((await cluster.Admin.DescribeTopicAsync(Topic)).Partitions[0].Replicas[0]);
        await node.KillAsync();
        node.EmptyDisk();
        await node.StartAsync();
        await cluster.UntilSeenAsync(3);
        await cluster.UntilInSyncAsync(Topic);
        await cluster.UntilAsync($"node {node.Id} leads again", async () =>
        {
            await cluster.Admin.ElectLeadersAsync(LeaderElectionType.Preferred, null);
            return await cluster.LeaderAsync(Topic, 0) == node;
        });

        var verdict = await load.JudgeAsync();
        output.WriteLine($"{verdict}");
        verdict.AssertNothingWrong();
        Assert.Empty(load.History.Failures);
    }
}
