using System.Diagnostics;
using FastLog.Load.Judging;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Running;

/// <summary>Loads that do not count, so that no broker is measured while it compiles its code.</summary>
internal sealed class WarmUp(Stage stage)
{
    private readonly Plan _plan = stage.Bench.Plan;
    private readonly Dictionary<string, WarmupSummary> _levelledByName = [];

    /// <summary>Once for brokers that have just started.</summary>
    public async Task BeforeAsync(Scenario[] scenarios, IReadOnlyList<Target> brokers)
    {
        foreach (var order in scenarios.SelectMany(scenario => OrdersFor(scenario, brokers)).Distinct())
        {
            await RunAsync(order);
        }
    }

    /// <summary>Before a case's first run. Our generator warms a counted load up by itself, in every run.</summary>
    /// <returns>Null unless it waited for level figures.</returns>
    public async Task<WarmupSummary?> ForAsync(LoadOrder order)
    {
        var round = order with { Run = 0, Duration = _plan.Extent.ReplayWarmupTime };
        if (order.Load.WarmsUpByItself)
        {
            // Each case of a peer warms up by itself, because one that syncs runs other code.
            var isLevelled = _levelledByName.ContainsKey(order.Target.Name);
            await (_plan.Extent.IsThorough && !isLevelled ? UntilLevelAsync(round) : RunAsync(round));
        }
        else if (order.Driver != Driver.Own)
        {
            await RunAsync(round with { RecordsCount = Math.Max(1, order.WarmupRecordsCount) });
        }

        return _levelledByName.GetValueOrDefault(order.Target.Name);
    }

    private IEnumerable<LoadOrder> OrdersFor(Scenario scenario, IReadOnlyList<Target> brokers)
    {
        var cluster = new ClusterShape(scenario.Cluster.NodesCount);
        return scenario.Load switch
        {
            { Type: LoadType.None or LoadType.Trickle or LoadType.Application } => [],
            { WarmsUpByItself: true } when _plan.Extent.IsThorough => [],
            { Type: LoadType.Paced } => brokers.Where(_ => _plan.Pace.Warmup > TimeSpan.Zero).Select(AtTheCap),
            { Type: LoadType.Queue } => QueueRuns.Targets(brokers[0], [])
                .Select(group => Counted(group, "queue-8w-single", group.QueueKind is null ? 30_000 : 4_000)),

            // Many thousands of produces and fetches, after which a JVM has compiled their code in full.
            _ when _plan.Suite == Suite.Versus => brokers.SelectMany<Target, LoadOrder>(broker =>
            [
                Counted(broker, "produce-100b-fsync", _plan.Extent.Scaled(3_000_000)),
                Counted(broker, "requests", _plan.Extent.Scaled(20_000)),
                Counted(broker, "end-to-end-20k-fsync", _plan.Extent.Scaled(100_000)),
            ]),
            _ => brokers.SelectMany<Target, LoadOrder>(broker =>
                [Counted(broker, "produce-100b-fsync", 1_000_000), Counted(broker, "requests-fsync", 30_000)]),
        };

        LoadOrder Counted(Target broker, string name, long recordsCount) =>
            new(Suite.OneNode.Named(name)[0] with { Cluster = cluster }, broker) { RecordsCount = recordsCount };

        LoadOrder AtTheCap(Target broker)
        {
            var calm = PacedScenarios.AtRates(PacedScenarios.All[0], _plan.Pace.CapMegabytesPerSecond, [100]).Single();
            return new(calm with { Cluster = cluster }, broker) { Duration = _plan.Pace.Warmup };
        }
    }

    private async Task RunAsync(LoadOrder order)
    {
        stage.Bench.Progress.Say($"{order.Target.Name}: warming up with {order.Scenario.Name}");
        try
        {
            await stage.OnTopicAsync(order, stage.DriveAsync);
        }
        catch (LoadFailedException e) when (!stage.Bench.Cancellation.IsCancellationRequested)
        {
            // A broker that fails under the whole cap may still carry a share of it.
            stage.Bench.Progress.Note($"The warm-up of {order.Target.Name} ended early: {e.Message}");
        }
    }

    /// <summary>Rounds share a topic, because deleting one can take longer than a round. It is replaced at half of a
    /// run's bound, so that the disk does not fill. Without a pid, the rate must be level instead of the CPU.</summary>
    private async Task UntilLevelAsync(LoadOrder round)
    {
        var (target, clock, seconds) = (round.Target, Stopwatch.StartNew(), 0.0);
        var figure = target.Pids.Count > 0 ? BrokerCpuSecondsPerGigabyte : RecordsPerSecond;
        List<double> values = [], compilerShares = [];
        stage.Bench.Progress.Say($"{target.Name}: warming up until its figures are level");
        while (GoesOn())
        {
            await stage.OnTopicAsync(round, RunRoundsAsync);
        }

        _levelledByName[target.Name] = new(seconds, IsWarm());
        stage.Bench.Progress.Note($"{target.Name} warmed up for {seconds:N0} s of {round.Scenario.Name}. "
            + $"Its {figure.Name} by round: {string.Join(' ', values.Select(value => figure.Show(value)))}."
            + (target.Pids.Count == 0 ? "" : $" JIT compilation took {compilerShares[0]:P0} of its CPU time in the "
                + $"first round, and {compilerShares[^1]:P0} in the last."));

        bool IsWarm() => Levelling.IsLevel(values) && Levelling.HasCompiled(compilerShares);

        bool GoesOn() => values.Count == 0 || (!IsWarm() && clock.Elapsed.TotalSeconds < _plan.Extent.WarmupSecondsMax);

        async Task<long> RunRoundsAsync(LoadOrder onTopic)
        {
            var recordsCount = 0L;
            while (GoesOn() && recordsCount <= round.RecordsCount / 2)
            {
                var compilers = new CompilerWatch(target.Pids);
                var sample = await stage.DriveAsync(onTopic);
                compilerShares.Add(compilers.ReadShare());
                values.Add(sample[figure] ?? double.NaN);
                seconds += sample[Seconds] ?? 0;
                recordsCount += (long)(sample[RecordsPerSecond] * sample[Seconds] ?? 0) + round.Load.WarmupRecordsCount;
            }

            return recordsCount;
        }
    }
}
