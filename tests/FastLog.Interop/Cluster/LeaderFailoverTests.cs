using FastLog.Interop.Chaos;

namespace FastLog.Interop.Cluster;

/// <summary>The leader of a partition is killed under load.</summary>
public sealed class LeaderFailoverTests(ITestOutputHelper output)
{
    private const int Rounds = 3;

    [Fact]
    public async Task Nothing_acknowledged_is_lost_or_there_twice_when_leaders_are_killed()
    {
        await using var cluster = await ServerCluster.StartCombinedAsync(3);
        await using var load = await ClusterLoad.StartAsync(cluster, "killed", partitions: 1);
        for (var round = 1; round <= Rounds; round++)
        {
            var leader = await cluster.LeaderAsync("killed", 0);
            var isActive = leader == await cluster.ActiveControllerAsync();
            var outage = load.BeginOutage();
            await leader.KillAsync();
            var silence = await outage.Over.WaitAsync(ServerCluster.WaitTimeMax);
            output.WriteLine($"leader {leader.Id}{(isActive ? ", the active controller," : "")} killed: "
                + $"next acknowledged write after {silence.TotalMilliseconds:F0} ms");
            await leader.StartAsync();
            await cluster.UntilInSyncAsync("killed");
        }

        var verdict = await load.JudgeAsync();
        output.WriteLine($"{verdict}");
        verdict.AssertNothingWrong();
        Assert.Empty(load.History.Failures);
        Assert.Equal(verdict.Acknowledged, verdict.Stored);
    }
}
