using FastLog.Client;
using FastLog.Load.Measuring;
using FastLog.LoadGen.Suite.Faults;
using FastLog.LoadGen.Suite.Limits;
using FastLog.LoadGen.Suite.Reports;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;
using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Suite;

/// <summary>One run of the suite: a fresh folder and a broker on it, all scenarios, the report; then both go away.</summary>
internal sealed class SuiteRun(SuiteOptions options)
{
    private const int ClusterNodesCount = 3;
    private const string StartOutput = "start.txt";

    private readonly SuiteProgress _progress = new();

    /// <returns>The exit code: 1 when a scenario failed.</returns>
    /// <exception cref="SuiteException">There is no broker to measure.</exception>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        if (!File.Exists(options.Server))
        {
            throw new SuiteException($"there is no {options.Server}; ./runbench.sh builds it");
        }

        DateTimeOffset date = DateTimeOffset.UtcNow;
        string loadAverage = Surroundings.LoadAverage();
        string commit = await Surroundings.CommitAsync(cancellationToken);
        using FreshFolder fresh = new(options.DataFolder);
        string rawFolder = Directory.CreateDirectory(fresh.Below("raw")).FullName;
        RawOutput raw = new(rawFolder, Scrubber(fresh));
        string fileSystem = await Surroundings.FileSystemAsync(fresh.FolderPath, cancellationToken);
        _progress.Say($"log on {fileSystem}");
        if (fileSystem.StartsWith("tmpfs", StringComparison.Ordinal) || fileSystem.StartsWith("ramfs", StringComparison.Ordinal))
        {
            _progress.Say("that is memory, not a disk: fsync costs nothing there, and the figures say nothing about it");
        }

        (IReadOnlyList<ScenarioResult> results, IReadOnlyList<CeilingFigures> ceilings, string brokerCommand) =
            await MeasureAsync(fresh, raw, cancellationToken);
        SuiteReport report = new()
        {
            Date = date,
            Commit = commit,
            Command = Scrubber(fresh).Clean(options.Command),
            BrokerCommand = Scrubber(fresh).Clean(brokerCommand),
            FileSystem = fileSystem,
            LoadAverageBefore = loadAverage,
            Machine = Machine.Describe(),
            Extent = options.Extent,
            Results = results,
            Ceilings = ceilings,
        };
        Console.WriteLine(TerminalTable.Render(report));
        if (options.IsReported)
        {
            await raw.CleanAllAsync("*.txt", cancellationToken);
            string folder = await ReportFolder.WriteAsync(
                "perf-reports", "artifacts/bench", report, rawFolder, Scrubber(fresh), cancellationToken);
            _progress.Say($"report in {folder}");
        }

        return results.Any(result => result.Failure is not null) ? 1 : 0;
    }

    private async Task<(IReadOnlyList<ScenarioResult> Results, IReadOnlyList<CeilingFigures> Ceilings, string BrokerCommand)>
        MeasureAsync(FreshFolder fresh, RawOutput raw, CancellationToken cancellationToken)
    {
        int nodesCount = options.IsOfCluster ? ClusterNodesCount : 1;
        await using ServerNodes nodes = await ServerNodes.StartAsync(
            options.Server, nodesCount, fresh.Below("log"), raw.Folder, cancellationToken);
        Target own = new(Target.OwnName, nodes.Addresses, nodes.Pids, IsPeer: false);
        IReadOnlyList<Target> targets = [own, .. options.Peers];
        List<ILoadDriver> drivers = [new OwnDriver(raw)];
        if (options.RdkafkaProgram is { } program)
        {
            drivers.Add(new RdkafkaDriver(program, raw));
        }

        SuiteTopics topics = new(Guid.NewGuid().ToString("N")[..8], nodesCount);
        // What one disk and one socket can do says nothing of three that wait for each other.
        LimitProbes? limits = options.IsOfCluster ? null : new(fresh.FolderPath, options.Extent.ProbeTime);
        ScenarioRunner loads = new(targets, drivers, options.Extent, limits, topics, _progress)
        {
            PeerQueues = options.PeerQueues,
        };
        FaultFigures faults = new(nodes, own, options.Extent, topics, _progress);
        SingleFigures singles = new(
            targets, options.Extent, new StartTiming(options.Server, fresh.FolderPath, Path.Combine(raw.Folder, StartOutput)), _progress);
        List<ScenarioResult> results = [];
        bool hasLoads = options.Scenarios.Any(scenario => scenario.Load.IsLoad);
        if (hasLoads)
        {
            await loads.WarmUpAsync(cancellationToken);
        }

        foreach (Scenario scenario in options.Scenarios)
        {
            nodes.ThrowIfEnded();
            _progress.Head(results.Count + 1, options.Scenarios.Count, scenario);
            results.Add(scenario.Load switch
            {
                { IsLoad: true, Guard: not Guard.None } => await MeasureGuardedAsync(
                    loads, scenario, fresh.Below(scenario.Name), raw.Folder, cancellationToken),
                { IsLoad: true } => await loads.RunAsync(scenario, guarded: null, cancellationToken),
                { IsFault: true } => await faults.RunAsync(scenario, cancellationToken),
                _ => await singles.RunAsync(scenario, cancellationToken),
            });
        }

        // The ceilings are those of producing, which no queue scenario measures.
        bool hasCeilings = options.Scenarios.Any(scenario => scenario.Load is { IsLoad: true, Type: not LoadType.Queue });
        IReadOnlyList<CeilingFigures> ceilings =
            hasCeilings && !options.IsOfCluster ? await Ceilings.MeasureAsync(options.Extent, raw, _progress, cancellationToken) : [];
        await nodes.StopAsync();
        return (results, ceilings, string.Join("\n", nodes.CommandLines));
    }

    private async Task<ScenarioResult> MeasureGuardedAsync(
        ScenarioRunner loads, Scenario scenario, string folder, string outputFolder, CancellationToken cancellationToken)
    {
        try
        {
            await using GuardedBroker guarded = await GuardedBroker.StartAsync(
                options.Server, scenario.Load.Guard, folder, outputFolder, cancellationToken);
            await loads.WarmUpAsync(guarded.Target, cancellationToken);
            return await loads.RunAsync(scenario, guarded.Target, cancellationToken);
        }
        catch (Exception e) when (e is SuiteException or KafkaException)
        {
            _progress.Say($"FAILED: {e.Message}");
            return new ScenarioResult { Scenario = scenario, Failure = e.Message };
        }
    }

    private PathScrubber Scrubber(FreshFolder fresh)
    {
        Dictionary<string, string> names = new()
        {
            [fresh.FolderPath] = "DIR",
            [options.DataFolder] = "DIR",
            [Directory.GetCurrentDirectory()] = ".",
            [Path.GetDirectoryName(options.Server)! + "/"] = "",
        };
        if (options.RdkafkaProgram is { } program)
        {
            names[program] = Path.GetFileName(program);
        }

        return new PathScrubber(names);
    }
}
