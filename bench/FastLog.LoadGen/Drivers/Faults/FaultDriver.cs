using System.Diagnostics;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Drivers.Faults;

/// <summary>Ends nodes of the cluster, and measures what clients feel of it.</summary>
internal sealed class FaultDriver(LoadOrder order, Workbench bench, ServerNodes nodes)
{
    public async Task<Sample> RunAsync()
    {
        await using var state = new ClusterState(nodes.Addresses, order.Topic, bench.Cancellation);
        await state.UntilInSyncAsync();
        return await (order.Scenario.Disturbance switch
        {
            Disturbance.LeaderKills => KillLeadersAsync(state),
            Disturbance.RollingRestart => RestartAllAsync(state),
            _ => LoseBrokerAsync(state),
        });
    }

    /// <summary>A leader may be the active controller, too.</summary>
    private async Task<Sample> KillLeadersAsync(ClusterState state)
    {
        var outagesNs = new LatencyHistogram();
        await using var writes = await StartWritingAsync();
        for (var kill = 1; kill <= bench.Plan.Extent.KillsCount; kill++)
        {
            var leader = await state.LeaderAsync();
            var outage = await writes.TimeOutageAsync(0, () => nodes.Kill(leader), bench.Cancellation);
            outagesNs.Record((long)outage.TotalNanoseconds);
            bench.Progress.Say($"kill {kill}: next acknowledged write after {outage.TotalMilliseconds:N0} ms");
            await BringBackAsync(leader, state);
        }

        var (_, failedCount) = await writes.StopAsync();
        return new Sample { [FailedRequests] = failedCount }.With(LatencySummary.Of(outagesNs));
    }

    private async Task<Sample> RestartAllAsync(ClusterState state)
    {
        await using var writes = await StartWritingAsync();
        for (var id = 1; id <= nodes.Pids.Count; id++)
        {
            bench.Progress.Say($"node {id} is restarted");
            await nodes.StopAsync(id);
            await BringBackAsync(id, state);
        }

        var (acknowledgedNs, failedCount) = await writes.StopAsync();
        return new Sample { [FailedRequests] = failedCount }.With(LatencySummary.Of(acknowledgedNs));
    }

    private async Task<Sample> LoseBrokerAsync(ClusterState state)
    {
        var lost = await state.LeaderAsync();
        var led = await state.LedByAsync(lost);
        var clock = Stopwatch.StartNew();
        nodes.Kill(lost);
        await state.UntilServedAsync(led, lost);
        var sample = new Sample { [LedAgainSeconds] = clock.Elapsed.TotalSeconds, Remark = $"it led {led.Count:N0}" };
        await BringBackAsync(lost, state);
        return sample;
    }

    private Task<SteadyWrites> StartWritingAsync() =>
        SteadyWrites.StartAsync(nodes.Addresses, order.Topic, order.Load.PartitionsCount, bench.Cancellation);

    private async Task BringBackAsync(int id, ClusterState state)
    {
        await nodes.StartAgainAsync(id);
        await state.UntilInSyncAsync();
    }
}
