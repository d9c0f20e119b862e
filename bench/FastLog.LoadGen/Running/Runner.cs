using FastLog.LoadGen.Limits;
using FastLog.LoadGen.Peers;
using FastLog.LoadGen.Reports;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Running;

/// <summary>Runs any scenarios: starts each cluster once, warms it, holds a trial for each, and reports.</summary>
internal sealed class Runner(Workbench bench)
{
    private readonly Plan _plan = bench.Plan;
    private readonly List<ScenarioResult> _results = [];
    private readonly List<string> _brokerCommands = [];

    /// <returns>The exit code: 1 when a scenario failed.</returns>
    public async Task<int> RunAsync()
    {
        CheckPrograms();
        var whole = await SurveyAsync();
        try
        {
            foreach (var stage in _plan.Scenarios.GroupBy(one => (one.Cluster.NodesCount, one.Cluster.HasZones)))
            {
                await RunStageAsync(stage.Key.NodesCount, stage.Key.HasZones, [.. stage]);
            }

            if (bench.Disk.GivenUpCount is > 0 and var count)
            {
                bench.Progress.Note($"The disk did not become idle before {count} of the runs and probes.");
            }
        }
        catch when (_results.Count > 0)
        {
            // Ctrl-C or a broker that ends must not cost an hour of figures, or the log that says why it ended.
            TellUnfinished(whole);
            throw;
        }

        Tell(whole);
        return _results.Exists(result => result.Failure is not null) ? 1 : 0;
    }

    // A full disk can end the run and refuse its report too. The caller must still learn why the run ended.
    private void TellUnfinished(BenchResult whole)
    {
        try
        {
            Tell(whole with { HasEndedEarly = true });
        }
        catch (Exception e) when (BenchException.IsExpected(e))
        {
            bench.Progress.Say($"the report of the unfinished run could not be written: {e.Message}");
        }
    }

    private void Tell(BenchResult whole)
    {
        Console.Write(new Report(whole).Summary());
        if (_plan.IsReported)
        {
            var folder = ReportFolder.Write(whole with { BrokerCommand = string.Join('\n', _brokerCommands) }, bench);
            bench.Progress.Say($"report in {folder}");
        }
    }

    private void CheckPrograms()
    {
        string?[] programs =
        [
            _plan.Server, _plan.EarlierServer, _plan.RdkafkaProgram, _plan.Suite == Suite.Tiered ? _plan.Minio : null,
            .. _plan.PeerServers.SelectMany(PeerPrograms.Require),
        ];
        if (programs.FirstOrDefault(path => path is not null && !File.Exists(path)) is { } missing)
        {
            throw new BenchException($"there is no {missing}; --help says how to name another executable");
        }
    }

    private async Task<BenchResult> SurveyAsync()
    {
        var folder = bench.Folders[0].FolderPath;
        var whole = new BenchResult(bench.Scrub(_plan.Command), _plan.Extent, _results)
        {
            Commit = await Surroundings.CommitAsync(bench.Cancellation),
            FileSystem = await Surroundings.FileSystemAsync(folder, bench.Cancellation),
            DisksCount = bench.Folders.Count,
            Notes = bench.Progress.Notes,
        };
        if (whole.FileSystem is "tmpfs" or "ramfs")
        {
            bench.Progress.Note("The logs are in memory, so the figures say nothing about a disk.");
        }

        var alone = string.Join(", ", _plan.Scenarios.Where(one => !one.TakesEarlierBuild).Select(one => one.Name));
        if (_plan.EarlierServer is not null && alone.Length > 0)
        {
            bench.Progress.Note($"These scenarios run without --earlier: {alone}.");
        }

        if (_plan.Scenarios.Any(scenario => scenario.Cluster.HasZones))
        {
            whole = whole with { NodesRoundTripMs = Zones.MeasureRoundTripMs() };
            bench.Progress.Note($"A round trip between FastLog's nodes takes {whole.NodesRoundTripMs:0.00} ms. Clients "
                + "have no such distance.");
            foreach (var peer in _plan.PeerClusters)
            {
                bench.Progress.Note(ApplicationTable.NoteOn(peer));
            }
        }

        if (_plan.Scenarios.Any(scenario => scenario.Load.WritesForATime))
        {
            bench.Progress.Say("the disk's sustained rate");
            bench.Disk.Settle();
            bench.DiskMegabytesPerSecond =
                await SustainedProbe.MeasureAsync(folder, _plan.Extent.SustainedProbeTime, bench.Cancellation);
        }

        return whole with { DiskMegabytesPerSecond = bench.DiskMegabytesPerSecond };
    }

    private async Task RunStageAsync(int nodesCount, bool hasZones, Scenario[] scenarios)
    {
        await using var stage = new Stage(bench, nodesCount, hasZones);
        if (nodesCount > 0)
        {
            await stage.StartAsync();
            _brokerCommands.AddRange(stage.Nodes.CommandLines);
            await new WarmUp(stage).BeforeAsync(scenarios, stage.Brokers);
        }

        foreach (var scenario in scenarios)
        {
            stage.Nodes.ThrowIfEnded();
            var trial = new Trial(stage, scenario);
            _results.Add(trial.Result);
            bench.Progress.Say($"{_results.Count}/{_plan.Scenarios.Count} {scenario.Name}: {scenario.Title}", "==");
            await trial.RunAsync();
        }

        await stage.Nodes.StopAsync();
    }
}
