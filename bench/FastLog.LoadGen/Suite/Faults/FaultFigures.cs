using System.Diagnostics;
using System.Globalization;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.LoadGen.Suite.Reports;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;
using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Suite.Faults;

/// <summary>The scenarios in which nodes of the cluster end: what clients feel of it.</summary>
internal sealed class FaultFigures(
    ServerNodes nodes, Target own, SuiteExtent extent, SuiteTopics topics, SuiteProgress progress)
{
    /// <summary>Runs one.</summary>
    public async Task<ScenarioResult> RunAsync(Scenario scenario, CancellationToken cancellationToken)
    {
        var load = scenario.Load with { PartitionsCount = extent.PartitionsOf(scenario.Load) };
        var topic = await topics.CreateAsync(own, scenario with { Load = load }, cancellationToken);
        await using ClusterState state = new(own.Address, topic);
        var figures = load.Type switch
        {
            LoadType.LeaderKills => await KillLeadersAsync(topic, state, cancellationToken),
            LoadType.RollingRestart => await RestartAllAsync(topic, state, load.PartitionsCount, cancellationToken),
            _ => await LoseBrokerAsync(state, load.PartitionsCount, cancellationToken),
        };
        await SuiteTopics.DeleteAsync(own, topic, cancellationToken);
        return new ScenarioResult
        {
            Scenario = scenario,
            Cases = [new CaseResult { Driver = Driver.Own, Target = own.Name, Runs = [figures] }],
        };
    }

    /// <summary>A leader may be the active controller, too.</summary>
    private async Task<RunFigures> KillLeadersAsync(
        string topic, ClusterState state, CancellationToken cancellationToken)
    {
        LatencyHistogram outagesNs = new();
        await state.UntilInSyncAsync(cancellationToken);
        await using var writes = await SteadyWrites.StartAsync(own.Address, topic, 1, cancellationToken);
        for (var kill = 1; kill <= extent.KillsCount; kill++)
        {
            var leader = await state.LeaderAsync(cancellationToken);
            var outage = await writes.TimeOutageAsync(0, () => nodes.Kill(leader), cancellationToken);
            outagesNs.Record((long)outage.TotalNanoseconds);
            progress.Say(string.Create(
                CultureInfo.InvariantCulture,
                $"kill {kill} of {extent.KillsCount}: next acknowledged write after {outage.TotalMilliseconds:N0} ms"));
            await nodes.StartAgainAsync(leader);
            await state.UntilInSyncAsync(cancellationToken);
        }

        var (_, failedCount) = await writes.StopAsync();
        return RunFigures.OfNothing(1) with { Latency = LatencySummary.Of(outagesNs), FailedCount = failedCount };
    }

    private async Task<RunFigures> RestartAllAsync(
        string topic, ClusterState state, int partitionsCount, CancellationToken cancellationToken)
    {
        await state.UntilInSyncAsync(cancellationToken);
        await using var writes = await SteadyWrites.StartAsync(own.Address, topic, partitionsCount, cancellationToken);
        for (var id = 1; id <= nodes.Pids.Count; id++)
        {
            progress.Say($"node {id} is restarted");
            await nodes.StopAsync(id);
            await nodes.StartAgainAsync(id);
            await state.UntilInSyncAsync(cancellationToken);
        }

        var (acknowledgedNs, failedCount) = await writes.StopAsync();
        return RunFigures.OfNothing(1) with { Latency = LatencySummary.Of(acknowledgedNs), FailedCount = failedCount };
    }

    private async Task<RunFigures> LoseBrokerAsync(
        ClusterState state, int partitionsCount, CancellationToken cancellationToken)
    {
        var createdAt = Stopwatch.GetTimestamp();
        await state.UntilInSyncAsync(cancellationToken);
        var syncSeconds = Stopwatch.GetElapsedTime(createdAt).TotalSeconds;
        progress.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"{partitionsCount:N0} partitions in sync {syncSeconds:N1} s after they were made"));
        var lost = await state.LeaderAsync(cancellationToken);
        var led = await state.LedByAsync(lost, cancellationToken);
        var killedAt = Stopwatch.GetTimestamp();
        nodes.Kill(lost);
        await state.UntilServedAsync(led, lost, cancellationToken);
        var seconds = Stopwatch.GetElapsedTime(killedAt).TotalSeconds;
        progress.Say(string.Create(CultureInfo.InvariantCulture, $"{led.Count:N0} led again after {seconds:N2} s"));
        await nodes.StartAgainAsync(lost);
        await state.UntilInSyncAsync(cancellationToken);
        return RunFigures.OfNothing(1) with { LedAgainSeconds = seconds };
    }
}
