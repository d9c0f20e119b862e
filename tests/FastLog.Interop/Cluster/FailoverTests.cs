using FastLog.Client;
using FastLog.Interop.Chaos;
using FastLog.Protocol;

namespace FastLog.Interop.Cluster;

/// <summary>Measures how long a cluster is without what a killed node did. <c>tools/faults/failover.sh</c> runs it
/// with many rounds.</summary>
public sealed class FailoverTests(ITestOutputHelper output)
{
    private const string Topic = "measured";

    [Fact]
    public async Task A_cluster_goes_on_when_its_active_controller_and_leaders_are_killed()
    {
        var figures = new FailoverFigures(output);
        await using var cluster = await ServerCluster.StartCombinedAsync(3);
        await using var load = await ClusterLoad.StartAsync(cluster, Topic, partitions: 3);
        for (var round = 1; round <= FailoverFigures.Rounds; round++)
        {
            var active = await cluster.ActiveControllerAsync();
            await KillAsync(active, $"{round} active controller killed", isActive: true);
            active = await cluster.ActiveControllerAsync();
            await KillAsync(
                cluster.Brokers.First(node => node != active), $"{round} other broker killed", isActive: false);
        }

        var verdict = await load.JudgeAsync();
        figures.TellAll();
        figures.Tell($"{verdict}");
        verdict.AssertNothingWrong();
        Assert.Empty(load.History.Failures);

        async Task KillAsync(ClusterNode node, string fault, bool isActive)
        {
            await LeadEverywhereAsync(cluster);
            var led = (await cluster.Admin.DescribeTopicAsync(Topic)).Partitions
                .Where(partition => partition.LeaderId == node.Id).Select(partition => partition.Index).ToArray();
            await using var client = await cluster.Brokers.First(other => other != node).OpenAsync();
            var outage = load.BeginOutage(led);
            if (isActive)
            {
                figures.Add("without an active controller", fault, await FailoverFigures.WithoutControllerAsync(
                    client, $"{fault.Replace(' ', '-')}", node.KillAsync));
            }
            else
            {
                await node.KillAsync();
            }

            figures.Add(
                isActive ? "next acknowledged write, controller gone too," : "next acknowledged write", fault,
                await outage.Over.WaitAsync(ServerCluster.WaitTimeMax));
            await node.StartAsync();
        }
    }

    // Every broker leads one partition, so that whichever is killed, writes have to wait for another.
    private static async Task LeadEverywhereAsync(ServerCluster cluster)
    {
        await cluster.UntilInSyncAsync(Topic);
        await cluster.UntilAsync("every broker leads a partition", async () =>
        {
            var outcomes = await cluster.Admin.ElectLeadersAsync(LeaderElectionType.Preferred, null);
            Assert.All(outcomes, outcome =>
                Assert.True(outcome.ErrorCode is ErrorCode.None or ErrorCode.ElectionNotNeeded
                    or ErrorCode.PreferredLeaderNotAvailable, outcome.Message));
            var partitions = (await cluster.Admin.DescribeTopicAsync(Topic)).Partitions;
            return partitions.Select(partition => partition.LeaderId).Distinct().Count() == partitions.Count;
        });
    }
}
