using FastLog.Interop.Chaos;

namespace FastLog.Interop.Cluster;

/// <summary>All nodes are restarted, one after the other, as for an upgrade.</summary>
public sealed class RollingRestartTests(ITestOutputHelper output)
{
    private const string Topic = "rolled";
    private const int SessionTimeoutMs = 10_000;

    [Fact]
    public async Task Clients_with_default_settings_see_no_failure()
    {
        await using var cluster = await ServerCluster.StartCombinedAsync(3, "min.insync.replicas=2");
        await using var load = await ClusterLoad.StartAsync(cluster, Topic, partitions: 3);
        await load.AddKafkaJsAsync("plain-js");
        await load.AddGroupAsync(members: 1, SessionTimeoutMs);
        foreach (var node in cluster.Nodes)
        {
            var outage = load.BeginOutage();
            await node.TerminateAsync();
            var silence = await outage.Over.WaitAsync(ServerCluster.WaitTimeMax);
            output.WriteLine($"node {node.Id} stopped: every partition acknowledged a write "
                + $"{silence.TotalMilliseconds:F0} ms after it was asked to");
            await node.StartAsync();
            await cluster.UntilInSyncAsync(Topic);
            await cluster.UntilInSyncAsync("__consumer_offsets");
        }

        var verdict = await load.JudgeAsync();
        output.WriteLine($"{verdict}; {load.History.Failures.Count} requests that clients gave up");
        verdict.AssertNothingWrong();
        Assert.Empty(load.History.Failures);
    }
}
