using FastLog.Client;
using FastLog.Load.Measuring;
using FastLog.LoadGen.Queues;
using FastLog.LoadGen.Suite.Faults;
using FastLog.LoadGen.Suite.Limits;
using FastLog.LoadGen.Suite.Peers;
using FastLog.LoadGen.Suite.Reports;
using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;
using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Suite;

/// <summary>One run of the suite: a fresh folder and a broker on it, all scenarios, the report; then both go away.</summary>
internal sealed class SuiteRun(SuiteOptions options)
{
    private const int ClusterNodesCount = 3;
    private const int SettleProbeTimesMax = 10;
    private const string StartOutput = "start";

    private readonly SuiteProgress _progress = new();
    private readonly List<ScenarioResult> _results = [];
    private readonly List<CeilingFigures> _ceilings = [];
    private readonly List<string> _brokerCommands = [];
    private readonly List<FreshFolder> _nodeFolders = [];

    /// <returns>The exit code: 1 when a scenario failed.</returns>
    /// <exception cref="SuiteException">There is no broker to measure.</exception>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            _nodeFolders.AddRange(options.NodeFolders.Select(parent => new FreshFolder(parent)));
            return await MeasureAndReportAsync(cancellationToken);
        }
        finally
        {
            _nodeFolders.ForEach(folder => folder.Dispose());
        }
    }

    private async Task<int> MeasureAndReportAsync(CancellationToken cancellationToken)
    {
        if (options.EarlierServer is { } earlier && !File.Exists(earlier))
        {
            throw new SuiteException($"there is no {earlier}, which --earlier names");
        }

        if (!File.Exists(options.Server))
        {
            throw new SuiteException($"there is no {options.Server}; ./runbench.sh builds it");
        }

        foreach (var kind in options.PeerServers)
        {
            PeerPrograms.Require(kind);
        }

        if (options.EarlierIgnoredNote() is { } note)
        {
            _progress.Note(note);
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

        QuietDisk disk = new(fresh.FolderPath, options.Extent.ProbeTime * SettleProbeTimesMax)
        {
            OtherFolders = [.. _nodeFolders.Select(folder => folder.FolderPath)],
        };
        double? diskMegabytesPerSecond = null;
        if (options.Scenarios.Any(scenario => scenario.Load is { IsTimed: true, IsReading: false }))
        {
            _progress.Say("the disk's sustained rate");
            await Task.Run(disk.Settle, cancellationToken);
            diskMegabytesPerSecond = await SustainedProbe.MeasureAsync(
                fresh.FolderPath, options.Extent.SustainedProbeTime, cancellationToken);
            _progress.Say($"-> {diskMegabytesPerSecond:N0} MB/s");
        }

        foreach (var stage in options.Scenarios.GroupBy(ClusterScenarioTable.Has))
        {
            await MeasureAsync([.. stage], isOfCluster: stage.Key, fresh, raw, disk, cancellationToken);
        }

        if (disk.GivenUpCount > 0)
        {
            _progress.Note($"The disk did not become idle before {disk.GivenUpCount} of the runs and probes.");
        }

        SuiteReport report = new()
        {
            Date = date,
            Commit = commit,
            Command = Scrubber(fresh).Clean(options.Command),
            BrokerCommand = Scrubber(fresh).Clean(string.Join('\n', _brokerCommands)),
            FileSystem = fileSystem,
            VolumeCaps = Surroundings.VolumeCaps(),
            LoadAverageBefore = loadAverage,
            Machine = Machine.Describe(),
            Extent = options.Extent,
            DiskMegabytesPerSecond = diskMegabytesPerSecond,
            DisksCount = 1 + _nodeFolders.Count,
            Results = _results,
            Ceilings = _ceilings,
            Notes = _progress.Notes,
        };
        Console.WriteLine(TerminalTable.Render(report));
        if (options.IsReported)
        {
            await raw.CleanAllAsync("*.txt", cancellationToken);
            string folder = await ReportFolder.WriteAsync(
                "perf-reports", "artifacts/bench", report, rawFolder, Scrubber(fresh), cancellationToken);
            _progress.Say($"report in {folder}");
        }

        return _results.Any(result => result.Failure is not null) ? 1 : 0;
    }

    /// <summary>Starts a broker by itself or a cluster, runs its scenarios, and stops it.</summary>
    private async Task MeasureAsync(
        IReadOnlyList<Scenario> scenarios,
        bool isOfCluster,
        FreshFolder fresh,
        RawOutput raw,
        QuietDisk disk,
        CancellationToken cancellationToken)
    {
        await using PeerServers servers = new(fresh, raw, _progress);
        foreach (var kind in isOfCluster ? [] : options.PeerServers)
        {
            await servers.StartAsync(kind, cancellationToken);
        }

        int nodesCount = isOfCluster ? ClusterNodesCount : 1;
        var (logName, outputPrefix) = (isOfCluster ? "cluster" : "log", $"{raw.Folder}/broker");
        await using var nodes = NewNodes(options.Server, suffix: "");
        await using var earlier = options.EarlierServer is { } build ? NewNodes(build, $"-{Target.EarlierName}") : null;
        await nodes.StartAsync();
        Target own = new(Target.OwnName, nodes.Addresses, nodes.Pids, IsPeer: false);
        List<Target> targets = [own, .. isOfCluster ? options.PeerClusters : options.Peers];
        if (earlier is not null)
        {
            await earlier.StartAsync();
            targets.Add(
                new(Target.EarlierName, earlier.Addresses, earlier.Pids, IsPeer: true) { IsEarlierBuild = true });
        }

        List<ILoadDriver> drivers =
            [new OwnDriver(raw), new RedisBenchmarkDriver(raw), new LibraryDriver(PeerQueues.Of)];
        if (options.RdkafkaProgram is { } program)
        {
            drivers.Add(new RdkafkaDriver(program, raw));
        }

        SuiteTopics topics = new(Guid.NewGuid().ToString("N")[..8], nodesCount);
        LimitProbes limits = new(fresh.FolderPath, disk.Settle, options.Extent.ProbeTime, nodesCount);
        ScenarioRunner loads = new(targets, drivers, options.Extent, limits, disk, topics, _progress)
        {
            IsVersus = options.IsVersus,
            PeerServers = servers.Targets,
            PeerQueues = [.. options.PeerQueues, .. servers.Queues],
        };
        FaultFigures faults = new(nodes, own, options.Extent, topics, _progress);
        SingleFigures singles = new(
            targets, options.Extent, new StartTiming(options.Server, fresh.FolderPath, Path.Combine(raw.Folder, StartOutput)), _progress);
        bool hasLoads = scenarios.Any(scenario => scenario.Load is { IsLoad: true, Type: not LoadType.Queue });
        if (hasLoads && (options.Extent.PublishedName is null || !scenarios.All(one => one.Load.WarmsUpByItself)))
        {
            await loads.WarmUpAsync(cancellationToken);
        }

        if (scenarios.Any(scenario => scenario.Load.Type == LoadType.Queue))
        {
            foreach (Target group in QueueRuns.Targets(own, []))
            {
                await loads.WarmUpAsync(group, [("queue-8w-single", group == own ? 30_000 : 4_000)], cancellationToken);
            }
        }

        foreach (Scenario scenario in scenarios)
        {
            nodes.ThrowIfEnded();
            _progress.Head(_results.Count + 1, options.Scenarios.Count, scenario);
            try
            {
                _results.Add(scenario.Load switch
                {
                    { IsLoad: true, Guard: not Guard.None } => await MeasureGuardedAsync(scenario),
                    { IsLoad: true } => await loads.RunAsync(scenario, guarded: null, cancellationToken),
                    { IsFault: true } => await faults.RunAsync(scenario, cancellationToken),
                    _ => await singles.RunAsync(scenario, cancellationToken),
                });
            }
            catch (Exception e) when (e is SuiteException or KafkaException or ProcessGoneException)
            {
                _progress.Say($"FAILED: {e.Message}");
                _results.Add(new ScenarioResult { Scenario = scenario, Failure = e.Message });
            }
        }

        if (hasLoads && !isOfCluster && !options.IsVersus)
        {
            _ceilings.AddRange(await Ceilings.MeasureAsync(options.Extent, raw, _progress, cancellationToken));
        }

        _brokerCommands.AddRange(nodes.CommandLines);
        await nodes.StopAsync();

        ServerNodes NewNodes(string server, string suffix) =>
            new(server, nodesCount, fresh.Below(logName + suffix), outputPrefix + suffix, cancellationToken)
            {
                OtherLogFolders = [.. _nodeFolders.Select(folder => folder.Below(logName + suffix))],
            };

        async Task<ScenarioResult> MeasureGuardedAsync(Scenario scenario)
        {
            await using ServerNodes node = new(
                options.Server, 1, fresh.Below(scenario.Name), $"{outputPrefix}-{scenario.Name}", cancellationToken);
            var guarded = await GuardedBroker.StartAsync(node, scenario.Load.Guard, options.Server);
            await loads.WarmUpAsync(guarded, cancellationToken);
            var result = await loads.RunAsync(scenario, guarded, cancellationToken);
            await node.StopAsync();
            return result;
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
        _nodeFolders.ForEach(folder => names[folder.FolderPath] = "DIR");
        if (options.EarlierServer is { } earlier)
        {
            names[earlier] = Path.GetFileName(earlier);
        }

        if (options.RdkafkaProgram is { } program)
        {
            names[program] = Path.GetFileName(program);
        }

        return new PathScrubber(names);
    }
}
