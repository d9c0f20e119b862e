using FastLog.LoadGen.Results;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;
using static FastLog.LoadGen.Tests.Samples;

namespace FastLog.LoadGen.Tests;

public sealed class ClusterTests
{
    [Fact]
    public void Nodes_know_each_other_and_share_nothing_else()
    {
        var nodes = BrokerSettings.OfCluster(["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"], "logs").ToArray();
        Assert.Equal(["node.id=1", "node.id=2", "node.id=3"], nodes.Select(node => Setting(node, "node.id")));
        Assert.Single(nodes.Select(node => Setting(node, "controller.quorum.voters")).Distinct());
        Assert.Single(nodes.Select(node => Setting(node, "cluster.id")).Distinct());
        Assert.Equal(3, nodes.Select(node => Setting(node, "log.dirs")).Distinct().Count());
        Assert.Equal(3, nodes.Select(node => Setting(node, "listeners")).Distinct().Count());
        Assert.All(nodes, node => Assert.Equal("log.flush.interval.messages=1", Setting(node, "log.flush")));
    }

    [Fact]
    public void What_clients_felt_of_a_fault_stands_in_the_table() => Assert.Contains(
        "| leader-kills | FastLog | 4.00 | 0 | 0.50 |",
        TextOf(Whole(Result(
            "leader-kills", Row(Own, new Sample { [P99Ms] = 4, [FailedRequests] = 0, [LedAgainSeconds] = 0.5 })))));

    [Fact]
    public void Each_node_can_have_a_disk_of_its_own() => Assert.Equal(
        ["log.dirs=/a/node-1", "log.dirs=/b/node-2", "log.dirs=/c/node-3"],
        BrokerSettings
            .OfCluster(["h:1", "h:2", "h:3"], Read("suite --data-dir /a --node-dir /b --node-dir /c").DataFolders)
            .Select(node => Setting(node, "log.dirs")));

    private static string Setting(IReadOnlyList<string> node, string key) =>
        node.Single(setting => setting.StartsWith(key, StringComparison.Ordinal));
}
