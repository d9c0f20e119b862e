using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Experiments.Growth;

/// <summary>Something that a broker can have more of. Each step is a row: its cost at one size, at ten times that
/// size, and their ratio.</summary>
internal static class Dimension
{
    private const int Factor = 10;

    // The kernel counts CPU time in hundredths of a second, so a short step may have none.
    private const double DivisorMin = 0.005;

    public static readonly Figure CpuSeconds = new("CPU s");
    public static readonly Figure LongestPauseMs = new("longest pause ms");

    private static readonly Figure[] Costs = [Seconds, CpuSeconds, LongestPauseMs, ResidentMegabytes];
    private static readonly Figure[] Shown = [.. Costs.SelectMany(cost => new[] { cost, Tenfold(cost), Grown(cost) })];

    public static IReadOnlyList<Scenario> All { get; } =
    [
        ManyPartitions.Of("partitions", 10_000, topicSize: 1_000),
        ManyPartitions.Of("topics", 2_000, topicSize: 1),
        Of("connections", 2_000, ManyConnections.Work, ManyConnections.RunAsync, ManyConnections.CountMax),
        Of("groups", 1_000, ManyGroups.Work, ManyGroups.RunAsync),
        Of("offsets", 200_000, ManyOffsets.Work, ManyOffsets.RunAsync),
        Of("producers", 100_000, ManyProducers.Work, ManyProducers.RunAsync),
        Of("acls", 5_000, ManyAcls.Work, ManyAcls.RunAsync, settings: ManyAcls.Settings),
        Of("records", 1_000_000, LargeRecords.Work, LargeRecords.RunAsync),
        Of("log", 10_000, LongLog.Work, LongLog.RunAsync),
    ];

    /// <summary>The size is the smaller of the two, and its bound the most that the machine allows.</summary>
    public static Scenario Of(
        string name,
        int size,
        string work,
        Func<Steps, int, Task> take,
        int sizeMax = int.MaxValue,
        string[]? settings = null)
    {
        return new(name, $"N {work}", RunAsync) { Figures = Shown };

        async Task RunAsync(Trial trial)
        {
            var count = Math.Max(1, Math.Min((int)Math.Round(size * trial.Plan.Extent.RecordsScale), sizeMax / Factor));
            trial.Progress.Note($"{name}: N is {count:N0}.");
            for (var run = 0; run < trial.Plan.Extent.RunsCount; run++)
            {
                var (small, large) = (await MeasureAsync(trial, count), await MeasureAsync(trial, count * Factor));
                foreach (var (one, tenfold) in small.Zip(large))
                {
                    trial.Record(one.Step, SideBySide(one.Cost, tenfold.Cost));
                }
            }
        }

        async Task<List<(string Step, Sample Cost)>> MeasureAsync(Trial trial, int count)
        {
            await using var steps = new Steps(trial, settings ?? []);
            await steps.StartAsync();
            await take(steps, count);
            return steps.Costs;
        }
    }

    private static Sample SideBySide(Sample small, Sample large) => Costs.Aggregate(small, (both, cost) => both
        .With(Tenfold(cost), large[cost])
        .With(Grown(cost), small[cost] < DivisorMin ? null : large[cost] / small[cost]));

    private static Figure Tenfold(Figure cost) => cost with { Name = "at 10 N", Key = $"Tenfold{cost.Key}" };

    private static Figure Grown(Figure cost) => new("ratio", "0.0x", Key: $"{cost.Key}Ratio");
}
