namespace FastLog.Interop.Share;

/// <summary>librdkafka and FastLog.Client work off one topic together while processes die of SIGKILL.</summary>
public sealed class QueueKillTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task No_record_is_lost_or_held_by_two_when_workers_are_killed(int nodesCount)
    {
        await using var cluster = await QueueRun.StartClusterAsync(nodesCount, lockDurationMs: 600_000);
        await using var run = new QueueRun(cluster);
        await run.StartAsync();
        var before = await LeaderEpochsAsync();

        await run.WorkUntilAsync("workers of both clients were killed", client => run.History.KillsCount(client) >= 2);

        // A machine that is busy enough can make a cluster elect other leaders, which ends the locks.
        var deadLetters = await run.FinishAsync();
        Judge(run, deadLetters, didLocksHold: before == await LeaderEpochsAsync());

        async Task<int> LeaderEpochsAsync() => (await cluster.Admin.ListTopicsAsync())
            .SelectMany(topic => topic.Partitions).Sum(partition => partition.LeaderEpoch);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task No_record_is_lost_or_finished_twice_when_brokers_are_killed_too(int nodesCount)
    {
        await using var cluster = await QueueRun.StartClusterAsync(nodesCount, lockDurationMs: 4_000);
        await using var run = new QueueRun(cluster);
        await run.StartAsync();

        // Every node dies once, and with it every leader and both coordinators.
        for (var round = 0; round < 3; round++)
        {
            var node = cluster.Nodes[round % nodesCount];
            await run.WorkAsync();
            await node.KillAsync();
            if (nodesCount > 1)
            {
                await run.WorkAsync();
            }

            await node.StartAsync();
            foreach (var topic in (string[])[QueueWorker.Topic, "dead", "__consumer_offsets", "__share_group_state"])
            {
                await cluster.UntilInSyncAsync(topic);
            }
        }

        await run.WorkAsync();
        Judge(run, await run.FinishAsync(), didLocksHold: false);
    }

    private void Judge(QueueRun run, Dictionary<int, int> deadLetters, bool didLocksHold)
    {
        output.WriteLine($"{run.JobsCount} jobs, {deadLetters.Count} dead letters, locks checked: {didLocksHold}");
        foreach (var client in QueueRun.Clients)
        {
            output.WriteLine($"{client}: {run.History.Count(QueueHistory.Taken, client)} deliveries, "
                + $"{run.History.KillsCount(client)} workers killed");
        }

        var findings = run.History.Findings(run.JobsCount, deadLetters, didLocksHold).ToList();
        Assert.True(findings.Count == 0, string.Join('\n', findings));
    }
}
