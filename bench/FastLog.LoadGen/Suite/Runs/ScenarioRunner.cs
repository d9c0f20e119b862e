using System.Diagnostics;
using FastLog.Client;
using FastLog.Load.Judging;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.LoadGen.Suite.Limits;
using FastLog.LoadGen.Suite.Peers;
using FastLog.LoadGen.Suite.Reports;
using FastLog.LoadGen.Suite.Scenarios;
using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Suite.Runs;

/// <summary>Runs the loads of one scenario after another against the same brokers.</summary>
internal sealed class ScenarioRunner(
    IReadOnlyList<Target> targets,
    IReadOnlyList<ILoadDriver> drivers,
    SuiteExtent extent,
    LimitProbes limits,
    QuietDisk disk,
    SuiteTopics topics,
    SuiteProgress progress)
{
    /// <summary>What brokers are warmed up with: full batches, and one record a request.</summary>
    private static readonly (string Scenario, long RecordsCount)[] WarmUps =
        [("produce-100b-fsync", 1_000_000), ("requests-fsync", 30_000)];

    /// <summary>Many thousands of produces and fetches, after which a JVM has compiled their code in full.</summary>
    private static readonly (string Scenario, long RecordsCount)[] VersusWarmUps =
        [("produce-100b-fsync", 3_000_000), ("requests", 20_000), ("end-to-end-20k-fsync", 100_000)];

    private readonly DeletedTopics _deleted =
        new(progress, extent.PublishedName is null ? DeletedTopics.TimeMaxDefault : DeletedTopics.TimeMaxPublished);

    private readonly Dictionary<(string Scenario, Target Target), WarmupSummary> _warmups = [];

    /// <summary>Whether brokers are warmed up for longer, and a load runs only by the driver that judges it.</summary>
    public bool IsVersus { get; init; }

    /// <summary>Servers of other protocols, for the loads that <see cref="ForeignLoad.Fits"/>.</summary>
    public IReadOnlyList<Target> PeerServers { get; init; } = [];

    /// <summary>Brokers of other protocols, which only the scenarios of queues run against.</summary>
    public IReadOnlyList<Target> PeerQueues { get; init; } = [];

    /// <summary>Loads every broker for a while, so that none is measured with code that was never run.</summary>
    /// <exception cref="SuiteException">It failed.</exception>
    /// <exception cref="KafkaException">A broker cannot be reached.</exception>
    public async Task WarmUpAsync(CancellationToken cancellationToken)
    {
        foreach (Target target in targets)
        {
            await WarmUpAsync(target, cancellationToken);
        }
    }

    /// <summary>The same for a broker that only some scenarios are about.</summary>
    /// <exception cref="SuiteException">It failed.</exception>
    /// <exception cref="KafkaException">The broker cannot be reached.</exception>
    public Task WarmUpAsync(Target target, CancellationToken cancellationToken) =>
        WarmUpAsync(target, IsVersus ? VersusWarmUps : WarmUps, cancellationToken);

    /// <summary>The same with any scenarios.</summary>
    /// <exception cref="SuiteException">It failed.</exception>
    /// <exception cref="KafkaException">The broker cannot be reached.</exception>
    public async Task WarmUpAsync(
        Target target, (string Scenario, long RecordsCount)[] warmUps, CancellationToken cancellationToken)
    {
        progress.Say($"{target.Name}: warming up");
        foreach ((string name, long recordsCount) in warmUps)
        {
            Scenario scenario = ScenarioTable.All.Single(one => one.Name == name);
            LoadOrder order = Order(scenario, new PlannedRun(0, Driver.Own, target)) with
            {
                RecordsCount = IsVersus ? extent.Scaled(recordsCount) : recordsCount,
                WarmupRecordsCount = 0,
            };
            await OnTopicAsync(
                order, target, (on, token) => OwnDriver.RunAsync(OwnCommandLine.Of(on), token), cancellationToken);
        }
    }

    /// <summary>Runs one; what fails is told in the result.</summary>
    /// <param name="scenario">The scenario.</param>
    /// <param name="guarded">The broker with the scenario's protection: it takes the place of all peers. Null for a scenario
    /// without one.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task<ScenarioResult> RunAsync(
        Scenario scenario, Target? guarded, CancellationToken cancellationToken)
    {
        Dictionary<(Driver, Target), List<RunFigures>> runs = [];
        Dictionary<Target, string> filled = [];
        string? failure = null;
        LimitFigures? limit = null;
        CommitRate? bareCommits = null;
        try
        {
            IReadOnlyList<Target> measured = guarded is not null ? [targets[0], guarded]
                : scenario.Load.Type == LoadType.Queue ? QueueRuns.Targets(targets[0], PeerQueues)
                : ForeignLoad.Fits(scenario.Load) ? [.. targets, .. PeerServers]
                : targets;
            await RunLoadsAsync(scenario, measured, runs, filled, cancellationToken);
            double? valueBytesPerBatch = runs.Values.SelectMany(found => found).FirstOrDefault()?.ValueBytesPerBatch;
            if (LimitShape.Of(scenario.Load, valueBytesPerBatch) is { } shape)
            {
                progress.Say("limits of the machine");
                limit = await Task.Run(() => limits.Measure(shape), cancellationToken);
            }
            else if (scenario.Load is { Replay: { } replay, IsReading: false, IsFsync: true }
                && runs.Values.First()[0] is { RequestsCount: > 0 and var requestsCount } first)
            {
                progress.Say("bare commits of that size");
                double inFlightBytes = first.BytesCount / requestsCount * replay.ConnectionsCount * replay.InFlightMax;
                bareCommits = await Task.Run(() => limits.MeasureCommits(inFlightBytes), cancellationToken);
            }
        }
        catch (Exception e) when (e is SuiteException or KafkaException or ProcessGoneException or FormatException)
        {
            failure = e.Message;
            progress.Say($"FAILED: {e.Message}");
        }
        finally
        {
            foreach ((Target target, string topic) in filled)
            {
                await TryDeleteAsync(target, topic, cancellationToken);
            }
        }

        return new ScenarioResult
        {
            Scenario = scenario,
            Cases = [.. runs.Select(found => new CaseResult
            {
                Driver = found.Key.Item1,
                Target = found.Key.Item2.Name,
                Runs = found.Value,
                Warmup = _warmups.GetValueOrDefault((scenario.Name, found.Key.Item2)),
            })],
            Limits = limit,
            BareCommits = bareCommits,
            Failure = failure,
        };
    }

    private async Task RunLoadsAsync(
        Scenario scenario,
        IReadOnlyList<Target> measured,
        Dictionary<(Driver, Target), List<RunFigures>> runs,
        Dictionary<Target, string> filled,
        CancellationToken cancellationToken)
    {
        var hasRdkafka = scenario.Load.IsForRdkafka && drivers.Any(driver => driver.Kind == Driver.Rdkafka);
        // Peers with a load program of their own are held against our generator, which has as much in flight.
        var needsOwn = !IsVersus || measured.Any(target => target.ForeignLoad is not null);
        Driver[] fitting = !hasRdkafka ? [Driver.Own] : needsOwn ? [Driver.Own, Driver.Rdkafka] : [Driver.Rdkafka];
        if (scenario.Load.PeerRecordsDivisor > 1 && targets.Count > 1)
        {
            progress.Note($"In {scenario.Name} a --peer gets 1/{scenario.Load.PeerRecordsDivisor} of the records.");
        }

        foreach (PlannedRun run in Interleaving.Plan(extent.RunsCount, fitting, measured))
        {
            ILoadDriver driver = drivers.Single(one => one.Kind == run.Driver);
            LoadOrder order = QueueRuns.Fit(Order(scenario, run));
            if (scenario.Load.IsReading && run.Target.ForeignLoad is null)
            {
                order = order with { Topic = await FillAsync(order, filled, cancellationToken) };
            }

            if (run.Number == 1 && scenario.Load.WarmsUpByItself)
            {
                progress.Say($"{run.Target.Name}: warming up");
                LoadOrder warmup = order with { Run = 0, Duration = extent.ReplayWarmupTime };
                await (extent.PublishedName is null
                    ? OnTopicAsync(warmup, run.Target, driver.RunAsync, cancellationToken)
                    : WarmUntilLevelAsync(warmup, driver, cancellationToken));
            }
            else if (run.Number == 1 && !driver.WarmsUp)
            {
                LoadOrder warmup = order with { Run = 0, RecordsCount = Math.Max(1, order.WarmupRecordsCount) };
                await OnTopicAsync(warmup, run.Target, driver.RunAsync, cancellationToken);
            }

            progress.Say($"run {run.Number} of {extent.RunsCount}, {Naming.By(run.Driver)}, {run.Target.Name}");
            RunFigures? figures = null;
            async Task MeasureAsync(LoadOrder on, CancellationToken token)
            {
                await Task.Run(disk.Settle, token);
                figures = await driver.RunAsync(on, token);
                if (scenario.Load is { IsTimed: true, IsReading: false })
                {
                    // Before the topic is deleted, which would drop the pages that were never written.
                    figures = figures with { SyncAfterSeconds = (await Task.Run(disk.Sync, token)).TotalSeconds };
                }
            }

            await OnTopicAsync(order, run.Target, MeasureAsync, cancellationToken);
            progress.SayFigures(scenario, figures!);
            runs.TryAdd((run.Driver, run.Target), []);
            runs[(run.Driver, run.Target)].Add(figures!);
        }
    }

    /// <summary>Rounds share a topic, because deleting one can take longer than a round. It is replaced at half of a
    /// run's bound, so that the disk does not fill. A peer without a pid has no CPU figure, and its rate has to become
    /// level instead.</summary>
    private async Task WarmUntilLevelAsync(LoadOrder round, ILoadDriver driver, CancellationToken cancellationToken)
    {
        var kind = round.Target.Pids.Count > 0 ? FigureKind.BrokerCpuSecondsPerGigabyte : FigureKind.RecordsPerSecond;
        var (values, compilerShares, seconds) = (new List<double>(), new List<double>(), 0.0);
        var clock = Stopwatch.StartNew();
        while (GoesOn())
        {
            await OnTopicAsync(round, round.Target, RunRoundsAsync, cancellationToken);
        }

        _warmups[(round.Scenario.Name, round.Target)] = new(seconds, IsWarm());
        progress.Note($"{round.Target.Name} warmed up for {seconds:N0} s of {round.Scenario.Name}. "
            + $"Its {Figures.Name(kind)} by round: {string.Join(' ', values.Select(one => Figures.Show(one, kind)))}."
            + (round.Target.Pids.Count == 0 ? "" : $" JIT compilation took {TableRows.Percent(compilerShares[0])} of "
                + $"its CPU time in the first round, and {TableRows.Percent(compilerShares[^1])} in the last."));

        bool IsWarm() => Levelling.IsLevel(values) && Levelling.HasCompiled(compilerShares);

        bool GoesOn() => values.Count == 0 || (!IsWarm() && clock.Elapsed.TotalSeconds < extent.WarmupSecondsMax);

        async Task RunRoundsAsync(LoadOrder on, CancellationToken token)
        {
            var recordsCount = 0L;
            while (GoesOn() && recordsCount <= on.RecordsCount / 2)
            {
                var compilers = new CompilerWatch(on.Target.Pids);
                var figures = await driver.RunAsync(on, token);
                compilerShares.Add(compilers.ReadShare());
                values.Add(figures.Of(kind) ?? double.NaN);
                seconds += figures.Seconds;
                recordsCount += figures.RecordsCount + on.Scenario.Load.WarmupRecordsCount;
            }
        }
    }

    private LoadOrder Order(Scenario scenario, PlannedRun run)
    {
        var isOtherKafka = run.Target is { IsPeer: true, IsEarlierBuild: false, ForeignLoad: null };
        var divisor = isOtherKafka ? scenario.Load.PeerRecordsDivisor : 1;
        var recordsMax = run.Target.ForeignLoad is { } foreign ? extent.Scaled(foreign.RecordsMax) : long.MaxValue;
        return new LoadOrder
        {
            Scenario = scenario,
            Target = run.Target,
            // The drivers of other protocols make and delete their streams themselves.
            Topic = run.Target.ForeignLoad is null ? "" : scenario.Name,
            Run = run.Number,
            RecordsCount = Fit(extent.RecordsOf(scenario.Load)),
            WarmupRecordsCount = Fit(extent.WarmupOf(scenario.Load)),
            Duration = extent.ReplayTime,
        };

        long Fit(long count) => Math.Min(recordsMax, (count + divisor - 1) / divisor);
    }

    /// <summary>Gives what runs a topic of its own, unless it has one to read.</summary>
    private async Task OnTopicAsync(
        LoadOrder order, Target target, Func<LoadOrder, CancellationToken, Task> run, CancellationToken cancellationToken)
    {
        if (order.Topic.Length > 0)
        {
            await run(order, cancellationToken);
            return;
        }

        string topic = await topics.CreateAsync(target, order.Scenario, cancellationToken);
        try
        {
            await run(order with { Topic = topic }, cancellationToken);
        }
        finally
        {
            await TryDeleteAsync(target, topic, cancellationToken);
        }
    }

    /// <summary>Writes once what all runs against a broker read.</summary>
    private async Task<string> FillAsync(
        LoadOrder order, Dictionary<Target, string> filled, CancellationToken cancellationToken)
    {
        if (!filled.TryGetValue(order.Target, out string? topic))
        {
            progress.Say($"{order.Target.Name}: records to be read");
            topic = await topics.CreateAsync(order.Target, order.Scenario, cancellationToken);
            filled.Add(order.Target, topic);
            await OwnDriver.RunAsync(OwnCommandLine.Filling(order with { Topic = topic }), cancellationToken);
        }

        return topic;
    }

    /// <summary>After Ctrl-C the broker started here goes as a whole; only peers would keep what is not deleted.</summary>
    private async Task TryDeleteAsync(Target target, string topic, CancellationToken cancellationToken)
    {
        if (!cancellationToken.IsCancellationRequested || target.IsPeer)
        {
            using CancellationTokenSource limit = new(TimeSpan.FromSeconds(5));
            try
            {
                await SuiteTopics.DeleteAsync(target, topic, limit.Token);
            }
            catch (OperationCanceledException)
            {
                // The broker does not answer: the next load says so better.
            }

            await _deleted.WaitAsync(target, topic, cancellationToken);
        }
    }
}
