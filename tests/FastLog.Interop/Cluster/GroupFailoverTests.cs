using FastLog.Interop.Chaos;

namespace FastLog.Interop.Cluster;

/// <summary>The coordinator of a consumer group is killed while the group reads.</summary>
public sealed class GroupFailoverTests(ITestOutputHelper output)
{
    private const int Rounds = 2;
    private const int SessionTimeoutMs = 6_000;

    [Fact]
    public async Task A_group_goes_on_and_its_offsets_never_go_back_when_its_coordinator_dies()
    {
        await using var cluster = await ServerCluster.StartCombinedAsync(3, "min.insync.replicas=2");
        await using var load = await ClusterLoad.StartAsync(cluster, "surviving", partitions: 3);
        await load.AddGroupAsync(members: 1, SessionTimeoutMs);
        for (var round = 1; round <= Rounds; round++)
        {
            await cluster.UntilInSyncAsync("__consumer_offsets");
            var coordinator = await cluster.CoordinatorAsync(load.GroupName);
            var before = load.Committed();
            await coordinator.KillAsync();
            await cluster.UntilAsync("the group commits more", () => Task.FromResult(
                load.Committed().Zip(before).All(pair => pair.First > pair.Second)));
            output.WriteLine($"coordinator {coordinator.Id} killed: committed were {string.Join(',', before)}, "
                + $"are {string.Join(',', load.Committed())}");
            await coordinator.StartAsync();
        }

        var verdict = await load.JudgeAsync();
        output.WriteLine($"{verdict}");
        verdict.AssertNothingWrong();
    }
}
