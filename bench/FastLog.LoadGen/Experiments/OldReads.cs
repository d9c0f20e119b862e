using FastLog.Load.Results;
using FastLog.LoadGen.Experiments.Tiered;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Experiments;

/// <summary>The end-to-end latency of new records: alone, and beside a consumer of old ones.</summary>
/// <remarks>A consumer without a limit fills the disk's queue, and it and its store take processors from the clients
/// that measure. So there is also one whose rate leaves room on both.</remarks>
internal static class OldReads
{
    private const string Alone = "alone", Limited = "beside a limited reader", Unlimited = "beside a free reader";
    private const long LimitedBytesPerSecond = 100_000_000;

    /// <summary>Reads old records until the measuring ends, and returns how many bytes a second.</summary>
    private delegate Task<double> OldReader(Task measuring, long bytesPerSecondMax);

    public static Scenario FromDisk { get; } =
        Of("old-reads", "the latency of 5,000 records/s while old ones are read from the disk", BesideDiskAsync);

    public static Scenario FromStore { get; } =
        Of("tail", "the latency of 20,000 records/s while history is read", BesideStoreAsync);

    private static Scenario Of(string name, string title, Func<Trial, Task> script) => new(name, title, script)
    {
        Figures = [P99Ms, P50Ms, CatchUpRate, DiskReadRate],
        Goals = [new(P99Ms, 1.5) { Of = Limited, Times = Alone }, new(P99Ms, 1.5) { Of = Unlimited, Times = Alone }],
    };

    private static async Task BesideDiskAsync(Trial trial)
    {
        await using var stand = new Stand(trial);
        await stand.StartAsync();
        await stand.WriteHistoryAsync(trial.BytesOf(gigabytes: 3));
        var load = $"end-to-end --rate 5000 --duration-seconds {trial.SecondsOf(3)} --warmup-records 2500";
        await CompareAsync(trial, () => stand.RunAsync("tail", load), new HistoryReader(stand).ReadUntilAsync);
    }

    private static async Task BesideStoreAsync(Trial trial)
    {
        await using var stand = await TieredStand.StartAsync(trial, nodesCount: 1, usesProxy: false);
        var history = await TieredTopic.OfHistoryAsync(stand, trial.BytesOf(gigabytes: 1.5));
        var (tail, duration) = (await TieredTopic.CreateAsync(stand, long.MaxValue), trial.SecondsOf(4));
        var load = $"end-to-end --rate 20000 --duration-seconds {duration} --warmup-records {5000 * duration:F0}";
        await CompareAsync(trial, () => stand.RunAsync(tail.Name, load), async (measuring, limit) =>
        {
            await stand.SetAsync($"remote.log.manager.fetch.max.bytes.per.second={limit}");
            var (bytesCount, seconds) = (0L, 0.0);
            do
            {
                var read = await stand.RunAsync(
                    history.Name, $"consume --records {history.RecordsCount} --duration-seconds 6");
                (bytesCount, seconds) = (bytesCount + read.BytesCount, seconds + read.Measured.Seconds);
            }
            while (!measuring.IsCompleted);

            await measuring;
            return bytesCount / seconds;
        });
    }

    private static async Task CompareAsync(Trial trial, Func<Task<LoadResult>> measure, OldReader readUntil)
    {
        await readUntil(measure(), LimitedBytesPerSecond);
        await trial.InTurnsAsync(
        [
            new(Alone, async _ => Sample.Of(await measure())),
            new(Limited, _ => BesideAsync(LimitedBytesPerSecond)),
            new(Unlimited, _ => BesideAsync(long.MaxValue)),
        ]);

        async Task<Sample> BesideAsync(long limit)
        {
            var measuring = measure();
            var bytesPerSecond = await readUntil(measuring, limit);
            return Sample.Of(await measuring).With(CatchUpRate, bytesPerSecond / 1e6);
        }
    }
}
