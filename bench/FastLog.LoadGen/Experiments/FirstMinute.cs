using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Experiments;

/// <summary>The application <c>events</c> on three nodes that have just started, without any warm-up.</summary>
/// <remarks>A rolling restart hands each node its full load at once, so its first seconds count.</remarks>
internal static class FirstMinute
{
    private const int StepsCount = 6;
    private const int StepSeconds = 10;

    public static Scenario Scenario { get; } =
        new("first-minute", "2,000 keyed events a second to nodes that have just started", RunAsync)
        {
            Figures = [P50Ms, P99Ms, ReadP50Ms, ReadP99Ms, RecordsPerSecond, BrokerCpus],
            Compared = [P50Ms, P99Ms],
            StartsEarlierBuild = true,
        };

    private static async Task RunAsync(Trial trial)
    {
        var (plan, bench) = (trial.Plan, trial.Stage.Bench);
        var keys = await DevelopmentKeys.MakeAsync(
            plan.Server, bench.Folders[0].Below($"{Scenario.Name}-keys"), trial.Cancellation);
        foreach (var run in Enumerable.Range(1, plan.Extent.RunsCount))
        {
            await MeasureAsync(Target.OwnName, plan.Server, run);
            if (plan.EarlierServer is { } earlier)
            {
                await MeasureAsync(Target.EarlierName, earlier, run);
            }
        }

        async Task MeasureAsync(string name, string server, int run)
        {
            await using var nodes = bench.NewNodes($"{Scenario.Name}-{name}-{run}", server, 3);
            nodes.ZoneKeys = keys;
            await nodes.StartAsync(plan.Settings);
            var usual = LoadOrder.OfRound(ApplicationScenarios.SteadyEvents, [nodes.As(name)], plan).Single();
            var order = usual with { Run = run, Duration = TimeSpan.FromSeconds(trial.SecondsOf(StepSeconds)) };
            await trial.Stage.OnTopicAsync(order, async onTopic =>
            {
                trial.Record($"{name}, first step", await trial.Stage.DriveAsync(onTopic), order.Driver);
                for (var step = 2; step < StepsCount; step++)
                {
                    await trial.Stage.DriveAsync(onTopic);
                }

                trial.Record($"{name}, last step", await trial.Stage.DriveAsync(onTopic), order.Driver);
                return true;
            });
            await nodes.StopAsync();
        }
    }
}
