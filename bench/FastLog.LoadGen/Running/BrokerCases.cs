using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Limits;
using FastLog.LoadGen.Peers;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Running;

/// <summary>The cases of a scenario without a script: its load against each broker, by each driver.</summary>
internal sealed class BrokerCases(Trial trial, Scenario scenario)
{
    private readonly Stage _stage = trial.Stage;
    private readonly Workbench _bench = trial.Stage.Bench;
    private readonly WarmUp _warmUp = new(trial.Stage);
    private readonly LoadShape _load = scenario.Load;
    private readonly Dictionary<Target, ScratchTopic> _filled = [];

    public async Task RunAsync()
    {
        if (scenario.Cluster.Guard == Guard.None)
        {
            await MeasureAsync(_load.Type switch
            {
                LoadType.Trickle => [_stage.Own],
                LoadType.Queue => QueueRuns.Targets(_stage.Own, [.. trial.Plan.PeerQueues, .. _stage.Servers.Queues]),
                _ => [.. _stage.Brokers, .. ForeignLoad.Fits(_load) ? _stage.Servers.Targets : []],
            });
        }
        else
        {
            await using var node = _bench.NewNodes(scenario.Name, trial.Plan.Server, 1);
            var guarded = await GuardedBroker.StartAsync(node, scenario.Cluster.Guard, trial.Plan.Server);
            await _warmUp.BeforeAsync([scenario], [guarded]);
            await MeasureAsync([_stage.Own, guarded]);
            await node.StopAsync();
        }

        ProbeLimits(trial.Result);
    }

    private async Task MeasureAsync(IReadOnlyList<Target> targets)
    {
        if (_load.PeerRecordsDivisor > 1 && targets.Any(target => target.IsPeer))
        {
            trial.Progress.Note($"In {scenario.Name} a --peer gets 1/{_load.PeerRecordsDivisor} of the records.");
        }

        var cases = LoadOrder.OfRound(scenario, targets, trial.Plan)
            .Select(order => new Case(order.Target.Name, run => TakeTurnAsync(order with { Run = run }), order.Driver));
        try
        {
            // A fault is repeated within its one run.
            await trial.InTurnsAsync([.. cases], _load.Type == LoadType.Trickle ? 1 : null);
        }
        finally
        {
            await Task.WhenAll(_filled.Values.Select(topic => topic.DisposeAsync().AsTask()));
        }
    }

    private async Task<Sample> TakeTurnAsync(LoadOrder order)
    {
        if (_load.IsReading && order.Topic is "")
        {
            order = order with { Topic = await FillOnceAsync(order) };
        }

        if (order.Run == 1)
        {
            trial.RowOf(order.Target.Name, order.Driver).Warmup = await _warmUp.ForAsync(WithinFreeSpace(order));
        }

        return await _stage.OnTopicAsync(order, async onTopic =>
        {
            _bench.Disk.Settle();
            var sample = await _stage.DriveAsync(WithinFreeSpace(onTopic));

            // Before the topic is deleted, which would drop the pages that were never written.
            return (_load.WritesForATime ? sample.SyncedIn(_bench.Disk.Sync()) : sample)
                .OnDisks(scenario, _bench.DiskMegabytesPerSecond, _bench.Folders.Count);
        });
    }

    // Asked before each run, because a peer may still hold the files of its last one.
    private LoadOrder WithinFreeSpace(LoadOrder order) =>
        order.Within(new DriveInfo(_bench.Folders[0].FolderPath).AvailableFreeSpace, _bench.Folders.Count);

    private async Task<string> FillOnceAsync(LoadOrder order)
    {
        if (!_filled.TryGetValue(order.Target, out var topic))
        {
            trial.Progress.Say($"{order.Target.Name}: records to be read");
            _filled[order.Target] = topic = await ScratchTopic.CreateAsync(order, _bench);
            await OwnDriver.RunAsync(OwnCommandLine.Filling(order with { Topic = topic.Name }), trial.Cancellation);
        }

        return topic.Name;
    }

    /// <summary>Measures what the bare machine does with messages as large as the load was seen to send.</summary>
    private void ProbeLimits(ScenarioResult result)
    {
        var probes = new LimitProbes(
            _bench.Folders[0].FolderPath, _bench.Disk.Settle, trial.Plan.Extent.ProbeTime, scenario.Cluster.NodesCount);
        var seen = result.Cases[0].Middle?.Result;
        var sent = seen?.Produced is { BatchesCount: > 0, BytesCount: > 0 } ? seen.Produced : null;
        if (LimitShape.Of(_load, (double?)sent?.BytesCount / sent?.BatchesCount) is { } shape)
        {
            trial.Progress.Say("limits of the machine");
            result.Limits = probes.Measure(shape);

            // The disk does not bound a peer that does not wait for it.
            var bounded = result.Cases.Where(one => one.IsOwn || _load.PeerSync != PeerSync.Never);
            foreach (var run in bounded.SelectMany(one => one.Runs))
            {
                run[LimitShare] = result.Limits.ShareOf(run, _load);
            }
        }
        else if (_load is { Replay: { } replay, IsFsync: true } && seen?.RequestsCount is > 0 and var requestsCount)
        {
            trial.Progress.Say("bare commits of that size");
            result.BareCommits =
                probes.MeasureCommits(seen.BytesCount / requestsCount * replay.ConnectionsCount * replay.InFlightMax);
        }
    }
}
